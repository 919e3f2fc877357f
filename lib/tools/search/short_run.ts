/** Describes and compares the short runs that `gyre sim` plays. */
import { STORM_PER_REQUEST } from "../../testing/causes/detectors/storm.ts";
import { MAX_QUOTED_LINE_LENGTH } from "../../testing/causes/phrases.ts";
import { problemWords } from "../diagnosis/words/problem_words.ts";
import type { TestOptions } from "../runner/options.ts";
import type { SentMessage } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";
import type { LogLine } from "../diagnosis/words/log_lines.ts";
import { isFlood, listCauses } from "../diagnosis/case.ts";
import { excerpt } from "../../testing/util/shorten.ts";

/** A run of `gyre sim`. */
export interface ShortRun {
  options: TestOptions;
  result: TestResult;
  logs: readonly LogLine[];
  /**
   * Extra lines that the engine adds to the verdict, such as a playground link.
   */
  notes?: readonly string[];
}

/** Describes the first problem of a run that did not pass. */
export function problemText(result: TestResult): string {
  return problemWords(result).headline;
}

/**
 * Whether a timeline would help to explain why a run has no verdict. If an
 * error ended the run, it helps only if the nodes looped or flooded the network.
 */
export function isWorthShowing(result: TestResult): boolean {
  const { failure, looping, endlessLoop } = result;
  if (failure === undefined) return true;
  if (looping !== undefined || endlessLoop !== undefined) return true;
  const isStorm = tableOf(result).messagesPerRequest >= STORM_PER_REQUEST;
  return isStorm || listCauses(result).some(isFlood);
}

/**
 * Whether two runs have the same outcome, and the same messages at the same
 * times.
 */
export function isSameRun(first: TestResult, second: TestResult): boolean {
  return first.outcome === second.outcome &&
    findFirstDifference(first, second) === undefined;
}

/** Returns the index of the first message that differs, if any. */
function findFirstDifference(
  { messages: a }: TestResult,
  { messages: b }: TestResult,
): number | undefined {
  for (let i = 0; i < Math.max(a.length, b.length); i++) {
    if (a[i]?.line !== b[i]?.line || a[i]?.sentUs !== b[i]?.sentUs) return i;
  }
  return undefined;
}

/**
 * Says that a run is not repeatable, and shows where its second run differs.
 * Returns no lines if the runs are the same.
 */
export function differenceLines(
  first: TestResult,
  second: TestResult,
): string[] {
  if (isSameRun(first, second)) return [];
  const outcome = second.outcome === "valid"
    ? "passed"
    : `ended with "${problemText(second)}"`;
  // Only the result of a simulation comes with its causes.
  const isSimulated = first.causes !== undefined;
  const example = isSimulated
    ? "Date.now(), Math.random() or a global variable"
    : "a file";
  return [
    `This run is not repeatable: a second run differed, and ${outcome}.`,
    ...quoteFirstDifference(first, second),
    `The node may depend on something that Gyre doesn't control, such as ${example}.`,
  ];
}

/**
 * Quotes the first message that differs from both runs. A second run without
 * any messages has nothing to compare.
 */
function quoteFirstDifference(first: TestResult, second: TestResult): string[] {
  const index = findFirstDifference(first, second);
  if (index === undefined || second.messages.length === 0) return [];
  return [
    `Message ${index + 1} is the first that differs:`,
    `  first run:  ${quoteMessage(first.messages[index])}`,
    `  second run: ${quoteMessage(second.messages[index])}`,
  ];
}

function quoteMessage(message: SentMessage | undefined): string {
  if (message === undefined) return "no further message";
  const seconds = (message.sentUs / 1e6).toFixed(6);
  return `${seconds} s  ${excerpt(message.line, 0, MAX_QUOTED_LINE_LENGTH)}`;
}
