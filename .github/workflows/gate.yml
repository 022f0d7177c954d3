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
      - run: docker run --rm --privileged -v /var/lib/docker -v "$PWD:/zabcheck" node:20-bookworm /zabcheck/.ci/run
