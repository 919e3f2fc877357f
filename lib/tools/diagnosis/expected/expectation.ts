/** The declaration of the rule that a kind of problem breaks. */
import type { FindingKind } from "../../../testing/checkers/facts.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { formatValue } from "../../../testing/explain/phrases.ts";

/** The largest length of a value, in characters. */
const MAX_VALUE = 30;

export interface Expectation {
  /** The mistake in the challenge's words, if the checker's sentence is harder to read. */
  headline?: string;
  expected: string;
  /** The reason to expect that. */
  rule: string;
  /** The wrong part of a reply. Two replies only contradict each other, so either may be right. */
  found: readonly (readonly [reply: HistoryEntry, part: string])[];
  /** The offsets that prove the problem, which a shortened reply must keep. */
  proof?: readonly number[];
}

/** The facts of a checker's finding. */
export interface Breach {
  check: string;
  /** The operation that shows the problem, and the one that it contradicts, or else the same again. */
  first: HistoryEntry;
  other: HistoryEntry;
  key: unknown;
  values: readonly unknown[];
}

export type Expectations = Readonly<
  Partial<Record<FindingKind, (breach: Breach) => Expectation | undefined>>
>;

export function brief(value: unknown): string {
  return formatValue(value, MAX_VALUE);
}
