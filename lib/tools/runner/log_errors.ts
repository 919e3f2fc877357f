/**
 * Finds the exceptions and panics in a node's log, however long their stacks
 * are.
 */
import { all } from "../languages/runtimes.ts";
import type { Stack } from "../languages/shared/observer.ts";
import { Latest } from "../util/latest.ts";
import type { NonEmpty } from "../../util/non_empty.ts";

/**
 * The number of entries that are kept. An entry is a line and the stack below
 * it.
 */
const KEPT_ENTRIES = 100;
/** A longer stack keeps at least this many lines at each end. */
const KEPT_STACK_LINES = 200;
/**
 * A thread's error must be among this many entries after the line that
 * announces it. Other threads log meanwhile.
 */
const THREAD_ENTRIES = 50;
/** The number of uncaught errors that are kept for each process. */
const KEPT_THREAD_ERRORS = 20;
/**
 * An error without a stack explains a crash only if it is among this many last
 * entries.
 */
const LAST_ENTRIES = 4;
/**
 * A process has survived an error if it sends a message this much later, in ms.
 */
const SURVIVED_MS = 100;
/**
 * Matches a line such as `TypeError [ERR_X]: …` or `java.io.IOException: …`.
 */
const ERROR_WITHOUT_STACK = /^[\w.$]*([Ee]rror|Exception)( \[\w+\])?: /;
/** A line that may explain a missing reply. */
const WARNING = /\b(warn|warning|error|no reply)\b/i;
/**
 * Matches a line such as "Usage: node <id>". Up to two words may come first, such
 * as a date and a time.
 */
export const USAGE = /^\W*(\S+ ){0,2}usage\b/i;
/** A line that mentions an error class, such as `TypeError`. */
const NAMES_ERROR = /(Error|Exception|Uncaught)\b/;

const FORMATS = all("errors");
/** Matches a line that continues a stack, in any language. */
const STACK_LINE = anyOf([/^\s/, ...FORMATS.map(({ stackLine }) => stackLine)]);
/** Matches the heading of an uncaught error that certainly ends its thread. */
const ENDS_THREAD = anyOf(FORMATS.map(({ endsThread }) => endsThread));
/** Matches the heading of an uncaught error in a thread or a task. */
const IN_THREAD = anyOf(FORMATS.map(({ inThread }) => inThread));

/** An exception or a panic in a log. */
export interface LoggedError {
  text: string;
  /** The user's calls in the thread that had it. */
  stack?: Stack;
}

/** An error in the log of a node. */
export interface TimedError extends LoggedError {
  node: string;
  atMs: number;
  /** Whether the node answered its clients until this error, and then left one without a reply. */
  silences?: true;
  /** Whether the node talked to its peers until this error, but not after its last addition. */
  withholds?: true;
}

/** An uncaught error that has ended a thread or a task, but not its process. */
export interface ThreadError extends TimedError {
  /** Whether it has certainly ended a thread, and not just a task. */
  endsThread?: true;
}

/** A line, and the stack below it. */
interface Entry {
  lines: NonEmpty<string>;
  /** The time of the first line. */
  startMs: number;
  /** The time of the last line. */
  atMs: number;
}

/** Follows the log of one process. */
export class LogErrors {
  /** The time of the process's latest message, in ms. */
  sentMs = -Infinity;
  readonly #entries = new Latest<Entry>(KEPT_ENTRIES);
  /** For each of the first uncaught errors of threads, the entries from its heading on. */
  readonly #threadEntries: NonEmpty<Entry>[] = [];

  /** @param isUnderTest Is false while Gyre ends the process, which may make its threads fail. */
  add(line: string, atMs = 0, isUnderTest = true): void {
    const { last } = this.#entries;
    if (last && STACK_LINE.test(line)) return addStackLine(last, line, atMs);
    const entry: Entry = { lines: [line], startMs: atMs, atMs };
    this.#entries.add(entry);
    for (const entries of this.#threadEntries) {
      if (entries.length < THREAD_ENTRIES) entries.push(entry);
    }
    const hasRoom = this.#threadEntries.length < KEPT_THREAD_ERRORS;
    if (isUnderTest && hasRoom && IN_THREAD.test(line)) {
      this.#threadEntries.push([entry]);
    }
  }

