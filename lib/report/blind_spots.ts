/** The line of a passing search on the bugs that it could not see. */
import type { BlindSpot } from "../process/machine.ts";
import { listed } from "../util/listed.ts";

const WORDS: Readonly<Record<BlindSpot, string>> = {
  "go-races": "data races (build with go build -race)",
  "cpp-races": "data races (build with -g -fsanitize=thread)",
  "locks":
    "thread switches at locks (this machine has no debug registers: search on another one)",
  "wasm-threads":
    "thread switches in WebAssembly (search with a native build on Linux x86-64)",
  "wasm-go-races": "data races (use gyre test with go build -race)",
};

/** Names each blind spot, and the way to check it. No short run shows a leak. */
export function blindSpotLine(spots: readonly BlindSpot[]): string {
  const all = [...spots.map((spot) => WORDS[spot]), "leaks (use gyre leaks)"];
  return `Not checked: ${listed(all)}.`;
}
