name: nightly
on:
  schedule: [{ cron: "0 22 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  nightly:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    continue-on-error: ${{ startsWith(matrix.series, 'soak') }}
    strategy:
      fail-fast: false
      matrix:
        series:
          - release
          - docker --time 5h
          - defects
          - soak --minutes 240
    # A clone lacks the histories of Porcupine and Knossos (CONTRIBUTING.md).
    env: { CHROMIUM: /usr/bin/google-chrome }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      # Tests mount a tiny disk in a user namespace, and capture packets.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq tcpdump && sudo setcap cap_net_raw+ep /usr/bin/tcpdump
      - if: startsWith(matrix.series, 'docker')
        uses: actions/cache/restore@v5
        with:
          path: |
            zabcheck-results/nightly-docker/2*/summary.json
            zabcheck-results/nightly-docker/episodes-*.json
            zabcheck-results/nightly-docker/2*/job-coverage.json.gz
            zabcheck-results/nightly-docker/2*/coverage/*/jars
            zabcheck-results/nightly-docker/2*/coverage/*/reached.txt
            ~/.cache/zabcheck/failpoints
          key: nights
          restore-keys: nights-
      - run: .ci/run ${{ matrix.series }}
      - if: always() && startsWith(matrix.series, 'docker')
        uses: actions/cache/save@v5
        with:
          path: |
            zabcheck-results/nightly-docker/2*/summary.json
            zabcheck-results/nightly-docker/episodes-*.json
            zabcheck-results/nightly-docker/2*/job-coverage.json.gz
            zabcheck-results/nightly-docker/2*/coverage/*/jars
            zabcheck-results/nightly-docker/2*/coverage/*/reached.txt
            ~/.cache/zabcheck/failpoints
          key: nights-${{ github.run_id }}
      - if: failure() && startsWith(matrix.series, 'docker')
        uses: actions/upload-artifact@v7
        with: { name: docker, path: zabcheck-results/nightly-docker/latest/ }
      - if: failure() && matrix.series == 'defects'
        uses: actions/upload-artifact@v7
        with: { name: defects, path: zabcheck-results/nightly-defects/latest/ }
      - if: failure() && startsWith(matrix.series, 'soak')
        uses: actions/upload-artifact@v7
        with: { name: soak, path: zabcheck-soak/ }
