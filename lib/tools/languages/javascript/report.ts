/**
 * Translates the report of the JavaScript observer. The observer runs inside a
 * node, and records stacks and coverage as positions in the running code. This
 * module maps those positions to the lines of the user's source.
 */
import { memoized } from "../../../util/memoized.ts";
import { JAVASCRIPT_NEWLINE } from "../shared/line_breaks.ts";
import type { Place } from "../shared/place.ts";
import { textOf } from "../shared/folders.ts";
import { asHandler, type Report, type Stack } from "../shared/observer.ts";
import { countsOf, type Coverage } from "./counts.ts";
import { findDroppingCall } from "./dropped_promise.ts";
import { mapOrigins, type Origin, type Script } from "./source_map.ts";

const FUNCTION_KEYWORD = /\bfunction\b/;
/** Matches an arrow whose body starts on the next line, as in "(key) => {". */
const OPEN_ARROW = /=>( [{(])?( *\/\/.*)?$/;
/** Matches the start of a statement that could be mistaken for a method, such as "if (x) {". */
const STATEMENT = /(if|else|for|while|switch|catch|return|await)\b/;
/** Matches "async read(key): Value {", or only "read(" if the parameters follow on further lines. */
const METHOD = /(\w+ )*[*#]?\w+(<.*>)? ?\((.*\)(: .*)? ?\{)?$/;
/** Matches the first line of a function, an arrow function or a method. */
export const FUNCTION_START = new RegExp([
  FUNCTION_KEYWORD.source,
  OPEN_ARROW.source,
  `^(?!${STATEMENT.source})${METHOD.source}`,
].join("|"));
/**
 * Matches code that starts a thread or a process, such as "new Worker(" or the
 * compiled "(0, child_process.fork)(". Their coverage is missing
 * from the report.
 */
const STARTS_WORKER = /\bnew [\w.]*Worker\(|\bfork\)?\(/;
/** Matches code that reads V8's counters, which resets them. */
const TAKES_COVERAGE = /\btake(Precise)?Coverage\b/;
/** Matches a line that waits for input, or for a limited time. */
const IDLE_LINE = /\bfor await\b|stdin|sleep|delay|setTimeout|\bwait\(\d/i;
const AWAIT = /\bawait\b/;
/** Matches the start of a loop that may run forever: `while`, `do` or `for (;;)`. */
const UNBOUNDED_LOOP = /^\s*(while\b|do\b|for ?\(;;)/;

/** A stack frame in the running code. Lines and columns count from 1. */
interface Frame {
  file: string;
  line: number;
  column: number;
  /** Whether the frame is a caller that only awaits the result. */
  isAsync: boolean;
}

/** A {@linkcode Frame} as the report stores it. */
type RawFrame = [file: string, line: number, column: number, isAsync: boolean];

/** The contents of the file that `embedded/observer/main.cjs` writes. Numbers are indices of stacks. */
export interface RawReport extends Pick<Report, "runtime" | "writes"> {
  stacks: RawFrame[][];
  scripts: (Script & { scriptId: string })[];
  /** Whether the runtime has applied source maps to the stacks, as Deno does. */
  isMapped: boolean;
  /** It is missing unless the process has ended with this report. */
  coverage?: Coverage;
  /** The calls at the exit. */
  exit?: number;
  /** Set if nothing has handled a rejected promise. */
  rejection?: {
    /** The calls that created the promise. */
    created?: number;
    /** The `await` that has passed the rejection on to it. */
    awaited?: number;
  };
  /** The handlers that had not finished. */
  waiting?: number[];
  /** All calls that were still waiting. */
  parked?: number[];
  handlers?: [type: string, stack: number][];
  /** The code that was computing at the end. */
  running?: number;
}

/** A source line, followed by those above it, the nearest first. Line comments are removed. */
type LinesUpwards = readonly string[];

type SourceReader = (place: Place) => LinesUpwards;

/** A script with the origins of its code. */
type MappedScript = Script & { origins: Origin[][] };

/** Translates the positions in a raw report into lines of the user's source. */
export function translate(raw: RawReport): Report {
  const scripts = raw.scripts
    .map((script) => ({ ...script, origins: mapOrigins(script) }))
    .filter(hasUserCode);
  const files = [
    ...new Set(
      scripts.flatMap(({ origins }) => origins.flat())
        .flatMap(([, file]) => file ?? []),
    ),
  ];
  const stacks = translateStacks(raw, scripts, files);
  const stackAt = (index: number = -1) => stacks[index] ?? [];
  const readLines = memoized(readWithoutComments);
  const linesUpTo: SourceReader = ({ file = "", line }) =>
    readLines(file).slice(0, line).reverse();
  const linesFrom = ({ file = "", line = 1 }: Place) =>
    readLines(file).slice(line - 1);
  const waitsAmong = (indices: number[] = []) =>
    indices.map(stackAt).filter((stack) => isAtAwait(stack, linesUpTo));
  const { handlers = [], coverage, rejection } = raw;
  const missesRuns = scripts.some(({ code }) =>
    STARTS_WORKER.test(code) || TAKES_COVERAGE.test(code)
  );
  const exit = stackAt(raw.exit);
  const call = findDroppingCall(stackAt(rejection?.created), linesFrom) ??
    stackAt(rejection?.awaited)[0];
  return {
    runtime: raw.runtime,
    writes: raw.writes,
    stacks,
    files,
    counts: coverage && !missesRuns ? countsOf(scripts, coverage) : undefined,
    exit: exit.length > 0 ? exit : undefined,
    // A listener for rejections may have called `exit`.
    unhandled: rejection && exit.length === 0 ? { call } : undefined,
    waiting: keepBlocked(waitsAmong(raw.waiting), linesUpTo),
    parked: waitsAmong(raw.parked),
    handlers: handlers.map(([type, at]) => [type, asHandler(stackAt(at))]),
    running: raw.running === undefined ? undefined : stacks[raw.running],
  };
}

function hasUserCode({ origins }: MappedScript): boolean {
  return origins.flat().some((origin) => toPlace(origin) !== undefined);
}

/** Returns the source line of an origin, or `undefined` for generated code. */
function toPlace([_column, file, line]: Origin): Place | undefined {
  return file ? { file, line } : undefined;
}

/** Whether the innermost line of a stack has an `await`. */
function isAtAwait([innermost]: Stack, linesUpTo: SourceReader): boolean {
  if (innermost === undefined) return false;
  const [text = ""] = linesUpTo(innermost);
  return AWAIT.test(text);
}

/**
 * Returns the places in the user's `files` for each stack of a report. A stack
 * is empty if the user's code in it only awaits.
 */
function translateStacks(
  raw: RawReport,
  scripts: MappedScript[],
  files: readonly string[],
): Stack[] {
  const placeOf = (frame: Frame): Place | undefined => {
    if (!raw.isMapped) return mapToSource(frame, scripts);
    const { file, line } = frame;
    return files.includes(file) ? { file, line } : undefined;
  };
  return raw.stacks.map((rawFrames) => {
    const frames = rawFrames.map(toFrame);
    // A library may send while the user's code only awaits the library's main loop.
    const isUserActive = frames.some((frame) =>
      !frame.isAsync && placeOf(frame)
    );
    return isUserActive ? frames.flatMap((frame) => placeOf(frame) ?? []) : [];
  });
}

function toFrame([file, line, column, isAsync]: RawFrame): Frame {
  return { file, line, column, isAsync };
}

/** Maps a position in the running code to the user's line. */
function mapToSource(
  frame: Frame,
  scripts: readonly MappedScript[],
): Place | undefined {
  const [script, ...others] = scripts.filter(({ file }) => file === frame.file);
  if (script === undefined) return undefined;
  // If a file was loaded with different code, a position may belong to either version.
  if (others.some(({ code }) => code !== script.code)) return undefined;
  // A frame's line and column count from 1, but `origins` counts both from 0.
  const origins = script.origins[frame.line - 1] ?? [];
  const origin = origins.findLast(([column]) => column < frame.column);
  return origin && toPlace(origin);
}

/**
 * Keeps the waits that suggest a hang. It drops the waits that a healthy node
 * has too, and those that only await another of the stacks.
 */
function keepBlocked(
  waits: readonly Stack[],
  linesUpTo: SourceReader,
): Stack[] {
  const callers = waits.flatMap((stack) => stack.slice(1));
  const isCaller = ([innermost]: Stack) =>
    callers.some(({ file, line }) =>
      file === innermost?.file && line === innermost?.line
    );
  const isHealthy = (stack: Stack) => stack.map(linesUpTo).some(isIdle);
  return waits.filter((stack) => !isHealthy(stack) && !isCaller(stack));
}

/** Whether a line awaits input or a timer, or awaits anything in an unbounded loop. */
function isIdle(lines: LinesUpwards): boolean {
  const [first = ""] = lines;
  if (!AWAIT.test(first)) return false;
  return IDLE_LINE.test(first) || isInUnboundedLoop(lines);
}

/** Whether a line is in an unbounded loop of its function. */
function isInUnboundedLoop(lines: LinesUpwards): boolean {
  // Visit the lines that open the blocks around the first one, up to its function.
  let depth = Infinity;
  for (const text of lines) {
    const indentation = text.search(/\S/);
    if (indentation < 0 || indentation >= depth) continue;
    if (UNBOUNDED_LOOP.test(text)) return true;
    const isFirst = depth === Infinity;
    if (!isFirst && FUNCTION_START.test(text.trim())) break;
    depth = indentation;
  }
  return false;
}

function readWithoutComments(file: string): string[] {
  return textOf(file).replace(/\/\/.*/g, "").split(JAVASCRIPT_NEWLINE);
}
