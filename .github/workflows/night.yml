name: Each night
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  all:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: node:26-bookworm
      # The tests make network and mount namespaces.
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        part: [quick, slow-1, slow-2, slow-3, slow-4, slow-5, hosts, spark, hadoop, seaweedfs]
    steps:
      - uses: actions/checkout@v4
        with:
          # The tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: bash .ci/all ${{ matrix.part }}
