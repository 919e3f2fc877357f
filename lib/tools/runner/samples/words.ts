/** The results of samples in words. */
import { exitText } from "../../process/machine.ts";
import { harmless } from "../../../util/harmless.ts";
import { plural } from "../../../util/plural.ts";
import type { SampleResult } from "./check.ts";
import { markedLines } from "./marked_lines.ts";

const LOG = { lines: 8, width: 200 };

/** Describes the difference of a sample that has failed. */
export function failureText(result: SampleResult): string {
  const { runs } = result;
  const when = runs > 1 ? `, but only in run ${runs}` : "";
  return differenceText(result) + when;
}

function differenceText(
  { sample, difference, exit, lines }: SampleResult,
): string {
  const { line, expected, found } = difference!;
  if (expected === undefined) {
    return `line ${line} of the output is not expected`;
  }
  if (found !== undefined) return `line ${line} of the output differs`;
  const count = `${lines.length} of ${plural(sample.expected.length, "line")}`;
  return exit
    ? `the program ${exitText(exit)} after ${count}`
    : `the program printed ${count} within ${sample.timeoutMs / 1000} s`;
}

/** Shows the difference, the end of stderr, and any cause. */
export function evidenceLines(
  { difference, log, losesAtEnd }: SampleResult,
): string[] {
  const lines = markedLines(difference!);
  if (log.length > 0) lines.push("The end of stderr:");
  for (const line of log.slice(-LOG.lines)) {
    lines.push(`  ${harmless(line.slice(0, LOG.width))}`);
  }
  if (losesAtEnd) {
    lines.push(
      "Cause: the program exits at the end of its input, before it has printed all replies. With stdin left open, no line was missing.",
      "Fix: at the end of the input, wait until all handlers have ended and their output is written.",
    );
  }
  return lines;
}

/** Returns a hint if a program has printed the right lines, but has not ended well. */
export function exitHints(results: readonly SampleResult[]): string[] {
  const result = results.find(({ difference, exit }) =>
    !difference && exit?.code !== 0
  );
  if (result === undefined) return [];
  const ending = result.exit
    ? `then it ${exitText(result.exit)}`
    : `it did not exit within ${
      result.sample.timeoutMs / 1000
    } s, although its input had ended`;
  return [
    `the program printed the right lines for sample ${
      results.indexOf(result) + 1
    }, but ${ending}. Gyre doesn't know whether the task's site accepts that`,
  ];
}
