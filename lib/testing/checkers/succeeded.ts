/** The checker for successful operations. */
import { groupBy } from "../../util/group_by.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import { problem, undecided } from "./finding.ts";
import { type Finding, type HistoryEntry, requestTypeOf } from "./history.ts";

const CHECK = "succeeded";

/**
 * Checks that at least one operation of each kind succeeded. Otherwise, the other
 * checks prove nothing. Jepsen's `stats` checker does the same.
 *
 * @param history Operations of any kinds.
 */
export function checkSucceeded(history: readonly HistoryEntry[]): Finding[] {
  if (history.length === 0) return [undecided(CHECK, "nothing was asked")];
  const withoutSuccess: Finding[] = [];
  const tallies: string[] = [];
  for (const [type, entries] of groupBy(history, requestTypeOf)) {
    const succeeded = entries.filter(({ status }) => status === "ok").length;
    if (succeeded === 0) withoutSuccess.push(reportNoSuccess(type, entries));
    tallies.push(`${succeeded} of ${entries.length} ${type}`);
  }
  if (withoutSuccess.length > 0) return withoutSuccess;
  return [{ check: CHECK, outcome: "pass", text: tallies.join(", ") }];
}

function reportNoSuccess(
  type: string,
  entries: NonEmpty<HistoryEntry>,
): Finding {
  const lastRefused = entries.findLast(({ error }) => error !== undefined);
  const reason = lastRefused?.error ?? "no reply";
  const text = `none of ${entries.length} "${type}" succeeded: ${reason}`;
  const facts = problem("none-succeeded", [entries[0]], text, { type });
  return { check: CHECK, outcome: "unknown", ...facts };
}
