/** A stored run of `counter.mjs`. */
import { fileURLToPath } from "node:url";
import { message } from "../../support/debugging/runs.ts";

const COUNTER = fileURLToPath(new URL("counter.mjs", import.meta.url));

export const program = { bin: Deno.execPath(), args: ["run", "-A", COUNTER] };

export function start(t: number, client: string) {
  return [
    message(t, client, "n0", { type: "init", node_id: "n0", msg_id: 1 }),
    message(t + 1, "n0", client, { type: "init_ok", in_reply_to: 1 }),
  ];
}

/** The stored run takes an hour, and its request to lin-kv has another id. */
export const ADDITION = [
  ...start(-2, "c0"),
  message(0, "c1", "n0", { type: "add", delta: 2, msg_id: 1 }, { op: 0 }),
  message(1, "n0", "lin-kv", { type: "read", key: "sum", msg_id: 7 }),
  message(3_600_000, "lin-kv", "n0", {
    type: "read_ok",
    value: 5,
    in_reply_to: 7,
  }),
  message(3_600_001, "n0", "c1", { type: "add_ok", sum: 2, in_reply_to: 1 }),
];
