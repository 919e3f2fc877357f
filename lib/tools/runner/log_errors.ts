/**
 * Finds the exceptions and panics in a node's log, however long their stacks
 * are.
 */
import { all } from "../languages/runtimes.ts";
import type { Stack } from "../languages/shared/observer.ts";
import { Latest } from "../../util/latest.ts";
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

/** An uncaught error that has ended a thread or a task, but not its process. */
export interface ThreadError extends LoggedError {
  node: string;
  atMs: number;
  /** Whether it has certainly ended a thread, and not just a task. */
  endsThread?: true;
}

/** A line, the stack below it, and the time of its last line. */
interface Entry {
  lines: NonEmpty<string>;
  atMs: number;
}

/** Follows the log of one process. */
export class LogErrors {
  /** The time of the process's latest message, in ms. */
  sentMs = -Infinity;
  readonly #entries = new Latest<Entry>(KEPT_ENTRIES);
  /** The entries from the first uncaught error of a thread on. */
  #threadEntries: Entry[] | undefined;

  /**
   * Adds a line. Returns whether it announces the first uncaught error of a
   * thread.
   */
  add(line: string, atMs = 0): boolean {
    const { last } = this.#entries;
    if (last && STACK_LINE.test(line)) {
      addStackLine(last, line, atMs);
      return false;
    }
    const entry: Entry = { lines: [line], atMs };
    this.#entries.add(entry);
    const isFirst = this.#threadEntries === undefined && IN_THREAD.test(line);
    if (isFirst) this.#threadEntries = [];
    if (this.#threadEntries && this.#threadEntries.length < THREAD_ENTRIES) {
      this.#threadEntries.push(entry);
    }
    return isFirst;
  }

  /** Returns the first uncaught error of a thread. */
  threadError(): LoggedError | undefined {
    return findErrors(linesOf(this.#threadEntries ?? []))[0];
  }

  /** Whether the first uncaught error has certainly ended a thread. */
  get hasEndedThread(): boolean {
    const heading = this.#threadEntries?.[0]?.lines[0];
    return heading !== undefined && ENDS_THREAD.test(heading);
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

  /** Returns the first error among the kept entries, or else the last warning. */
  warning(): LoggedError | undefined {
    const entries = this.#entries.items;
    const [error] = findErrors(linesOf(entries));
    if (error) return error;
    const warning = entries.map(({ lines }) => lines[0])
      .findLast((line) => WARNING.test(line) || NAMES_ERROR.test(line));
    return warning === undefined ? undefined : { text: warning.trim() };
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
