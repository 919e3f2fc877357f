/** Guards against runs that pass only because their requests never succeeded. */
import { groupBy } from "../../util/group_by.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import { problem, undecided } from "./finding.ts";
import { type Finding, type HistoryEntry, requestTypeOf } from "./history.ts";

const CHECK = "succeeded";

/**
 * Checks that at least one request of each type succeeded, like Jepsen's `stats`
 * checker. If not, the other checks prove nothing, so the outcome is "unknown".
 *
 * @param history The operations of any workload.
 */
export function checkSucceeded(history: readonly HistoryEntry[]): Finding[] {
  if (history.length === 0) return [undecided(CHECK, "nothing was asked")];
  const withoutSuccess: Finding[] = [];
  const tallies: string[] = [];
  for (const [type, entries] of groupBy(history, requestTypeOf)) {
    const successCount = entries.filter(({ status }) => status === "ok").length;
    if (successCount === 0) withoutSuccess.push(reportNoSuccess(type, entries));
    tallies.push(`${successCount} of ${entries.length} ${type}`);
  }
  if (withoutSuccess.length > 0) return withoutSuccess;
  return [{ check: CHECK, outcome: "pass", text: tallies.join(", ") }];
}

function reportNoSuccess(
  type: string,
  entries: NonEmpty<HistoryEntry>,
): Finding {
  const example = findLastingFailure(entries);
  const reason = example.error ?? "no reply";
  const text = `none of ${entries.length} "${type}" succeeded: ${reason}`;
  const facts = problem("none-succeeded", [example], text, { type });
  return { check: CHECK, outcome: "unknown", ...facts };
}

/**
 * Returns the request from which on all failed in the same way. Earlier ones may
 * have failed for a good reason, such as an election that had not ended yet.
 */
function findLastingFailure(entries: NonEmpty<HistoryEntry>): HistoryEntry {
  // A request without an error is still in flight.
  const failed = entries.filter(({ error }) => error !== undefined);
  const lastError = failed.at(-1)?.error;
  const lastOther = failed.findLastIndex(({ error }) => error !== lastError);
  return failed[lastOther + 1] ?? entries[0];
}
