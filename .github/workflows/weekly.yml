# Runs the full checks with the latest Go, and the long checks, which don't fit among them.
name: weekly
on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  checks:
    uses: ./.github/workflows/ci.yml
    with:
      full: true
  searches:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        search:
          - bugs
          - coverage
          - elections
          - exercise
          - explore
          - faults
          - fuzz
          - leaks --jobs 3
          - simulation
          - soak
          - verdicts
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache: false
      - run: CHROMIUM=$(command -v google-chrome) FIREFOX=$(command -v firefox) .ci/run ${{ matrix.search }}
