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
 * Searches a passing run for a final read that could have been stale: the node
 * read a key that another node had written, and sent seq-kv no write or `cas`
 * while it served the client.
 *
 * Final reads are the client reads that check the counter at the end of a run.
 */
export function findUnsyncedRead(
  { problem, history, table }: Subject,
): UnsyncedRead | undefined {
  const hasPassed = problem.kind === undefined;
  if (!hasPassed || table.dataKind !== "counter") return undefined;
  if (!table.internalIds.has("seq-kv")) return undefined;
  const accesses = replayStores(table);
  for (const read of history.filter(isFinalRead)) {
    const ownAccesses = accesses.filter((access) =>
      access.reply.src === "seq-kv" && isDuring(access, read)
    );
    const hasTriedToWrite = ownAccesses.some(({ request }) =>
      request.body.type !== "read"
    );
    if (hasTriedToWrite) continue;
    const riskyRead = selectCounterAccesses(accesses, read, table)
      .find((access) =>
        ownAccesses.includes(access) && followsOtherWriter(access)
      );
    if (riskyRead === undefined) continue;
    return {
      kind: "unsynced-read",
      node: read.node,
      atMs: read.invokedAt,
      messages: [riskyRead.request, riskyRead.reply],
    };
  }
  return undefined;
}

function isFinalRead({ f, final, status }: HistoryEntry): boolean {
  return f === "read" && final && status === "ok";
}

/** Whether another node had stored the key's latest value. */
function followsOtherWriter({ request, lastWrite }: Access): boolean {
  return lastWrite !== undefined && lastWrite.request.src !== request.src;
}
