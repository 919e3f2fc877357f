/** The checker for unique ids. */
import { canonical } from "../../util/canonical.ts";
import { type Problem, problem, toFindings } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/**
 * Checks that no two operations returned the same id.
 *
 * @param history Operations whose results are ids.
 */
export function checkUniqueIds(history: readonly HistoryEntry[]): Finding[] {
  const owners = new Map<string, HistoryEntry>();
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
    const owner = owners.get(id);
    if (owner === undefined) {
      owners.set(id, entry);
      continue;
    }
    // The later reply is the wrong one, so it comes first.
    const both = owner.completedAt > entry.completedAt
      ? [owner, entry]
      : [entry, owner];
    const text = `operations ${owner.index} and ${index} both got ${id}`;
    problems.push(problem("duplicate", both, text, { values: [result] }));
  }
  return toFindings("unique-ids", problems, `${owners.size} ids`);
}
