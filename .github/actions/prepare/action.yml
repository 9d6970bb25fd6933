name: Prepare a Debian container
description: Installs what .ci/install itself needs.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --system --add safe.directory "$GITHUB_WORKSPACE"
        apt-get update -qq
        apt-get install -y -qq python3-venv
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
