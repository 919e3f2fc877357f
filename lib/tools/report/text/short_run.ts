/** The text of a run of `gyre sim`, for both engines. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { natureOf } from "../../diagnosis/analysis/problems.ts";
import { caseOf } from "../../diagnosis/case.ts";
import { STORM_PER_REQUEST } from "../../../testing/explain/detectors/storm.ts";
import type { Diagnosis } from "../../diagnosis/diagnose.ts";
import { MAX_LINE } from "../../../testing/explain/phrases.ts";
import { problemWords } from "../../diagnosis/words/problem_words.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { plural } from "../../../util/plural.ts";
import type { Frame } from "./frame.ts";
import { type LogLine, timelineOf } from "./timeline.ts";

/** The largest number of lines in the timeline of a whole run. */
const MAX_STEPS = 300;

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
  return problemWords(result).first[0]!;
}

/** Describes the size of a run, such as "2 nodes, 3 requests, no faults". */
export function sizeText(
  nodes: number,
  requests: number,
  faults: number,
): string {
  return Object.entries({ node: nodes, request: requests, fault: faults })
    .map(([what, count]) => count === 0 ? `no ${what}s` : plural(count, what))
    .join(", ");
}

/** Counts the requests that shrinking could remove. */
export function requestCount(history: readonly HistoryEntry[]): number {
  return history.filter(({ final, probe, follows }) =>
    !final && !probe && follows === undefined
  ).length;
}

/**
 * Whether a timeline would help to explain why a run has no verdict. It
 * wouldn't if Gyre refused to run the program.
 */
export function isWorthShowing(result: TestResult): boolean {
  return result.failure === undefined || result.looping !== undefined ||
    result.endlessLoop !== undefined ||
    tableOf(result).perRequest >= STORM_PER_REQUEST ||
    caseOf(result).causes.some(({ kind }) => kind === "circle");
}

/** Returns the size of a run that did not pass, and all its events for `--verbose`. */
export function runFrame(
  { result, options, logs, notes = [] }: ShortRun,
  diagnosis: Diagnosis,
  title = "The run",
): Required<Pick<Frame, "title" | "remarks" | "extras">> {
  const own = logs.filter(({ isDump }) => !isDump);
  const requests = requestCount(result.history);
  const { length: faults } = result.causedFaults;
  return {
    title: `${title}: ${sizeText(options.nodeIds.length, requests, faults)}`,
    remarks: notes,
    extras: [
      "The whole run:",
      ...timelineOf(result, diagnosis, own, MAX_STEPS),
    ],
  };
}

/** Returns a note if shrinking has changed the way in which the run fails. */
export function changeLines(first: TestResult, small: TestResult): string[] {
  return natureOf(first) === natureOf(small) ? [] : [
    `Before shrinking, this seed failed in another way, which may be a second bug: ${
      problemText(first)
    }.`,
  ];
}

/** Whether two runs have the same outcome, and the same messages at the same times. */
export function isSameRun(first: TestResult, second: TestResult): boolean {
  return first.outcome === second.outcome && firstDifference(first, second) < 0;
}

/** Returns the index of the first message that differs, or -1. */
function firstDifference(
  { messages: a }: TestResult,
  { messages: b }: TestResult,
): number {
  return (a.length < b.length ? b : a).findIndex((_, i) =>
    a[i]?.line !== b[i]?.line || a[i]?.sentUs !== b[i]?.sentUs
  );
}

/** Says that a run is not repeatable, and shows the first message that differs, if a second run differed. */
export function differenceLines(
  first: TestResult,
  second: TestResult,
): string[] {
  if (isSameRun(first, second)) return [];
  const runs = [first.messages, second.messages] as const;
  const index = firstDifference(first, second);
  const outcome = second.outcome === "valid"
    ? "passed"
    : `ended with "${problemText(second)}"`;
  const messages = runs.map(({ [index]: message }, i) =>
    `  ${["first run: ", "second run:"][i]} ${
      message === undefined
        ? "no further message"
        : `${(message.sentUs / 1e6).toFixed(6)} s  ${
          message.line.slice(0, MAX_LINE)
        }`
    }`
  );
  return [
    `This run is not repeatable: a second run differed, and ${outcome}.`,
    ...index < 0 || runs[1].length === 0
      ? []
      : [`Message ${index + 1} is the first that differs:`, ...messages],
    `The node may depend on something that Gyre doesn't control, such as ${
      first.causes ? "Date.now(), Math.random() or a global variable" : "a file"
    }.`,
  ];
}
