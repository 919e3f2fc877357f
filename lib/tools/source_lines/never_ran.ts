/**
 * Finds the blocks of a reaper that ran in no node. A reaper is the user's code
 * that should remove the callbacks of RPCs that timed out.
 */
import { groupBy } from "../../util/group_by.ts";
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { LineCounts } from "../languages/shared/observer.ts";
import type { Outline } from "../source/outline.ts";
import { essentialLines } from "../source/routine.ts";
import type { ObservedRun } from "./observed_run.ts";
import type { SourceFiles } from "./source_files.ts";

/** A reaper is only guessed from its words, so few candidates are shown. */
const MAX_REAPER_BLOCKS = 3;
/** Matches the words of code that removes callbacks, or that starts such code. */
const REAPING = /\b(del|delete|pop|remove|retain|(reap|sweep|expir)\w*)\b/i;
/** Matches the boundaries of the words in "commitOffsets" and "commit_offsets". */
const INNER_WORD_BOUNDARY = /(?<=[a-z])(?=[A-Z])|[_-]/g;

/**
 * Returns the blocks that seem to remove callbacks and never ran, or `undefined`
 * unless all processes have counted their lines.
 */
export function findUnusedReaperBlocks(
  { processes }: Pick<ObservedRun, "processes">,
  sources: SourceFiles,
): Block[] | undefined {
  const hasAllCounts = processes.length > 0 &&
    processes.every(({ report }) => report?.counts);
  if (!hasAllCounts) return undefined;
  const counts = processes.flatMap(({ report }) => report?.counts ?? []);
  return [...groupBy(counts, ({ file }) => file)]
    .flatMap(([file, group]) =>
      findMissedBlocks(file, sources(file).functions.outline, group)
    )
    .filter((block) => listEssentialLines(block, sources).length > 0)
    .filter((block) => seemsToReap(block, sources))
    .slice(0, MAX_REAPER_BLOCKS);
}

/**
 * Groups the lines of a file that no process has run into blocks.
 *
 * @param counts The counts of the file from each process.
 */
function findMissedBlocks(
  file: string,
  outline: Outline,
  counts: readonly LineCounts[],
): Block[] {
  const byLine = groupBy(
    counts.flatMap(({ lines }) => lines),
    ({ line }) => line,
  );
  // A process without a count for a line may have run it.
  const ran = new Set(
    [...byLine]
      .filter(([, all]) =>
        all.length < counts.length || all.some(({ count }) => count > 0)
      )
      .map(([line]) => line),
  );
  const counted = [...byLine.keys()]
    .filter((line) => outline.hasCode(line)).sort((a, b) => a - b);
  const ranInOrder = counted.filter((line) => ran.has(line));
  let ranSoFar = 0;
  const blocks: Block[] = [];
  // Missed lines up to this one extend the last block.
  let blockEnd = 0;
  for (const line of counted) {
    if (ran.has(line)) {
      ranSoFar++;
      continue;
    }
    const lastBlock = blocks.at(-1);
    if (lastBlock && line <= blockEnd) {
      lastBlock.lastLine = line;
      continue;
    }
    // If a later line in the same scope ran, this line is only a part of a
    // statement, or was miscounted.
    const scopeEnd = outline.endAround(line);
    const nextLineThatRan = ranInOrder[ranSoFar] ?? Infinity;
    if (nextLineThatRan <= scopeEnd) continue;
    blocks.push({ file, line, lastLine: line });
    blockEnd = scopeEnd;
  }
  return blocks;
}

function listEssentialLines(
  { file, line, lastLine }: Block,
  sources: SourceFiles,
): number[] {
  return essentialLines(sources(file).functions, { from: line, to: lastLine });
}

/** Whether a block, or the line that opens it, has a word such as "delete" or "expired". */
function seemsToReap(block: Block, sources: SourceFiles): boolean {
  const { outline } = sources(block.file).functions;
  const opener = outline.parent(block.line);
  return [opener, ...listEssentialLines(block, sources)].some((line) =>
    REAPING.test(outline.text(line).replace(INNER_WORD_BOUNDARY, " "))
  );
}
