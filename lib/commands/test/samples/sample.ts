/** Makes a sample from the lines of its input and its output. */
import type { Sample } from "../../../testing/maelstrom/built_in.ts";
import type { BrokenLines } from "./broken_lines.ts";
import { type Doubt, findDoubts } from "./doubts.ts";
import { type Line, refuseDeepJson } from "./lines.ts";
import { restoreMessages } from "./restore.ts";

/** A sample from the user's files. */
export interface CopiedSample extends Sample {
  doubts: Doubt[];
}

/** The samples of `--samples`. */
export interface SampleSet {
  samples: readonly CopiedSample[];
  /** The names in a folder that belong to no sample. */
  skipped: readonly string[];
}

/**
 * Creates a sample from copied lines: restores their messages, and notes any
 * doubts.
 *
 * @throws {UsageError} Copying has damaged a message, a message is nested too
 * deeply, or there are too many broken lines.
 */
export function sampleFrom(
  title: Pick<Sample, "name" | "timeoutMs">,
  inputLines: readonly Line[],
  expectedLines: readonly Line[],
  brokenLines: BrokenLines,
): CopiedSample {
  const input = restoreMessages(inputLines, brokenLines);
  const expected = restoreMessages(expectedLines, brokenLines);
  for (const line of [...input.lines, ...expected.lines]) {
    refuseDeepJson(line, line.text);
  }
  const repairs = new Set([...input.repairs, ...expected.repairs]);
  return {
    ...title,
    input: input.lines.map(({ text }) => text),
    expected: expected.lines.map(({ text }) => text),
    doubts: findDoubts(
      input.lines,
      expected.lines,
      repairs,
      (doubt) => brokenLines.add(doubt),
    ),
  };
}
