/** The checker for unique ids. */
import { canonical } from "../util/canonical.ts";
import { finding } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/**
 * Checks that no two operations returned the same id.
 *
 * @param history Operations whose results are ids.
 */
export function checkUniqueIds(history: readonly HistoryEntry[]): Finding[] {
  const owners = new Map<string, number>();
  const problems: string[] = [];
  for (const { status, result, index } of history) {
    if (status !== "ok") continue;
    if (result === undefined || result === null) {
      problems.push(`operation ${index} got no id`);
      continue;
    }
    const id = canonical(result);
    const owner = owners.get(id);
    if (owner === undefined) owners.set(id, index);
    else problems.push(`operations ${owner} and ${index} both got ${id}`);
  }
  return finding("unique-ids", problems, `${owners.size} ids`);
}
