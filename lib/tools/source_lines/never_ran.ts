/** Finds the blocks that ran in no node: in a reaper, or in the functions of a failure. */
import { groupBy } from "../../util/group_by.ts";
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import { textOf } from "../languages/shared/folders.ts";
import type { LineCounts } from "../languages/shared/observer.ts";
import { Functions } from "../report/source/functions.ts";
import type { Outline } from "../report/source/outline.ts";
import { essentialLines } from "../report/source/routine.ts";
import type { ObservedRun } from "./observed_run.ts";

/** The largest number of a reaper's blocks. */
const MAX_BLOCKS = 3;
/** Matches the words of code that removes callbacks, or that starts such code. */
const REAPING = /\b(del|delete|pop|remove|retain|(reap|sweep|expir)\w*)\b/i;

/**
 * Returns `undefined` unless all processes have counted their lines.
 *
 * @param within The functions to look in.
 */
export function neverRan(
  { processes }: Pick<ObservedRun, "processes">,
  within: readonly Block[] | "reaper",
): Block[] | undefined {
  if (
    processes.length === 0 || !processes.every(({ report }) => report?.counts)
  ) return undefined;
  const files = groupBy(
    processes.flatMap(({ report }) => report!.counts!),
    ({ file }) => file,
  );
  const blocks = [...files].flatMap(([file, counts]) => {
    const functions = new Functions(file, textOf(file).split("\n"));
    const { outline } = functions;
    return blocksIn(outline, counts).filter(({ line, lastLine }) => {
      const code = essentialLines(functions, { from: line, to: lastLine });
      if (code.length === 0) return false;
      return within === "reaper"
        ? [outline.parent(line), ...code].some((one) =>
          REAPING.test(spaced(outline.text(one)))
        )
        : within.some((one) =>
          one.file === file && one.line <= line && line <= one.lastLine
        );
    });
  });
  return within === "reaper" ? blocks.slice(0, MAX_BLOCKS) : blocks;
}

/** @param counts Those of one file, from each process. */
function blocksIn(
  outline: Outline,
  counts: readonly LineCounts[],
): Block[] {
  const { file } = counts[0]!;
  const ran = new Set(counts.flatMap((one) => one.ran));
  const missed = [...new Set(counts.flatMap((one) => one.missed))].filter((
    line,
  ) => !ran.has(line) && outline.hasCode(line));
  const blocks: Block[] = [];
  for (const line of missed.sort((a, b) => a - b)) {
    if (line <= (blocks.at(-1)?.lastLine ?? 0)) continue;
    const rest = outline.rest(line);
    // If later code of its block ran, the line is only a part of a statement, or its count is wrong.
    if (rest.some((one) => ran.has(one))) continue;

    const lastLine = missed.findLast((one) => one <= rest.at(-1)!)!;
    blocks.push({ file, line, lastLine });
  }
  return blocks;
}

/** Splits names such as "commitOffsets" and "commit_offsets" into words. */
function spaced(text: string): string {
  return text.replace(/(?<=[a-z])(?=[A-Z])|[_-]/g, " ");
}
