/** The types of the rules that say what a check expected of a reply. */
import type { FindingKind } from "../../../testing/checkers/facts.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { formatValue } from "../../../testing/causes/phrases.ts";

/** Longer values are shortened to this many characters. */
const MAX_VALUE_LENGTH = 30;

/** The result that a check expected, and the result that it found instead. */
export interface Expectation {
  /**
   * A headline in the terms of the challenge, in case the checker's own
   * sentence is harder to read.
   */
  headline?: string;
  /** The expected result in words, such as "rising offsets". */
  expected: string;
  /** The rule of the workload from which `expected` follows. */
  rule: string;
  /**
   * The wrong replies, each with its wrong part. Two replies contradict each
   * other, and either may be the right one.
   */
  found: readonly (readonly [reply: HistoryEntry, part: string])[];
  /** The offsets that prove the problem, which a shortened reply must keep. */
  proof?: readonly number[];
}

/** The facts of a checker's finding. */
export interface Breach {
  check: string;
  /** The operation that shows the problem. */
  first: HistoryEntry;
  /** The operation that `first` contradicts, or `first` itself if there is none. */
  other: HistoryEntry;
  /** All operations of the finding but the first. */
  others: readonly HistoryEntry[];
  key: unknown;
  values: readonly unknown[];
}

/** A workload's rule for each kind of finding. A rule returns `undefined` if the replies don't show the problem. */
export type Expectations = Readonly<
  Partial<Record<FindingKind, (breach: Breach) => Expectation | undefined>>
>;

/** Formats a value so that it fits in a sentence. */
export function brief(value: unknown): string {
  return formatValue(value, MAX_VALUE_LENGTH);
}