  /** Returns the first uncaught errors of threads. */
  threadErrors(): Omit<ThreadError, "node">[] {
    return this.#threadEntries.flatMap((entries) => {
      const [error] = findErrors(linesOf(entries));
      if (error === undefined) return [];
      const [{ lines: [heading], startMs: atMs }] = entries;
      const timed = { text: error.text, stack: error.stack ?? [], atMs };
      return ENDS_THREAD.test(heading) ? { ...timed, endsThread: true } : timed;
    });
  }

  /**
   * Returns the likely reason for the process's end: its usage text, its last
   * error, or else its last line. Lines that the process has survived don't
   * count.
   */
  crashReason(): LoggedError | undefined {
    const entries = this.#entriesNotSurvived();
    const lines = linesOf(entries);
    // A process that has sent a message has accepted its arguments.
    const hasSent = this.sentMs > -Infinity;
    const usage = hasSent ? undefined : lines.find((line) => USAGE.test(line));
    if (usage) return { text: usage };

    const error = findErrors(lines).at(-1);
    // An error without a stack wins only if it comes after the last full error.
    // Skip the line after that error, which may be its message.
    const afterError = error ? error.at + 2 : 0;
    const withoutStack = findErrorWithoutStack(entries, afterError);
    if (withoutStack) return { text: withoutStack };
    if (error) return error;

    const lastLine = lines.findLast((line) => line.trim() !== "");
    return lastLine === undefined ? undefined : { text: lastLine.trim() };
  }

  /** Returns the entries after which the process has not gone on sending. */
  #entriesNotSurvived(): Entry[] {
    const entries = this.#entries.items;
    return entries.filter((entry, i) => {
      // An error's heading stays with its message, whose stack may take long to
      // print.
      const next = entries[i + 1];
      const hasMessage = next !== undefined && IN_THREAD.test(entry.lines[0]);
      const endMs = hasMessage ? next.atMs : entry.atMs;
      return endMs + SURVIVED_MS > this.sentMs;
    });
  }

  /** Returns the errors among the kept entries, caught or not. Without any, it returns the last warning. */
  warnings(): Omit<TimedError, "node">[] {
    const entries = this.#entries.items;
    const times = entries.flatMap(({ lines, startMs }) =>
      lines.map(() => startMs)
    );
    const errors = findErrors(linesOf(entries))
      .map(({ at, ...error }) => ({ ...error, atMs: times[at] ?? 0 }));
    if (errors.length > 0) return errors;
    const warning = entries.findLast(({ lines: [line] }) =>
      WARNING.test(line) || NAMES_ERROR.test(line)
    );
    return warning
      ? [{ text: warning.lines[0].trim(), atMs: warning.startMs }]
      : [];
  }
}

function addStackLine(entry: Entry, line: string, atMs: number): void {
  entry.atMs = atMs;
  entry.lines.push(line);
  // Drop the middle third of a long stack.
  if (entry.lines.length > 3 * KEPT_STACK_LINES) {
    entry.lines.splice(KEPT_STACK_LINES, KEPT_STACK_LINES);
  }
}

/**
 * Returns the errors of all languages in order. An error's text ends with its
 * first place in the user's code, or else with its first place of any kind. `at`
 * is the index of an error's line.
 */
function findErrors(
  lines: readonly string[],
): (LoggedError & { at: number })[] {
  return FORMATS.flatMap(({ find }) => find(lines))
    .sort((a, b) => a.at - b.at)
    .map(({ at, text, places, depth }) => {
      const place = places.find(({ isOwn }) => isOwn) ?? places[0];
      const stack = places.slice(0, depth).filter(({ isOwn }) => isOwn)
        .map(({ file, line, name }) => ({ file, line, name }));
      const where = place?.text ? ` (${place.text})` : "";
      return { at, text: text + where, stack };
    });
}

/** Returns the last error without a stack among the last entries, from the line `from` on. */
function findErrorWithoutStack(
  entries: readonly Entry[],
  from: number,
): string | undefined {
  const firstRecentLine = linesOf(entries.slice(0, -LAST_ENTRIES)).length;
  return linesOf(entries).slice(Math.max(firstRecentLine, from))
    .findLast((line) => ERROR_WITHOUT_STACK.test(line));
}

function linesOf(entries: readonly Entry[]): string[] {
  return entries.flatMap(({ lines }) => lines);
}

/** Joins patterns as alternatives. Their flags are dropped. */
function anyOf(patterns: readonly (RegExp | undefined)[]): RegExp {
  const sources = patterns.flatMap((pattern) => pattern?.source ?? []);
  return RegExp(sources.join("|"));
}
