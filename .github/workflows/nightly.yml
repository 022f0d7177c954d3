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
      matrix: { series: [large, defects, seeds] }
    steps:
      - uses: actions/checkout@v4
      # A clone lacks the histories of Porcupine and Knossos (CONTRIBUTING.md).
      - run: docker run --rm --privileged -e ZABCHECK_HISTORIES=none -v /var/lib/docker -v "$PWD:/zabcheck" node:20-bookworm /zabcheck/.ci/run ${{ matrix.series }}
      - if: failure() && matrix.series == 'defects'
        uses: actions/upload-artifact@v4
        with: { name: defects, path: zabcheck-results/nightly-defects/latest/ }
