/** Chooses the blocks that never ran which are worth a look. */
import { createWorkload, WORKLOAD_NAMES } from "../maelstrom/workloads.ts";
import type { Block } from "../report/analysis/source_lines.ts";
import type { TestOptions } from "../runner/options.ts";
import type { Place } from "../runtimes/runtime.ts";
import { RUNTIMES } from "../runtimes/runtimes.ts";
import { textOf } from "../runtimes/shared/folders.ts";
import type { LineCounts, Observer } from "../runtimes/shared/observer.ts";
import { groupBy } from "../util/group_by.ts";
import type { ObservedRun } from "./observed_run.ts";
import { Outline } from "./outline.ts";

const MAX_BLOCKS = 3;
/** A block that reports an error has at most this many lines. A longer one does other work, too. */
const MAX_ERROR_LINES = 3;
/** Matches a line that answers with an error, or complains, in any language. */
const COMPLAINT =
  /["'`](error|invalid|unknown|unexpected|unsupported|unhandled|no handler|failed)\b/i;
/** Matches a loop over the input. The code after it would run only when the node ends. */
const MAIN_LOOP = /stdin|\bmain\(|__main__/i;

/** The ranks of blocks, the most telling first. */
const [NEAR_BLAME, IN_CALLED_FUNCTION, WHOLE_FUNCTION] = [0, 1, 2];

export interface Interests {
  /** The places that the verdict names. */
  blamed: readonly Place[];
  /** The files that only pass on messages. */
  helperFiles: readonly string[];
}

/** Returns the blocks of as many ranks as fit; `undefined` unless all processes have counted their lines. */
export function neverRan(
  { processes }: ObservedRun,
  options: TestOptions,
  { blamed, helperFiles }: Interests,
): Block[] | undefined {
  const reports = processes.map(({ report }) => report);
  if (reports.length === 0 || !reports.every((one) => one?.counts)) {
    return undefined;
  }
  const observer = RUNTIMES.find(({ name }) => name === reports[0]!.runtime)!
    .observer!;
  const foreign = foreignWords(options);
  const ranked = [
    ...groupBy(reports.flatMap((one) => one!.counts!), ({ file }) => file),
  ]
    .filter(([file]) => !helperFiles.includes(file))
    .flatMap(([file, counts]) => {
      const outline = new Outline(textOf(file), observer.functionStart);
      const near = blamed.filter((place) => place.file === file).map((
        { line },
      ) => outline.functionsAround(line!)[0] ?? 0);
      return blocksIn(outline, counts)
        .filter((block) => isTelling(block, outline, observer, foreign))
        .map((block) => ({ block, rank: rankOf(block, outline, near) }));
    }).sort((a, b) => a.rank - b.rank);
  const tooMany = ranked[MAX_BLOCKS]?.rank ?? Infinity;
  return ranked.filter(({ rank }) => rank < tooMany).map(({ block }) => block);
}

/** @param counts Those of one file, from each process. */
function blocksIn(outline: Outline, counts: readonly LineCounts[]): Block[] {
  const { file } = counts[0]!;
  const ran = new Set(counts.flatMap((one) => one.ran));
  const missed = [...new Set(counts.flatMap((one) => one.missed))].filter((
    line,
  ) => !ran.has(line) && outline.hasCode(line));
  const blocks: Block[] = [];
  for (const line of missed.sort((a, b) => a - b)) {
    if (line <= (blocks.at(-1)?.lastLine ?? 0)) continue;
    const rest = outline.rest(line);
    const end = rest.find((one) => ran.has(one)) ?? Infinity;
    const parent = outline.parent(line);
    // The first statement of a function may follow a documentation string, which has no counter.
    const isFirst = outline.opensBlock(line) ||
      parent > 0 && ![...ran].some((one) => parent < one && one < line);
    const lastLine = missed.findLast((one) =>
      one < end && one <= rest.at(-1)!
    )!;
    blocks.push({
      file,
      line,
      lastLine,
      opener: isFirst ? { file, line: parent } : undefined,
    });
  }
  return blocks;
}

/** Leaves out error branches, the handlers of other workloads, and the end of the program. */
function isTelling(
  { line, lastLine, opener }: Block,
  outline: Outline,
  { errorLine }: Observer,
  foreign: RegExp,
): boolean {
  const body = outline.rest(line).filter((one) => one <= lastLine);
  const isError = (one: number) =>
    errorLine.test(outline.text(one)) || COMPLAINT.test(outline.text(one));
  const statements = body.filter((one) =>
    outline.parent(one) === outline.parent(line)
  );
  if (
    statements.length <= MAX_ERROR_LINES &&
    body.length <= 3 * MAX_ERROR_LINES &&
    statements.some((one) => isError(one) && !/^if\b/.test(outline.text(one)))
  ) return false;
  const [start = 0] = outline.functionsAround(line);
  const parent = outline.parent(line);
  if (opener === undefined) {
    const above = Array.from(
      { length: line - parent },
      (_, i) => outline.text(parent + i),
    );
    return parent !== 0 &&
      !(parent === start && MAIN_LOOP.test(above.join())) &&
      !foreign.test(wordsOf(outline.text(line), false));
  }
  return !isError(parent) &&
    !foreign.test(wordsOf(outline.text(parent), parent === start));
}

function rankOf(
  { line, opener }: Block,
  outline: Outline,
  near: readonly number[],
): number {
  const around = outline.functionsAround(line);
  if (
    (around.length > 0 ? around : [0]).some((start) => near.includes(start))
  ) return NEAR_BLAME;
  return opener && opener.line === around[0]
    ? WHOLE_FUNCTION
    : IN_CALLED_FUNCTION;
}

/** Returns the words in which a line may name a request: its strings and constants, or all of a function's first line. */
function wordsOf(text: string, isFunction: boolean): string {
  const names = isFunction
    ? text
    : text.match(/["'`][\w-]+["'`]|(?<=::|case |== ?)[\w.]+/g)?.join(" ") ?? "";
  return names.replace(/(?<=[a-z])(?=[A-Z])|[_-]/g, " ");
}

/** Returns a pattern for the names of the other workloads, and of the requests that only they have. */
function foreignWords(options: TestOptions): RegExp {
  const namesOf = (
    workload: string,
  ) => [
    workload,
    ...Object.keys(createWorkload(workload, options).replies ?? {}),
  ];
  const own = namesOf(options.workload);
  const others = WORKLOAD_NAMES.flatMap(namesOf).filter((name) =>
    !own.includes(name)
  );
  return RegExp(
    `\\b(${others.map((name) => wordsOf(name, true)).join("|")})\\b`,
    "i",
  );
}
