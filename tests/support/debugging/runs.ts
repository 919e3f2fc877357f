/** Stored runs for the tests of `gyre show` and `gyre replay`. */
import { fileURLToPath } from "node:url";
import { outcome } from "../outcome.ts";
import { root } from "../root.ts";

export const RUN = "store/test/20261201T000000.000Z";
const MAIN = fileURLToPath(new URL("main.ts", root));

export function gyre(cwd: string, args: string[], input = "") {
  const deno = [Deno.execPath(), "run", "-A", "--no-check", MAIN] as const;
  return outcome([...deno, ...args], { cwd, input });
}

/** A message at a time in ms. It arrives at once, unless `more` says otherwise. */
export function message(
  t: number,
  src: string,
  dest: string,
  body: object,
  more: object = {},
) {
  return { t, e: "send", arrived: [t], src, dest, body, ...more };
}

/** Returns the files of a store with one run of the nodes n0 and n1. */
export function storeOf(events: readonly object[], header: object = {}) {
  let m = 0;
  const lines = [
    {
      e: "run",
      format: 1,
      nodes: ["n0", "n1"],
      leftOut: { messages: 0, logs: 0, echoes: 0 },
      ...header,
    },
    ...events.map((one) => "body" in one ? { turn: m, m: m++, ...one } : one),
  ];
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  return { [`${RUN}/messages.jsonl`]: text };
}
