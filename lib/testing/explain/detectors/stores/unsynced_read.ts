/**
 * Finds a counter that passed its test by luck. seq-kv may return old values to
 * a node that only reads, so a node has to write before it can trust a read.
 */
import type { HistoryEntry } from "../../../checkers/history.ts";
import type { Subject } from "../../messages/subject.ts";
import type { UnsyncedRead } from "../cause.ts";
import { type Access, isDuring, replayStores } from "./accesses.ts";
import { selectCounterAccesses } from "./counter_keys.ts";

/**
 * Finds a client's final read for which a node only read, and got another
 * node's value.
 */
export function findUnsyncedRead(
  { problem, history, table }: Subject,
): UnsyncedRead | undefined {
  const hasPassed = problem.kind === undefined;
  if (!hasPassed || !table.ids.has("seq-kv")) return undefined;
  const accesses = replayStores(table);
  for (const read of history.filter(isFinalRead)) {
    const own = accesses.filter((access) =>
      access.reply.src === "seq-kv" && isDuring(access, read)
    );
    if (own.some(({ request }) => request.body.type !== "read")) continue;
    const risky = selectCounterAccesses(accesses, read, history)
      .find((access) => own.includes(access) && followsOtherWriter(access));
    if (risky === undefined) continue;
    return {
      kind: "unsynced-read",
      node: read.node,
      atMs: read.invokedAt,
      messages: [risky.request, risky.reply],
    };
  }
  return undefined;
}

function isFinalRead({ f, final, status }: HistoryEntry): boolean {
  return f === "read" && final && status === "ok";
}

/** Whether another node had stored the key's latest value. */
function followsOtherWriter({ request, latest }: Access): boolean {
  return latest !== undefined && latest.request.src !== request.src;
}
