/**
 * Describes the results of samples: fixed inputs with their expected outputs.
 */
import { findKnownFix } from "../../languages/runtimes.ts";
import { exitText } from "../../process/machine.ts";
import { sanitizeForTerminal } from "../../util/sanitize_for_terminal.ts";
import { plural } from "../../../util/plural.ts";
import { type FailedSample, hasCrashed, type SampleResult } from "./check.ts";
import { FIRST_ID_FLAG, startsWithRandomId } from "./first_id.ts";
import { markedLines } from "./marked_lines.ts";
import { readMessage } from "./messages.ts";
import { isFailedExit } from "./pipe.ts";
import { excerpt } from "../../../testing/util/shorten.ts";

/** The number of log lines that are shown, and the most characters of each. */
const LOG = { lines: 8, width: 200 };

/** Describes the difference of a sample that has failed. */
export function failureText(result: FailedSample): string {
  return differenceText(result) + runQualifier(result);
}

/** Returns a clause such as ", but only in run 3" if earlier runs have passed. */
export function runQualifier({ runs }: SampleResult): string {
  return runs > 1 ? `, but only in run ${runs}` : "";
}

/** Names a crash with its error, as in "the program crashed: it exited with code 1: KeyError (a.py:7)". */
export function crashText({ exit, error }: SampleResult): string {
  const crash = isFailedExit(exit)
    ? `the program crashed: it ${exitText(exit)}`
    : "a thread or task of the program crashed";
  return error === undefined
    ? crash
    : `${crash}: ${sanitizeForTerminal(error)}`;
}

function differenceText(result: FailedSample): string {
  const { sample, difference, exit, lines } = result;
  const { line, expected, found, allowsMessages, isOnlyMsgId } = difference;
  if (isOnlyMsgId) {
    return `the output differs only in msg_id, first in line ${line}`;
  }
  // Any message would have passed in this place.
  if (allowsMessages) return `line ${line} of the output is not a message`;
  if (expected === undefined) {
    return `line ${line} of the output is not expected`;
  }
  if (found !== undefined) return `line ${line} of the output differs`;
  // The output has ended too early.
  const count = `${lines.length} of ${plural(sample.expected.length, "line")}`;
  return exit
    ? `the program ${exitText(exit)} after ${count}`
    : `the program printed ${count} within ${sample.timeoutMs / 1000} s`;
}

/** Shows the difference, the end of stderr, and any cause. */
export function evidenceLines(result: FailedSample): string[] {
  const { difference, losesAtEnd } = result;
  const lines = [...markedLines(difference), ...errorLines(result)];
  if (losesAtEnd) {
    lines.push(
      "Cause: the program exits at the end of its input, before it has printed all replies. With stdin left open, no line was missing.",
      "Fix: at the end of the input, wait until all handlers have ended and their output is written.",
    );
  }
  if (difference.isOnlyMsgId) lines.push(...msgIdAdvice(result));
  return lines;
}

/** Shows the end of stderr, and the fix for the program's error if Gyre knows one. */
export function errorLines({ log, error }: SampleResult): string[] {
  const fix = findKnownFix(error);
  return fix ? [...logLines(log), `Fix: ${fix}.`] : logLines(log);
}

/** Quotes the last lines of a program's stderr. */
export function logLines(log: readonly string[]): string[] {
  if (log.length === 0) return [];
  const end = log.slice(-LOG.lines)
    .map((line) => `  ${sanitizeForTerminal(excerpt(line, 0, LOG.width))}`);
  return ["The end of stderr:", ...end];
}

/**
 * Says how to number the messages. It advises only for a sample whose ids count
 * up from 0, because other samples may have no `msg_id`, or skip some.
 */
function msgIdAdvice(result: SampleResult): string[] {
  const countsFromZero = result.sample.expected.every((line, index) =>
    readMessage(line)?.body["msg_id"] === index
  );
  if (!countsFromZero) return [];
  const fix =
    "Fix: give each message, including replies, a msg_id that counts up from 0.";
  return startsWithRandomId(result.lines)
    ? [`${fix} A node on Gyre's library does so with ${FIRST_ID_FLAG} 0.`]
    : [fix];
}

/**
 * Returns the arguments that Gyre has added for some of the samples, if any.
 */
export function addedArguments(
  results: readonly SampleResult[],
): string | undefined {
  return results.find(({ addedArgs }) => addedArgs)?.addedArgs?.join(" ");
}

/**
 * Returns a hint if a program has printed the right lines, but has not ended
 * well.
 */
export function exitHints(results: readonly SampleResult[]): string[] {
  const result = results.find(hasPassedButEndedBadly);
  if (result === undefined) return [];
  const number = results.indexOf(result) + 1;
  const ending = describeEnding(result);
  const hangs = !result.exit && !result.isCut;
  const advice = hangs
    ? ". To exit, it must stop its threads and timers, or make them daemons"
    : "";
  return [
    `the program printed the right lines for sample ${number}, but ${ending}. Gyre doesn't know whether the exercise's site accepts that${advice}`,
  ];
}

function hasPassedButEndedBadly(result: SampleResult): boolean {
  const hasPassed = !result.difference && !hasCrashed(result);
  return hasPassed && result.exit?.code !== 0;
}

function describeEnding(result: SampleResult): string {
  const { exit, error, isCut, lines, sample } = result;
  if (isCut) return `Gyre ended it after ${lines.length} lines`;
  const reason = error === undefined ? "" : `: ${sanitizeForTerminal(error)}`;
  if (exit) return `then it ${exitText(exit)}${reason}`;
  const seconds = sample.timeoutMs / 1000;
  return `it did not exit within ${seconds} s, although its input had ended`;
}
