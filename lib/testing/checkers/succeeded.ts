/** The checker for successful operations. */
import { groupBy } from "../../util/group_by.ts";
import { problem, undecided } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/**
 * Checks that at least one operation of each kind succeeded. Otherwise, the other
 * checks prove nothing. Jepsen's `stats` checker does the same.
 *
 * @param history Operations of any kinds.
 */
export function checkSucceeded(history: readonly HistoryEntry[]): Finding[] {
  const check = "succeeded";
  const kinds = groupBy(history, ({ request, f }) => request?.type ?? f);
  const none = [...kinds].filter(([, entries]) =>
    entries.every(({ status }) => status !== "ok")
  );
  if (kinds.size === 0) {
    return [undecided(check, "nothing was asked")];
  }
  if (none.length === 0) {
    const text = [...kinds].map(([f, entries]) => {
      const ok = entries.filter(({ status }) => status === "ok").length;
      return `${ok} of ${entries.length} ${f}`;
    }).join(", ");
    return [{ check, outcome: "pass", text }];
  }
  return none.map(([type, entries]) => {
    const last = entries.findLast(({ error }) => error !== undefined) ??
      entries[0]!;
    const text = `none of ${entries.length} "${type}" succeeded: ${
      last.error ?? "no reply"
    }`;
    return {
      check,
      outcome: "unknown",
      ...problem("none-succeeded", [entries[0]!], text, { type }),
    };
  });
}
