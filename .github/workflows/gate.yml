name: gate
on: [push, pull_request]
permissions: { contents: read }
jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      # The gate installs Debian's packages and starts its own Docker Engine, so it gets a Debian machine of its own.
      # A clone lacks the histories of Porcupine and Knossos (CONTRIBUTING.md).
      - run: docker run --rm --privileged -e ZABCHECK_HISTORIES=none -v /var/lib/docker -v "$PWD:/zabcheck" node:20-bookworm /zabcheck/.ci/run
