/** Turns V8's block coverage into line counts. */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { LineCount, LineCounts } from "../shared/observer.ts";
import { ScriptText, type Statement } from "./script_text.ts";
import type { Origin } from "./source_map.ts";

/** A part of the running code, and the number of times that it has started. */
interface Range {
  startOffset: number;
  endOffset: number;
  count: number;
}

/** The first range spans the whole function. Inner ranges follow outer ones. */
export interface FunctionCoverage {
  ranges: readonly Range[];
  functionName?: string;
  isBlockCoverage?: boolean;
}

/** The code that ran between two readings of V8's counters. */
export interface Period {
  /** The times of the period's first and last callback, in ms on the machine's clock. */
  times?: readonly [first: number, last: number];
  scripts: readonly {
    scriptId: string;
    functions: readonly FunctionCoverage[];
  }[];
}

/** A position in the running code. Both numbers count from 0. */
export interface Location {
  scriptId: string;
  lineNumber: number;
  columnNumber: number;
}

/** The evidence on the code that ran in one process. */
export interface Coverage {
  periods: readonly Period[];
  /** The calls that each error or exit has left, innermost first. It is missing if they are unknown. */
  cuts?: readonly (readonly Location[])[] | undefined;
}

/** A script with the origins of each line of its code. */
export interface CountedScript {
  scriptId: string;
  code: string;
  origins: readonly Origin[][];
}

/** The runs of a statement in one period. Periods with no run have none. */
interface Runs {
  count: number;
  period: Period;
}

/** A statement, with its runs if they are certain. */
interface Counted {
  statement: Statement;
  runs: Runs[] | undefined;
}

/** The coverage of one function in each period that has any. */
interface CoveredFunction {
  whole: Range;
  readings: (FunctionCoverage & { period: Period })[];
}

/** The offsets in a function after which V8's counts don't hold. */
interface Gaps {
  /** The places at which it has stopped. If they are unknown, it may have stopped anywhere. */
  cuts: readonly number[] | undefined;
  miscountedWaits: readonly number[];
}

/** Returns the counts of each source file. A file may be part of several scripts. */
export function countsOf(
  scripts: readonly CountedScript[],
  coverage: Coverage,
): LineCounts[] {
  const counted = scripts.flatMap((script) => countScript(script, coverage));
  const byFile = groupBy(counted, ({ statement }) => statement.file);
  return [...byFile].map(([file, inFile]) => ({
    file,
    lines: [...groupBy(inFile, ({ statement }) => statement.line)]
      .flatMap(([line, copies]) => addUp(line, copies) ?? [])
      .sort((a, b) => a.line - b.line),
  }));
}

function addUp(
  line: number,
  copies: readonly Counted[],
): LineCount | undefined {
  if (copies.some(({ runs }) => runs === undefined)) return undefined;
  const all = copies.flatMap(({ runs = [] }) => runs);
  const count = all.reduce((sum, runs) => sum + runs.count, 0);
  const times = all.flatMap(({ period }) => period.times ?? []);
  if (times.length === 0) return { line, count };
  return {
    line,
    count,
    firstMs: Math.min(...times),
    lastMs: Math.max(...times),
  };
}

function countScript(script: CountedScript, coverage: Coverage): Counted[] {
  const { scriptId } = script;
  const functions = listFunctions(scriptId, coverage.periods);
  const text = new ScriptText(script, functions.map(({ whole }) => whole));
  const ownerAt = (offset: number) =>
    functions.findLast(({ whole }) => contains(whole, offset));
  const cuts = coverage.cuts?.flatMap((calls) =>
    findCuts(calls, scriptId, text)
  );
  const cutsByOwner = cuts && groupBy(cuts, ownerAt);
  const waitsByOwner = groupBy(text.miscountedWaits(), ownerAt);
  const byOwner = groupBy(text.statements(), ({ offset }) => ownerAt(offset));
  return [...byOwner].flatMap(([owner, statements]) => {
    if (owner === undefined) return [];
    return countFunction(owner, statements, text, {
      cuts: cutsByOwner && (cutsByOwner.get(owner) ?? []),
      miscountedWaits: waitsByOwner.get(owner) ?? [],
    });
  });
}

