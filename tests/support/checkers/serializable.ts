/** A simple check for serializability, as a reference for the checkers. */
import type { HistoryEntry } from "../../../lib/testing/sim/mod.ts";

/**
 * Checks by trying all orders whether transactions are serializable. Transactions
 * with unknown outcome may have happened or not.
 *
 * @param history A few transactions.
 * @param execute Executes a transaction on a database and returns its result.
 * @param realTime Whether each must take effect between its request and its reply.
 */
export function isSerializable<V, T>(
  history: readonly HistoryEntry[],
  execute: (database: Map<number, V>, txn: T) => T,
  realTime: boolean,
): boolean {
  const search = (
    left: readonly HistoryEntry[],
    database: Map<number, V>,
  ): boolean =>
    left.every(({ status }) => status === "info") ||
    left.some((entry) => {
      const isLate = ({ completedAt }: HistoryEntry) =>
        completedAt < entry.invokedAt;
      if (realTime && left.some(isLate)) return false;
      const after = new Map(database);
      const done = JSON.stringify(execute(after, entry.value as T));
      return (entry.status === "info" ||
        done === JSON.stringify(entry.result)) &&
        search(left.filter((one) => one !== entry), after);
    });
  return search(history.filter(({ status }) => status !== "fail"), new Map());
}
