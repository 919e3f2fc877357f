/**
 * Turns the counters of a Rust program into line counts.
 *
 * The compiler gives only some blocks a counter. It derives the counts of the
 * others, and assumes that each call returns. So the counts of a function are
 * exact only if no thread is inside it. Otherwise any count may be off by one for
 * each thread, and only the lines that certainly never ran are reported.
 *
 * The lines have no times, because a counter doesn't show when the lines after
 * a sleep in its block ran.
 */
import type { Buffer } from "node:buffer";
import { normalize } from "node:path";
import { groupBy } from "../../../util/group_by.ts";
import { longAt } from "../shared/elf.ts";
import { textOf } from "../shared/folders.ts";
import { LIBRARY } from "../shared/native_frames.ts";
import type { LineCount, LineCounts } from "../shared/observer.ts";
import type { Place } from "../shared/place.ts";
import type { MappedFunction, Region } from "./coverage_map.ts";
import { FOREIGN } from "./stacks.ts";

const COUNTER_BYTES = 8;
/** These match the lines whose regions don't show how often a statement has started. */
const UNCLEAR_LINES: readonly RegExp[] = [
  // the arms `A => {` and `A => (),`, and a line that starts with a closing bracket
  /=> (\{\}?|\(\)),?$|^[})](?! else if )/,
  // `name: Type,` or `where` inside a pattern or a signature
  /^(&?(mut )?\w+(: .*)?,|where)$/,
  // a macro, which may get the count of any branch inside it, except for some without branches
  /\b(?!(json|vec|format|line|e?println|writeln|todo)!)\w+!\s*[([{]/,
  // the first line of a loop, whose pattern or condition counts the rounds
  /^('\w+: )?(while|for)\b|\bloop \{/,
  // a variable whose value follows on other lines, which counts only once it has that value
  /^let .*=( (async )?(move )?\{)?$/,
];

/** A region with its count, which is `undefined` if it is uncertain. */
type CountedRegion = Region & { count: number | undefined };

/**
 * Returns the counts of the user's files.
 *
 * @param counters The values of the program's counters.
 * @param unfinished The calls on the threads' stacks at the end of the run.
 */
export function countLines(
  functions: readonly MappedFunction[],
  counters: Buffer,
  unfinished: readonly Place[],
): LineCounts[] {
  const own = functions
    .filter(({ file }) => !LIBRARY.test(file) && !FOREIGN.test(file));
  const valueOf = (counter: number) =>
    longAt(counters, counter * COUNTER_BYTES);
  return [...groupBy(own, ({ file }) => file)].map(([file, inFile]) => {
    const callLines = unfinished
      .filter((call) => normalize(call.file ?? "") === file)
      .flatMap(({ line }) => line ?? []);
    const counted = inFile.map((mapped) => {
      const calls = callLines.filter((line) => mayBeIn(mapped, line, inFile));
      return countRegions(mapped.regions, valueOf, calls);
    });
    return { file, lines: linesOf(file, counted) };
  });
}

/** Whether a call may be in a function itself, and not only in a closure within it. */
function mayBeIn(
  { regions }: MappedFunction,
  line: number,
  functions: readonly MappedFunction[],
): boolean {
  if (regionsAt(regions, line).length > 0) return true;
  const isWithin = regions.some((region) => region.line < line) &&
    regions.some((region) => region.line > line);
  return isWithin &&
    functions.every((other) => regionsAt(other.regions, line).length === 0);
}

function regionsAt(regions: readonly Region[], line: number): Region[] {
  return regions
    .filter((region) => region.line <= line && line <= region.lastLine);
}

/**
 * Counts the regions of a function.
 *
 * @param calls The lines of the function's unfinished calls.
 */
function countRegions(
  regions: readonly Region[],
  valueOf: (counter: number) => number,
  calls: readonly number[],
): CountedRegion[] {
  const countOf = ({ formula }: Region) =>
    [...formula].reduce((sum, [i, factor]) => sum + factor * valueOf(i), 0);
  // A thread stands in a line that seems not to have run if the counter of its block
  // comes after that call. Then the lines before it seem not to have run either.
  const hidesThread = calls.some((line) =>
    regionsAt(regions, line).every((region) => countOf(region) <= 0)
  );
  // A difference can be 0 although its block ran.
  const neverRan = ({ formula }: Region) =>
    !hidesThread && [...formula.keys()].every((i) => valueOf(i) === 0);
  return regions.map((region) => ({
    ...region,
    count: calls.length === 0 || neverRan(region) ? countOf(region) : undefined,
  }));
}

/** Merges the counts of a file's functions. */
function linesOf(
  file: string,
  functions: readonly (readonly CountedRegion[])[],
): LineCount[] {
  const source = textOf(file).split("\n");
  const isClear = (line: number) => {
    const text = source[line - 1]?.replace(/\/\/.*/, "").trim() ?? "";
    return !UNCLEAR_LINES.some((pattern) => pattern.test(text));
  };
  const shares = functions.flatMap(sharesOfLines);
  return [...groupBy(shares, ({ line }) => line)].flatMap(([line, all]) => {
    // The leftmost code has the line, and not a closure within it. A generic
    // function has an instance for each type.
    const leftmost = Math.min(...all.map(({ column }) => column));
    const instances = all.filter(({ column }) => column === leftmost);
    const count = instances.reduce((sum, { count }) => sum + count, 0);
    return count >= 0 && isClear(line) ? { line, count } : [];
  }).sort((a, b) => a.line - b.line);
}

/**
 * Returns one function's count for each of its lines, or `NaN` if that is
 * uncertain. The code that runs first has the highest count, although a pattern
 * may stand before it.
 */
function sharesOfLines(
  regions: readonly CountedRegion[],
): (LineCount & { column: number })[] {
  return [...groupBy(regions, ({ line }) => line)].map(([line, inLine]) => ({
    line,
    column: inLine[0].column,
    count: Math.max(...inLine.map(({ count }) => count ?? NaN)),
  }));
}
