/** The checker for unique ids. */
import { canonical } from "../../util/canonical.ts";
import { type Problem, problem, toFindings } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/**
 * Checks that every successful operation returned an id, and that all ids differ.
 *
 * Promise: No node returns an id that any node has returned before.
 * Source: docs/reference/requests.md#unique-ids
 *
 * @param history Operations whose results are ids.
 */
export function checkUniqueIds(history: readonly HistoryEntry[]): Finding[] {
  const firstEntryById = new Map<string, HistoryEntry>();
  const problems: Problem[] = [];
  for (const entry of history) {
    const { status, result, index } = entry;
    if (status !== "ok") continue;
    if (result === undefined || result === null) {
      const text = `operation ${index} got no id`;
      const values = [null];
      problems.push(problem("malformed-result", [entry], text, { values }));
      continue;
    }
    const id = canonical(result);
    const firstEntry = firstEntryById.get(id);
    if (firstEntry === undefined) {
      firstEntryById.set(id, entry);
      continue;
    }
    // A problem lists the faulty operation first. Here that is the later reply.
    const duplicateAndOriginal = firstEntry.completedAt > entry.completedAt
      ? [firstEntry, entry]
      : [entry, firstEntry];
    const text = `operations ${firstEntry.index} and ${index} both got ${id}`;
    problems.push(
      problem("duplicate", duplicateAndOriginal, text, { values: [result] }),
    );
  }
  return toFindings("unique-ids", problems, `${firstEntryById.size} ids`);
}
