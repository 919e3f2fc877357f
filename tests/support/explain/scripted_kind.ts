/** Spares a hand-written run the declaration of its kind of data. */
import type { DataKind } from "../../../lib/testing/checkers/data_kind.ts";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";

/** Returns the kind of the built-in workload whose operations a test has written down. */
export function scriptedKind(
  history: readonly HistoryEntry[],
): DataKind | undefined {
  const has = (...names: string[]) =>
    history.some(({ f }) => names.includes(f));
  if (has("txn")) return "transactions";
  if (has("write", "cas")) return "registers";
  if (has("send", "poll", "commit", "committed")) return "logs";
  if (has("fire", "pending")) return "callbacks";
  if (has("generate")) return "ids";
  if (history.some(({ result }) => Array.isArray(result))) return "set";
  return has("add", "read") ? "counter" : undefined;
}
