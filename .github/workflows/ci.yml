# Runs the checks in tests/harness/table.ts. Pushes and pull requests get the short
# form of most, with fixed seeds. The weekly run and releases get all, with fresh seeds.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      full:
        type: boolean
        required: true
permissions:
  contents: read
env:
  FORM: ${{ inputs.full && '--all' || '--short' }}
  # A new Go can change what a seed does, so only the weekly run takes the latest.
  GO_VERSION: ${{ github.event_name == 'schedule' && 'stable' || '1.27.5' }}
defaults:
  run:
    shell: bash
jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ env.GO_VERSION }}
          cache: false
      # For the check "python". The last version becomes python3.
      - uses: actions/setup-python@v7
        with:
          python-version: |
            3.10
            3.11
            3.12
            3.13
            3.14
            3.15
      # setup-python has no 3.8 or 3.9 for Ubuntu 26.04, so the check installs them with this.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # Each release of Clippy has new rules.
      - run: rustup default 1.100.1
      # Ubuntu has no packages of Debian's browsers, but the runner has its own.
      - run: CHROMIUM=$(command -v google-chrome) FIREFOX=$(command -v firefox) .ci/run "$FORM"
  portable:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ env.GO_VERSION }}
          cache: false
      - run: .ci/deno task verify "$FORM" --portable
      # Not a portable check, because Deno on Windows may find WSL's bash first.
      - run: TMPDIR=$RUNNER_TEMP scripts/try_binary.sh "$BINARY"
        env:
          BINARY: dist/gyre${{ runner.os == 'Windows' && '.exe' || '' }}
