name: Prepare a Debian container
description: Installs what .ci/install itself needs.
runs:
  using: composite
  steps:
    - shell: bash
      run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - shell: bash
      run: |
        micromamba create -y -q -p /opt/tools --override-channels -c conda-forge "python=$(<.python-version)" openjdk=25 maven
        echo /opt/tools/bin >>"$GITHUB_PATH"
