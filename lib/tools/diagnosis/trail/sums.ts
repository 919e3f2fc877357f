/** Finds the operation at which a wrong sum began. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import type { Subject } from "../../../testing/explain/messages/subject.ts";

/** Returns the first read that exceeds all additions so far, unless that is the failed one. */
export function firstExcess(
  { problem, operations: [failed], history }: Subject,
): { read: HistoryEntry; most: number } | undefined {
  if (problem.check !== "counter" || !failed) return undefined;
  const additions = history.filter(({ f }) => f === "add").reverse();
  let most = 0;
  const reads = history.filter(({ f, status }) =>
    f === "read" && status === "ok"
  )
    .sort((a, b) => a.completedAt - b.completedAt);
  for (const read of reads) {
    while (
      additions.at(-1) && additions.at(-1)!.invokedAt <= read.completedAt
    ) {
      most += Math.max(0, Number(additions.pop()!.value));
    }
    if (Number(read.result) > most) {
      return read === failed ? undefined : { read, most };
    }
  }
  return undefined;
}
