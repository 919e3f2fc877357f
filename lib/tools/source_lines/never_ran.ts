/** Finds the blocks that ran in no node: in a reaper, or in the functions of a failure. */
import { groupBy } from "../../util/group_by.ts";
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { LineCounts } from "../languages/shared/observer.ts";
import type { Outline } from "../source/outline.ts";
import { essentialLines } from "../source/routine.ts";
import type { ObservedRun } from "./observed_run.ts";
import type { SourceFiles } from "./source_files.ts";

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
  sources: SourceFiles,
): Block[] | undefined {
  if (
    processes.length === 0 || !processes.every(({ report }) => report?.counts)
  ) return undefined;
  const files = groupBy(
    processes.flatMap(({ report }) => report!.counts!),
    ({ file }) => file,
  );
  const blocks = [...files].flatMap(([file, counts]) => {
    const { functions } = sources(file);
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
  const missed = new Set(counts.flatMap((one) => one.missed));
  const counted = [...new Set([...ran, ...missed])]
    .filter((line) => outline.hasCode(line)).sort((a, b) => a - b);
  const laterRuns = counted.filter((line) => ran.has(line)).reverse();
  const blocks: Block[] = [];
  let blockEnd = 0;
  for (const line of counted) {
    const block = blocks.at(-1);
    const nextRun = laterRuns.at(-1) ?? Infinity;
    if (line === nextRun) laterRuns.pop();
    else if (block && line <= blockEnd) block.lastLine = line;
    // If later code of its block ran, the line is only a part of a statement, or its count is wrong.
    else if (outline.endAround(line) < nextRun) {
      blocks.push({ file, line, lastLine: line });
      blockEnd = outline.endAround(line);
    }
  }
  return blocks;
}

/** Splits names such as "commitOffsets" and "commit_offsets" into words. */
function spaced(text: string): string {
  return text.replace(/(?<=[a-z])(?=[A-Z])|[_-]/g, " ");
}