/** Lists the functions of a script, outer ones first. V8 leaves out most that did not run in a period. */
function listFunctions(
  scriptId: string,
  periods: readonly Period[],
): CoveredFunction[] {
  const functions = new Map<string, CoveredFunction>();
  for (const period of periods) {
    const script = period.scripts.find((one) => one.scriptId === scriptId);
    for (const reading of script?.functions ?? []) {
      const [whole] = reading.ranges;
      if (whole === undefined) continue;
      const key = `${whole.startOffset} ${whole.endOffset}`;
      getOrInsert(functions, key, () => ({ whole, readings: [] }))
        .readings.push({ ...reading, period });
    }
  }
  return [...functions.values()].sort(({ whole: a }, { whole: b }) =>
    a.startOffset - b.startOffset || b.endOffset - a.endOffset
  );
}

/** Returns the offsets at which an error has left a script. V8 also pauses at a call of `reject`, which returns. */
function findCuts(
  calls: readonly Location[],
  scriptId: string,
  text: ScriptText,
): number[] {
  const own = calls.filter((call) => call.scriptId === scriptId);
  const offsets = own.map((call) =>
    text.offsetOf(call.lineNumber, call.columnNumber)
  );
  const isRejection = own[0] === calls[0] && text.callsReject(offsets[0] ?? 0);
  return isRejection ? [] : offsets;
}

/**
 * Counts the statements of one function. V8 counts only the start of a block.
 * So after a cut, a statement has no count until the next counter, unless its
 * block never started.
 */
function countFunction(
  { whole, readings }: CoveredFunction,
  statements: readonly Statement[],
  text: ScriptText,
  { cuts, miscountedWaits }: Gaps,
): Counted[] {
  const isUnusable = readings.some(isMisleading);
  const counters = new Set(
    readings.flatMap(({ ranges }) => ranges.slice(1))
      .map(({ startOffset }) => text.nextWord(startOffset)),
  );
  // The body of a generator starts at its first step, and not at its call.
  const firstStep = text.isGenerator(whole.startOffset) &&
    statements.find(({ opensBlock }) => opensBlock);
  let isCut = Boolean(firstStep);
  let isMiscounted = false;
  let previous = whole.startOffset;
  return statements.map((statement) => {
    const { offset, opensBlock, isCountable } = statement;
    const isPassed = (gap: number) => previous <= gap && gap < offset;
    isCut ||= cuts?.some(isPassed) ?? text.mayThrow(previous, offset);
    isMiscounted = !opensBlock &&
      (isMiscounted || miscountedWaits.some(isPassed));
    if (counters.has(offset) || (opensBlock && statement !== firstStep)) {
      isCut = false;
    }
    previous = offset;
    const runs = readings.flatMap(({ ranges, period }) => {
      const count = ranges.findLast((one) => contains(one, offset))?.count;
      return count ? { count, period } : [];
    });
    const isSure = !isUnusable && !isMiscounted &&
      (!isCut || runs.length === 0);
    return { statement, runs: isCountable && isSure ? runs : undefined };
  });
}

/**
 * Whether a function ran without counters for its blocks, as code from Deno's
 * cache does, or sets the fields of a class. The functions for static and other
 * fields can have the same range.
 */
function isMisleading(
  { functionName = "", isBlockCoverage, ranges: [whole] }: FunctionCoverage,
): boolean {
  const lacksBlocks = isBlockCoverage === false && Boolean(whole?.count);
  return lacksBlocks || functionName.endsWith("_initializer>");
}

function contains({ startOffset, endOffset }: Range, offset: number): boolean {
  return startOffset <= offset && offset < endOffset;
}
