name: nightly
on:
  schedule: [{ cron: "0 22 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  nightly:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        include:
          # In one job, the large tests may exceed the time limit.
          - { series: large --shard=1/4, node: 20 }
          - { series: large --shard=2/4, node: 20 }
          - { series: large --shard=3/4, node: 20 }
          - { series: large --shard=4/4, node: 20 }
          - { series: defects, node: 22 }
          - { series: seeds, node: 24 }
    # A clone lacks the histories of Porcupine and Knossos (CONTRIBUTING.md).
    env: { ZABCHECK_HISTORIES: none, CHROMIUM: /usr/bin/google-chrome }
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with: { node-version: "${{ matrix.node }}" }
      # Tests mount a tiny disk in a user namespace, and capture packets.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq tcpdump && sudo setcap cap_net_raw+ep /usr/bin/tcpdump
      - run: .ci/run ${{ matrix.series }}
      - if: failure() && matrix.series == 'defects'
        uses: actions/upload-artifact@v4
        with: { name: defects, path: zabcheck-results/nightly-defects/latest/ }
