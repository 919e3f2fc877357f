name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        deno: [2.9.6, 2.7.11]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    env:
      NO_COLOR: 1
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - name: Deno
        run: npx -y deno@${{ matrix.deno }} --version
      # Formatting and lint rules differ between versions of Deno: the newer ones count.
      - name: Format and lint
        if: matrix.deno == '2.9.6'
        run: |
          npx -y deno@${{ matrix.deno }} fmt --check
          npx -y deno@${{ matrix.deno }} task lint
      - name: Types
        run: npx -y deno@${{ matrix.deno }} task check
      - name: Tests
        run: npx -y deno@${{ matrix.deno }} task test
      - name: Projects that use Gyre
        run: npx -y deno@${{ matrix.deno }} task verify projects
      - name: Go
        if: matrix.deno == '2.9.6'
        uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - name: Smoke test
        if: matrix.deno == '2.9.6'
        run: npx -y deno@${{ matrix.deno }} task verify smoke
      - name: Coverage
        if: matrix.deno == '2.9.6' && matrix.os == 'ubuntu-latest'
        run: npx -y deno@${{ matrix.deno }} task verify coverage
      - name: Binary
        if: matrix.deno == '2.9.6'
        run: npx -y deno@${{ matrix.deno }} task compile
      - name: End-to-end tests of the binary
        if: matrix.deno == '2.9.6'
        env:
          GYRE_BIN: ${{ github.workspace }}/dist/gyre${{ matrix.os == 'windows-latest' && '.exe' || '' }}
        run: npx -y deno@${{ matrix.deno }} test --no-check -A tests/stdio/binary_test.ts tests/stdio/process_faults_test.ts
      - name: Nothing left behind
        run: test -z "$(git status --porcelain)"
  # The other runtimes: Node.js, Bun, Chromium, the npm package.
  all:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: CHROMIUM=$(command -v google-chrome) .ci/run
