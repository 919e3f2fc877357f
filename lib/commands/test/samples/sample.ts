/** Makes a sample from the lines of its input and its output. */
import type { Sample } from "../../../testing/maelstrom/test_workload.ts";
import { isTooDeep, TOO_DEEP_DESCRIPTION } from "../../../util/json_depth.ts";
import { type Doubt, findDoubts } from "./doubts.ts";
import { type Line, mistakeIn } from "./lines.ts";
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
 * @throws {UsageError} Copying has damaged a message, or a message is nested
 * too deeply.
 */
export function sampleFrom(
  title: Pick<Sample, "name" | "timeoutMs">,
  inputLines: readonly Line[],
  expectedLines: readonly Line[],
): CopiedSample {
  const input = restoreMessages(inputLines);
  const expected = restoreMessages(expectedLines);
  const deep = [...input.lines, ...expected.lines].find(({ text }) =>
    isTooDeep(text)
  );
  if (deep) throw mistakeIn(deep, `Gyre can't compare ${TOO_DEEP_DESCRIPTION}`);
  const repairs = new Set([...input.repairs, ...expected.repairs]);
  return {
    ...title,
    input: input.lines.map(({ text }) => text),
    expected: expected.lines.map(({ text }) => text),
    doubts: findDoubts(input.lines, expected.lines, repairs),
  };
}
