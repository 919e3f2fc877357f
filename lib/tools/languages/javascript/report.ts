/** Translates the observer's report from positions in the running code to the user's lines. */
import type { Place } from "../shared/place.ts";
import { textOf } from "../shared/folders.ts";
import { asHandler, type Report, type Stack } from "../shared/observer.ts";
import { type CountedScript, countsOf } from "./counts.ts";
import { originsOf, type Script } from "./source_map.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";

export const FUNCTION_START =
  /\bfunction\b|=>( [{(])?( *\/\/.*)?$|^(?!(if|else|for|while|switch|catch|return|await)\b)(\w+ )*[*#]?\w+(<.*>)? ?\((.*\)(: .*)? ?\{)?$/;
/** Matches code that starts a thread or a process. Those have their own counters. */
const STARTS_WORKER = /\bnew [\w.]*Worker\(|\bfork\)?\(/;
/** Matches a line that waits for input, or for a limited time. */
const IDLE_LINE = /\bfor await\b|stdin|sleep|delay|setTimeout|\bwait\(\d/i;
const AWAIT = /\bawait\b/;
const OPEN_LOOP = /^\s*(while\b|do\b|for ?\(;;)/;

/** Lines and columns count from 1. An asynchronous caller awaits the result. */
type Call = [file: string, line: number, column: number, isAsync: boolean];

/** The contents of the file that `embedded/observer/main.cjs` writes. Numbers are indices of stacks. */
export interface RawReport extends Pick<Report, "runtime" | "writes"> {
  stacks: Call[][];
  scripts: (Script & Pick<CountedScript, "functions">)[];
  /** Whether the runtime has applied source maps to the stacks, as Deno does. */
  isMapped: boolean;
  /** Whether the process has ended with this report. */
  isFinal?: boolean;
  waiting?: number[];
  parked?: number[];
  handlers?: [type: string, stack: number][];
  running?: number;
}

export function translate(raw: RawReport): Report {
  const scripts = raw.scripts.map((one) => ({
    ...one,
    origins: originsOf(one),
  }))
    .filter(({ origins }) => origins.flat().some(([, file]) => file));
  const counts = countsOf(scripts);
  const placesOf = ([path, row, column]: Call): Place[] => {
    if (raw.isMapped) {
      return counts.some(({ file }) => file === path)
        ? [{ file: path, line: row }]
        : [];
    }
    const [script, ...others] = scripts.filter(({ file }) => file === path);
    if (others.some(({ code }) => code !== script!.code)) return [];
    const [, file, line] =
      script?.origins[row - 1]?.findLast(([from]) => from < column) ?? [];
    return file ? [{ file, line }] : [];
  };
  // A library may send while the user's code only awaits the library's main loop.
  const stacks = raw.stacks.map((calls) =>
    calls.some((call) => !call[3] && placesOf(call).length > 0)
      ? calls.flatMap(placesOf)
      : []
  );
  const linesUpTo = sourceReader();
  const waitsAmong = (indices: number[] = []) =>
    indices.map((index) => stacks[index]!).filter(([first]) =>
      first && AWAIT.test(linesUpTo(first)[0]!)
    );
  const isComplete = raw.isFinal &&
    !scripts.some(({ code }) => STARTS_WORKER.test(code));
  return {
    runtime: raw.runtime,
    writes: raw.writes,
    stacks,
    files: counts.map(({ file }) => file),
    counts: isComplete ? counts : undefined,
    waiting: blocked(waitsAmong(raw.waiting), linesUpTo),
    parked: waitsAmong(raw.parked),
    handlers: (raw.handlers ?? []).map((
      [type, index],
    ) => [type, asHandler(stacks[index]!)]),
    running: stacks[raw.running ?? -1],
  };
}

/** Returns the innermost `await` of each stack. It leaves out the waits that a healthy node has, too. */
function blocked(waits: readonly Stack[], linesUpTo: SourceReader): Stack[] {
  const callers = waits.flatMap((stack) => stack.slice(1));
  return waits.filter((stack) =>
    !stack.map(linesUpTo).some(isIdle) &&
    !callers.some(({ file, line }) =>
      file === stack[0]!.file && line === stack[0]!.line
    )
  );
}

/** Whether the first line sleeps, or awaits something in a loop that may be meant to last. */
function isIdle(lines: readonly string[]): boolean {
  if (!AWAIT.test(lines[0]!)) return false;
  if (IDLE_LINE.test(lines[0]!)) return true;
  let depth = Infinity;
  for (const text of lines) {
    const indentation = text.search(/\S/);
    if (indentation < 0 || indentation >= depth) continue;
    if (OPEN_LOOP.test(text)) return true;
    if (depth < Infinity && FUNCTION_START.test(text.trim())) break;
    depth = indentation;
  }
  return false;
}

/** Returns a line and those above it, the nearest first, without comments. */
type SourceReader = (place: Place) => string[];

/** Reads each file only once, however many calls wait in it. */
function sourceReader(): SourceReader {
  const files = new Map<string, string[]>();
  return ({ file, line }) => {
    const read = () => textOf(file!).replace(/\/\/.*/g, "").split("\n");
    return getOrInsert(files, file!, read).slice(0, line).reverse();
  };
}
