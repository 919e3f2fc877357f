/** The workload `broadcast`. */
import type { BroadcastProtocol } from "../../../core/node/protocols.ts";
import type { RepliesOf } from "../reply_schema.ts";
import type { Workload } from "../workload.ts";
import { hadNoEffect, type WorkloadOptions } from "../built_in.ts";
import { gSetWorkload, setTest } from "./g_set.ts";

const REPLIES: RepliesOf<BroadcastProtocol> = {
  topology: {},
  broadcast: {},
  read: { messages: { listOf: "any" } },
};

/** The workload `broadcast`: at the end, every node must have all messages. */
export const broadcastWorkload: Workload = {
  ...gSetWorkload,
  request: ({ f, value }) =>
    f === "add" ? { type: "broadcast", message: value } : { type: "read" },
  replies: REPLIES,
  result: ({ f }, { messages }) => f === "read" ? messages ?? [] : undefined,
  prepare: (topology) => ({ type: "topology", topology }),
};

/** Creates the `broadcast` workload for `gyre test`. */
export function broadcastTest(options: WorkloadOptions): Workload {
  return {
    ...setTest(broadcastWorkload, "message", options),
    isClientReusedAfter: (entry) => hadNoEffect(entry, "read"),
  };
}
