# Publishes binaries of a version: push a tag such as v0.1.0.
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
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    env:
      NO_COLOR: 1
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - name: The tag is the version in deno.json
        if: github.ref_type == 'tag'
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./deno.json").version')"
      - name: Binaries and checksums
        run: |
          npx -y deno@2.9.6 task setup
          npx -y deno@2.9.6 run -A scripts/release.ts
      - uses: actions/upload-artifact@v4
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
          - { os: ubuntu-latest, file: gyre-linux-x64 }
          - { os: ubuntu-24.04-arm, file: gyre-linux-arm64 }
          - { os: macos-15-intel, file: gyre-macos-x64 }
          - { os: macos-latest, file: gyre-macos-arm64 }
          - { os: windows-latest, file: gyre-windows-x64.exe }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    env:
      FILE: ${{ matrix.file }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - name: It tests its own nodes, and the report has the player
        run: |
          chmod +x "$FILE"
          "./$FILE" test -w broadcast --bin "$FILE" --node-count 3 --rate 20 --time-limit 3 -- broadcast
          grep -rlq player-page store
      - name: It creates a project, and simulates its node
        run: |
          "./$FILE" new my-node
          "./$FILE" sim --node my-node/node.ts --seeds 4
  publish:
    needs: try
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - run: cd release && sha256sum --check SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" release/* --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
