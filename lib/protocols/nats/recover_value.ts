/**
 * The values of `gyre up --recover`. `n2@k3x9` continues the cluster k3x9 from the
 * journal of n2. A value is spent once that cluster has served again, so that a
 * forgotten option discards no data. The next failure then needs `n2@k3x9_2`.
 */
import type { Source } from "../raft/successor.ts";

/** A value of `--recover`. */
export interface RecoverValue extends Source {
  /** The number of the failure, from 1. */
  number: number;
}

/** The highest number of a spent value, by the id of its cluster. */
export type Spent = Record<string, number>;

/** Nodes, with the spent values that they know. */
type Witnesses = readonly { spent?: Spent | undefined }[];

const VALUE = /^(?<id>[\w-]+)@(?<cluster>\w+?)(?:_(?<number>[1-9]\d{0,8}))?$/;

/** Returns `undefined` if the text is not a value. */
export function parseRecoverValue(text: string): RecoverValue | undefined {
  const { id, cluster, number = "1" } = VALUE.exec(text)?.groups ?? {};
  if (id === undefined || cluster === undefined) return undefined;
  return { id, cluster, number: Number(number) };
}

/** Returns a value as the user types it. */
export function formatRecoverValue(
  { id, cluster, number }: RecoverValue,
): string {
  const suffix = number > 1 ? `_${number}` : "";
  return `${id}@${cluster}${suffix}`;
}

/** Whether one of the nodes knows that a value is spent. */
export function isSpent(
  { cluster, number }: RecoverValue,
  nodes: Witnesses,
): boolean {
  return number <= lastSpent(cluster, nodes);
}

/** Returns the first value for a journal that is not spent, as far as the nodes know. */
export function suggestRecoverValue(source: Source, nodes: Witnesses): string {
  return formatRecoverValue({
    ...source,
    number: lastSpent(source.cluster, nodes) + 1,
  });
}

function lastSpent(cluster: string, nodes: Witnesses): number {
  return Math.max(0, ...nodes.map(({ spent }) => spent?.[cluster] ?? 0));
}
