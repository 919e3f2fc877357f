/**
 * Parses and formats the values of `gyre up --recover`. `n2@k3x9` recovers cluster
 * k3x9 from n2's journal. A value is spent once that cluster has served again, so
 * that an option left in a start script can't discard data later. The next failure
 * then needs `n2@k3x9_2`.
 */
import type { RecoverySource } from "../raft/successor.ts";

/** A value of `--recover`. */
export interface RecoverValue extends RecoverySource {
  /** Distinguishes successive failures of the same cluster, starting at 1. */
  number: number;
}

/** The highest spent failure number, by cluster id. */
export type Spent = Record<string, number>;

/** Nodes, each with its own record of spent values. */
type SpentRecords = readonly { spent?: Spent | undefined }[];

/** `cluster` matches lazily, because `\w` would also consume the `_<number>` suffix. */
const VALUE_PATTERN =
  /^(?<id>[\w-]+)@(?<cluster>\w+?)(?:_(?<number>[1-9]\d{0,8}))?$/;

/**
 * Parses `<node>@<cluster>` or `<node>@<cluster>_<number>`. Returns `undefined` for
 * invalid text.
 */
export function parseRecoverValue(text: string): RecoverValue | undefined {
  const { id, cluster, number = "1" } = VALUE_PATTERN.exec(text)?.groups ?? {};
  if (id === undefined || cluster === undefined) return undefined;
  return { id, cluster, number: Number(number) };
}

/** Formats a value as the user types it, without the default number 1. */
export function formatRecoverValue(
  { id, cluster, number }: RecoverValue,
): string {
  const suffix = number > 1 ? `_${number}` : "";
  return `${id}@${cluster}${suffix}`;
}

/** Whether one of the nodes knows that a value is spent. */
export function isSpent(
  { cluster, number }: RecoverValue,
  nodes: SpentRecords,
): boolean {
  return number <= highestSpentNumber(cluster, nodes);
}

/**
 * Returns the lowest-numbered value for `source` that none of the nodes has
 * recorded as spent.
 */
export function suggestRecoverValue(
  source: RecoverySource,
  nodes: SpentRecords,
): string {
  return formatRecoverValue({
    ...source,
    number: highestSpentNumber(source.cluster, nodes) + 1,
  });
}

/** Returns 0 if no value is spent, because failure numbers start at 1. */
function highestSpentNumber(cluster: string, nodes: SpentRecords): number {
  return Math.max(0, ...nodes.map(({ spent }) => spent?.[cluster] ?? 0));
}
