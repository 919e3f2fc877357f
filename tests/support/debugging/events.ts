/** The events of stored runs, in memory. */
import type { Blame } from "../../../lib/testing/causes/pointers.ts";
import {
  createScript,
  type NodeScript,
  type TimedMessage,
} from "../../../lib/tools/debugging/node_script.ts";
import type {
  StoredEvent,
  StoredMessage,
} from "../../../lib/tools/report/store/messages_file.ts";

/** The ids of a Go struct without `omitempty`. */
export const UNSET_IDS = { msg_id: 0, in_reply_to: 0 };
/** The fate of a message that never arrived. */
export const LOST = { lost: "partition", arrived: [] };

export function send(
  t: number,
  src: string,
  dest: string,
  body: object,
  facts: Partial<StoredMessage> = {},
): TimedMessage {
  return {
    t,
    e: "send",
    m: 0,
    src,
    dest,
    body: { type: "tell", ...body },
    arrived: [t],
    ...facts,
  };
}

/** Numbers the messages among some events in their order. */
export function numbered(events: readonly StoredEvent[]): StoredEvent[] {
  let m = 0;
  return events.map((event) =>
    event.e === "send" ? { turn: m, ...event, m: m++ } : event
  );
}

/** Returns the script of n0. With `blame`, the run has failed in operation 0 of n0. */
export function scriptOf(
  events: readonly StoredEvent[],
  blame?: Partial<Blame>,
): NodeScript {
  return createScript(
    "n0",
    numbered(events),
    blame && { node: "n0", atMs: 0, operations: [0], messages: [], ...blame },
  );
}

/** Returns a client's read at n0, and its reply. */
export function read(
  op: number,
  fields: object = {},
): [TimedMessage, TimedMessage] {
  return [
    send(10 * op, "c1", "n0", { type: "read", msg_id: op + 1 }, { op }),
    send(10 * op + 1, "n0", "c1", {
      type: "read_ok",
      in_reply_to: op + 1,
      ...fields,
    }),
  ];
}
