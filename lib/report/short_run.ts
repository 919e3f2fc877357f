/** A short run of `gyre sim --bin` in words. */
import type { HistoryEntry } from "../checkers/history.ts";
import type { Difference } from "../runner/difference.ts";
import type { ScriptedRun } from "../runner/draw_run.ts";
import type { TestResult } from "../runner/result.ts";
import { describeFault } from "../sim/trace/fault.ts";
import { plural } from "../util/plural.ts";
import { causeLines, operationText, stepLine } from "./cause_lines.ts";
import { MAX_LINE } from "./hints.ts";
import { causesOfTest } from "./test_causes.ts";
import { problemLines } from "./verdict.ts";

/** The maximum number of requests and faults that are listed. */
const MAX_STEPS = 16;

/** Formats a time in seconds, with whole ms. */
function timeOf(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}

/** Describes the first problem of a run that failed. */
export function problemText(result: TestResult): string {
  return problemLines(result)[0]!;
}

/**
 * Describes the size of a run, such as "2 nodes, 3 requests, no faults".
 *
 * @param history Its history. Without it, all requests of the script count.
 */
export function sizeText(
  { nodeIds, script: { requests, faults } }: ScriptedRun,
  history?: readonly HistoryEntry[],
): string {
  const sent = history?.filter(({ final, follows }) =>
    !final && follows === undefined
  );
  const counted = ({ length }: readonly unknown[], what: string) =>
    length === 0 ? `no ${what}s` : plural(length, what);
  return [
    counted(nodeIds, "node"),
    counted(sent ?? requests, "request"),
    counted(faults, "fault"),
  ].join(", ");
}

/** Lists the requests and faults of a run that failed, and then its problems and their causes. */
export function runLines(
  { script }: ScriptedRun,
  result: TestResult,
): string[] {
  const steps = [
    ...script.faults.map((fault): [number, string] => [
      fault.at,
      `until ${timeOf(fault.until)}, ${
        describeFault(fault).replace("partition: links", "partition")
      }`,
    ]),
    ...result.history.filter(({ final }) => !final)
      .map((
        one,
      ): [number, string] => [one.invokedAt, operationText(one, timeOf)]),
  ].sort(([a], [b]) => a - b).map(([ms, text]) => stepLine(ms, text, timeOf));
  const listed = steps.slice(0, MAX_STEPS);
  const [first, ...others] = problemLines(result);
  return [
    ...listed,
    ...steps.length > MAX_STEPS
      ? [`  and ${steps.length - MAX_STEPS} more`]
      : [],
    `Result: ${first}.`,
    ...others.map((line) => `  ${line}`),
    ...explanationLines(result, listed),
  ];
}

/**
 * Returns the causes of a run's first problem.
 *
 * @param shown Lines that need not be repeated.
 */
export function explanationLines(
  result: TestResult,
  shown: readonly string[] = [],
): string[] {
  return causeLines(causesOfTest(result), timeOf)
    .filter((line) => !shown.includes(line));
}

/** Says that a run is not repeatable, and shows the first message that differs. */
export function differenceLines(
  difference: Difference | undefined,
  second: TestResult,
): string[] {
  const outcome = second.outcome === "valid"
    ? "passed"
    : `ended with "${problemText(second)}"`;
  const messages = difference?.messages.map((message, i) =>
    `  ${["first run: ", "second run:"][i]} ${
      message === undefined
        ? "no further message"
        : `${(message.sentUs / 1e6).toFixed(6)} s  ${
          message.line.slice(0, MAX_LINE)
        }`
    }`
  );
  return [
    `This failure is not repeatable: a second run differed, and ${outcome}.`,
    ...messages
      ? [
        `Message ${difference!.index + 1} is the first that differs:`,
        ...messages,
      ]
      : [],
    "The program may depend on something that Gyre doesn't control, such as a file.",
  ];
}
