#!/usr/bin/env bash
# Tries a binary of Gyre on the guide's Go example. It needs Go, but neither Deno
# nor a network. It must also work in Git Bash, and in the bash 3.2 of macOS.
#
# Usage: scripts/try_binary.sh BINARY
set -euo pipefail
gyre=$(cd "$(dirname "${1:?name a binary}")" && pwd)/$(basename "$1")
work=$(mktemp -d)
# Windows may still lock the file of a process that has just ended.
trap 'cd / && rm -rf "$work" || true' EXIT
cp -R "$(dirname "$0")/../examples/broadcast" "$work"
cd "$work/broadcast"

# expect CODE TEXT ARG…: runs Gyre, and checks its exit code and its output.
expect() {
  local code=0 output
  echo "\$ gyre ${*:3}"
  output=$("$gyre" "${@:3}" 2>&1 </dev/null) || code=$?
  echo "$output"
  if [[ $code != "$1" || $output != *"$2"* ]]; then
    echo "try_binary: expected exit code $1 and '$2', got exit code $code" >&2
    exit 1
  fi
}

# The example has a race. In real time, only a single client is sure to miss it.
expect 0 passed test 3a --bin . --concurrency 1 --seed 1 --time-limit 1 --recovery-time 0.1
grep -rl player-page store || { echo "try_binary: the report has no player" >&2; exit 1; }

# Virtual time runs a native program on Linux x86-64, and WebAssembly elsewhere.
expect 0 passed test 3b --bin . --virtual-time --seed 1
expect 1 "lost in a partition" test 3c --bin . --virtual-time --seed 1
expect 0 "lost (partition)" show --type forward --to 1
expect 1 "is missing" sim 3c --bin . --seed 1 --seeds 20 --shrink-seconds 0
expect 1 "replies := make" leaks 3c --bin . --seed 1 --table-limit 100

# The binary also contains nodes, and the library for new projects.
expect 0 Valid test -w echo --bin "$gyre" --seed 1 --time-limit 1 -- echo
expect 0 my-node new my-node
expect 0 "4 seeds" sim --node my-node/node.ts --seed 1 --seeds 4
