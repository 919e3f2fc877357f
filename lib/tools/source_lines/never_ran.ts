/** Chooses the blocks that never ran, and are tied to the functions or messages of a failure's story. */
import {
  createWorkload,
  WORKLOAD_NAMES,
} from "../../testing/maelstrom/workloads.ts";
import type { Block } from "../diagnosis/analysis/source_lines.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import type { Observer } from "../languages/runtime.ts";
import type { Place } from "../languages/shared/place.ts";
import { textOf } from "../languages/shared/folders.ts";
import type { LineCounts } from "../languages/shared/observer.ts";
import { groupBy } from "../../util/group_by.ts";
import { type ObservedRun, observerOf } from "./observed_run.ts";
import { Outline } from "./outline.ts";

const MAX_BLOCKS = 3;
/** A block that reports an error has at most this many statements. A longer one does other work, too. */
const MAX_ERROR_STATEMENTS = 3;
/** Matches a line that answers with an error, or complains, in any language. */
const COMPLAINT =
  /["'`](error|invalid|unknown|unexpected|unsupported|unhandled|no handler|failed)\b/i;
const LOGGING = /^(\w+\.)?(s?log|debug|warn|e?print|fprint|stderr)\w*[.!(]/i;
/** Matches a loop over the input. The code after it would run only when the node ends. */
const MAIN_LOOP = /stdin|\bmain\(|__main__/i;
/** Matches the names of the functions that a line defines or calls. */
const FUNCTION_NAMES = /\b(?!(func|function|async)\b)\w+(?=\()/g;
/** Matches the parameters of a generic function in Go, Rust or TypeScript. */
const TYPE_PARAMETERS = /(?<=\w)[[<].*?[\]>](?=\()/;

/** Matches the words of code that removes callbacks, or that starts such code. */
const REAPING = /\b(del|delete|pop|remove|retain|(reap|sweep|expir)\w*)\b/i;

interface OpenedBlock extends Block {
  /** The line that opens the block, such as a condition. */
  opener: number | undefined;
  /** The outline of its file. */
  outline: Outline;
}

export interface Interests {
  /** The places that the verdict names. */
  blamed: readonly Place[];
  /** The types of the blamed messages between nodes. */
  types: readonly string[];
  /** The files that only pass on messages. */
  helperFiles: readonly string[];
  /** Whether a callback stayed. The reaper then matters more than the code that sent the RPC. */
  keepsCallback?: boolean | undefined;
}

/** Returns the nearest blocks, unless they are too many to tell anything; `undefined` unless all processes have counted their lines. */
export function neverRan(
  { processes, result }: ObservedRun,
  options: TestOptions,
  { blamed, types, helperFiles, keepsCallback }: Interests,
): Block[] | undefined {
  const reports = processes.map(({ report }) => report);
  if (reports.length === 0 || !reports.every((one) => one?.counts)) {
    return undefined;
  }
  const observer = observerOf(processes[0]!);
  const foreign = foreignWords(options, result);
  const outlineOf = (file: string) =>
    new Outline(textOf(file), observer.functionStart);
  const callees = new Set(
    blamed.flatMap(({ file, line }) => calleesAround(outlineOf(file!), line!)),
  );
  const files = groupBy(
    reports.flatMap((one) => one!.counts!),
    ({ file }) => file,
  );
  const blocks = [...files]
    .flatMap(([file, counts]) => blocksIn(outlineOf(file), counts))
    .filter((block) => !endsProgram(block));
  const reaping = keepsCallback ? blocks.filter(reaps) : [];
  if (reaping.length > 0) return reaping.slice(0, MAX_BLOCKS);
  const ordinary = blocks.filter((block) =>
    !helperFiles.includes(block.file) && !handlesError(block, observer) &&
    !foreign.test(wordsOf(block))
  );
  if (keepsCallback) return fitting([ordinary.filter(isWholeFunction)]);
  const senders = blamed.filter(({ isShared }) => !isShared)
    .map(({ file, line }) => functionNameAt(outlineOf(file!), line!));
  const ties: ((block: OpenedBlock) => boolean)[] = [
    (block) => isInBlamed(block, blamed),
    (block) => wouldSend(block, senders, types),
    ({ outline, line }) => callees.has(functionNameAt(outline, line)),
  ];
  const groups = groupBy(
    ordinary,
    (one) => ties.findIndex((isTied) => isTied(one)),
  );
  return fitting(ties.map((_, i) => groups.get(i) ?? []));
}

/** Returns the blocks of the first groups that fit as a whole. */
function fitting(groups: readonly (readonly Block[])[]): Block[] {
  const blocks: Block[] = [];
  for (const group of groups) {
    if (blocks.length + group.length > MAX_BLOCKS) break;
    blocks.push(...group);
  }
  return blocks;
}

/** @param counts Those of one file, from each process. */
function blocksIn(
  outline: Outline,
  counts: readonly LineCounts[],
): OpenedBlock[] {
  const { file } = counts[0]!;
  const ran = new Set(counts.flatMap((one) => one.ran));
  const missed = [...new Set(counts.flatMap((one) => one.missed))].filter((
    line,
  ) => !ran.has(line) && outline.hasCode(line));
  const blocks: OpenedBlock[] = [];
  for (const line of missed.sort((a, b) => a - b)) {
    if (line <= (blocks.at(-1)?.lastLine ?? 0)) continue;
    const rest = outline.rest(line);
    // If later code of its block ran, the line is only a part of a statement, or its count is wrong.
    if (rest.some((one) => ran.has(one))) continue;
    const parent = outline.parent(line);
    const isFirst = parent > 0 &&
      !outline.statementsBefore(line).some((one) => ran.has(one));
    const lastLine = missed.findLast((one) => one <= rest.at(-1)!)!;
    const opener = isFirst ? parent : undefined;
    blocks.push({ file, line, lastLine, opener, outline });
  }
  return blocks;
}

/** Whether a block does more than log, and seems to be part of a reaper. */
function reaps({ line, opener, outline }: OpenedBlock): boolean {
  const code = outline.rest(line).map((one) => outline.text(one))
    .filter((text) => !LOGGING.test(text));
  const heading = outline.text(opener ?? 0);
  return code.length > 0 && REAPING.test(spaced([heading, ...code].join("\n")));
}

/** Whether a block is an error branch, or only logs. */
function handlesError(
  { line, lastLine, opener, outline }: OpenedBlock,
  { errorLine }: Observer,
): boolean {
  const isError = (text: string) =>
    errorLine.test(text) || COMPLAINT.test(text);
  if (opener && isError(outline.text(opener))) return true;
  const statements = outline.rest(line)
    .filter((one) =>
      one <= lastLine && outline.parent(one) === outline.parent(line)
    )
    .map((one) => outline.text(one));
  // An `if` only tests for an error, which ordinary code does as well.
  const reports = (text: string) => isError(text) && !/^if\b/.test(text);
  return statements.every((text) => LOGGING.test(text)) ||
    statements.length <= MAX_ERROR_STATEMENTS && statements.some(reports);
}

/** Whether a block follows the main loop. Nodes are killed before that ends. */
function endsProgram({ line, opener, outline }: OpenedBlock): boolean {
  const parent = outline.parent(line);
  return opener === undefined &&
    (parent === 0 ||
      [parent, ...outline.statementsBefore(line)].some((one) =>
        MAIN_LOOP.test(outline.text(one))
      ));
}

function isInBlamed(block: OpenedBlock, blamed: readonly Place[]): boolean {
  const { outline } = block;
  // 0 stands for the code outside of functions.
  const [start = 0, ...outer] = outline.functionsAround(block.line);
  return blamed.some(({ file, line }) =>
    file === block.file &&
    [start, ...outer].includes(outline.functionsAround(line!)[0] ?? 0)
  );
}

function isWholeFunction({ line, opener, outline }: OpenedBlock): boolean {
  return opener === (outline.functionsAround(line)[0] ?? 0);
}

/** Whether a block calls the sender of a blamed message or names its type, as a retry does. */
function wouldSend(
  { line, lastLine, outline }: OpenedBlock,
  senders: readonly string[],
  types: readonly string[],
): boolean {
  const code = outline.rest(line).filter((one) => one <= lastLine)
    .map((one) => outline.text(one)).join("\n");
  return code.match(FUNCTION_NAMES)?.some((name) => senders.includes(name)) ||
    types.some((type) => code.replaceAll("'", '"').includes(`"${type}"`));
}

/** Returns "" outside of functions, and in a closure such as `n.Handle("read", func(`. */
function functionNameAt(outline: Outline, line: number): string {
  const [start = 0] = outline.functionsAround(line);
  const heading = outline.text(start).replace(TYPE_PARAMETERS, "");
  return /\(["'`]/.test(heading)
    ? ""
    : heading.match(FUNCTION_NAMES)?.[0] ?? "";
}

/** Returns the names of the functions that the function around a line calls. */
function calleesAround(outline: Outline, line: number): string[] {
  const [start = 0] = outline.functionsAround(line);
  while (outline.parent(line) > start) line = outline.parent(line);
  const [first = line] = outline.statementsBefore(line);
  return outline.rest(first).flatMap((one) =>
    outline.text(one).match(FUNCTION_NAMES) ?? []
  );
}

/** Returns the words that may name a block's request: the strings and constants of its condition, or its function's name. */
function wordsOf({ line, opener, outline }: OpenedBlock): string {
  const text = outline.text(opener ?? line);
  const isFunction = opener && opener === outline.functionsAround(line)[0];
  return spaced(
    isFunction
      ? text
      : text.match(/["'`][\w-]+["'`]|(?<=::|case |== ?)[\w.]+/g)?.join() ?? "",
  );
}

/** Returns a pattern for the names of the other workloads, and of the requests that no client has sent. */
function foreignWords(
  options: TestOptions,
  { setUp = [], history }: TestResult,
): RegExp {
  const own = new Set([
    options.workload,
    ...setUp.map(({ line }) => JSON.parse(line).body.type),
    ...history.map(({ request }) => request?.type),
  ]);
  const others = WORKLOAD_NAMES
    .flatMap((
      name,
    ) => [name, ...Object.keys(createWorkload(name, options).replies ?? {})])
    .filter((name) => !own.has(name));
  return RegExp(`\\b(${others.map(spaced).join("|")})\\b`, "i");
}

/** Splits names such as "commitOffsets" and "commit_offsets" into words. */
function spaced(text: string): string {
  return text.replace(/(?<=[a-z])(?=[A-Z])|[_-]/g, " ");
}
