# Publishes binaries of a version: push a tag such as v0.2.1.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch: # builds and tests them, and publishes nothing
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  checks:
    uses: ./.github/workflows/ci.yml
    with:
      full: true
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    env:
      NO_COLOR: 1
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: The tag is the version in deno.json
        if: github.ref_type == 'tag'
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./deno.json").version')"
      - name: Archives and checksums
        run: |
          .ci/deno task setup
          .ci/deno run -A scripts/release.ts
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: dist/release/
          if-no-files-found: error
  try:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, file: gyre-linux-x64.tar.gz }
          - { os: ubuntu-24.04-arm, file: gyre-linux-arm64.tar.gz }
          - { os: macos-15-intel, file: gyre-macos-x64.tar.gz }
          - { os: macos-latest, file: gyre-macos-arm64.tar.gz }
          - { os: windows-latest, file: gyre-windows-x64.zip }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    env:
      FILE: ${{ matrix.file }}
      BINARY: unpacked/gyre${{ endsWith(matrix.file, '.zip') && '.exe' || '' }}
    steps:
      # Without lib/ and Deno, the binary can use only what it contains.
      - uses: actions/checkout@v7
        with:
          sparse-checkout: |
            examples
            scripts
      - uses: actions/setup-go@v7
        with:
          go-version: 1.27.5 # as in ci.yml
          cache: false
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: Unpack the archive
        run: |
          mkdir unpacked
          case $FILE in
            *.zip) unzip "$FILE" -d unpacked ;;
            *) tar -xzf "$FILE" -C unpacked ;;
          esac
      - name: The binary names this commit, without changes
        run: |
          version=$("$BINARY" --version)
          echo "$version"
          test "${version##* }" = "($(git rev-parse HEAD | cut -c 1-12))"
      - name: It works on the guide's example
        run: TMPDIR=$RUNNER_TEMP scripts/try_binary.sh "$BINARY"
  publish:
    needs: [checks, try]
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: release
      - run: cd release && sha256sum --check SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" release/* --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
