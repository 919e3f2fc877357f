/**
 * Turns a node's errors into notes, timeline events and marked source lines.
 * The errors are crashes, uncaught errors that end only a thread or a task, and
 * errors that the node has logged.
 *
 * A repeat is a second run of a failed test, in which Gyre records stacks.
 */
import { formatSeconds } from "../../../testing/causes/phrases.ts";
import { findKnownFix } from "../../languages/runtimes.ts";
import type { ThreadError } from "../../runner/log_errors.ts";
import type { NodeErrors } from "../../runner/result.ts";
import {
  findCrash,
  findDeadThread,
  findLoggedError,
  findSilencingError,
  hasStack,
  shortened,
} from "../analysis/node_error.ts";
import type { Period, SourceMark } from "../story/story.ts";
import type { Note } from "../words/note.ts";
import { fileAndLine } from "../words/place_words.ts";
import { stackMarks, unblamed } from "./places.ts";
import type { StackedRun, StackRule } from "./rule.ts";

/** An error without its time. The times of a repeat don't apply to the original run. */
type UntimedError = Omit<ThreadError, "atMs">;

/** An error shows each call of the user's code, up to this many different ones. */
const MAX_ERROR_CALLS = 30;

/** An error has ended a thread or a task, but not its process. */
export const UNCAUGHT_ERROR: StackRule = {
  notes({ result }) {
    const { otherThreadErrors = [] } = result;
    const others = otherThreadErrors.flatMap((threadError) =>
      threadErrorNotes({ ...result, threadError })
    );
    // If a thread has died, the headline already says so.
    return findDeadThread(result)
      ? others
      : [...threadErrorNotes(result), ...others];
  },
  risks({ threadError: error }) {
    if (!error) return [];
    const fix = findKnownFix(error.text);
    const rows = fix ? [`Fix: ${fix}.`] : [];
    return [{ ...errorNote(error, error.atMs), label: "Hint", rows }];
  },
  periods(result) {
    // The timeline shows only one error, and a crash matters more.
    if (findCrash(result)) return [];
    return errorPeriods(result.threadError, "has an uncaught error");
  },
  places(run) {
    if (isElsewhere(run)) return [];
    return errorMarks(findUncaughtError(run), findCrash(run.result));
  },
  // The error's stack explains the failure if the verdict leads with the error, or if its node is the one that didn't reply.
  hasLines({ result }, { silent: silentNode }) {
    const { threadError: error } = result;
    const isCause = findDeadThread(result) !== undefined ||
      error?.node === silentNode;
    return hasStack(error) && isCause;
  },
};

/** A node has caught and logged an error instead of replying. */
export const LOGGED_ERROR: StackRule = {
  places({ result }) {
    const error = findLoggedError(result);
    if (!error?.stack || findCrash(result)) return [];
    return stackMarks(error.stack, {
      kind: "logged-error",
      label: `${error.node} logged an error from here`,
    }, MAX_ERROR_CALLS);
  },
  hasLines: ({ result }) => findSilencingError(result) !== undefined,
};

/**
 * An uncaught error is in another node than the one that the messages blame.
 * This separate rule lets the error's lines follow those of the blamed node.
 */
export const ERROR_ELSEWHERE: StackRule = {
  places: (run) =>
    isElsewhere(run) ? unblamed(errorMarks(findUncaughtError(run))) : [],
};

/**
 * Returns the run's uncaught error if its stack is known, or else the repeat's
 * uncaught error.
 */
function findUncaughtError(
  { result, lines }: StackedRun,
): UntimedError | undefined {
  if (findSilencingError(result)) return undefined; // that one's lines matter instead
  return hasStack(result.threadError) ? result.threadError : lines?.uncaught;
}

/** Whether the blame falls on another node than the one with the uncaught error. */
function isElsewhere(run: StackedRun): boolean {
  return run.blame !== undefined &&
    run.blame.node !== findUncaughtError(run)?.node;
}

/** Returns the timeline's event for an error, such as "n1 crashes at main.go:12". */
export function errorPeriods(
  error: ThreadError | undefined,
  verb: string,
): Period[] {
  if (error === undefined) return [];
  const { node, atMs: fromMs, stack: [place] = [] } = error;
  const where = place ? ` at ${fileAndLine(place)}` : "";
  const text = `${node} ${verb}${where}`;
  return [{ kind: "error", fromMs, node, text, isMoment: true }];
}

/** Marks the stack of a crash, if there is one. */
export function crashMarks(crash: UntimedError | undefined): SourceMark[] {
  if (!crash?.stack) return [];
  const label = `${crash.node} crashed here`;
  return stackMarks(crash.stack, { kind: "crash", label }, MAX_ERROR_CALLS);
}

/** Marks the stack of an uncaught error, unless it is the error of a crash. */
export function errorMarks(
  error: UntimedError | undefined,
  crash?: UntimedError,
): SourceMark[] {
  if (!error || error.text === crash?.text) return [];
  return stackMarks(error.stack ?? [], {
    kind: "thread-error",
    label: `${error.node} had an uncaught error here`,
    text: shortened(error.text),
  }, MAX_ERROR_CALLS);
}

/**
 * Describes a thread's uncaught error, unless the same error is reported as a
 * crash.
 *
 * @param options.hasClock Whether to include the error's time, which helps only if the
 * verdict shows other times.
 */
export function threadErrorNotes(
  { threadError: error, pipeEvents }: NodeErrors,
  { hasClock = true }: { hasClock?: boolean } = {},
): Note[] {
  if (!error) return [];
  const isCrash = pipeEvents.some(({ text }) => text === error.text);
  if (isCrash) return [];
  return [errorNote(error, hasClock ? error.atMs : undefined)];
}

/** States the error of a task that only the repeat has shown. */
export function repeatErrorNotes({ result, lines }: StackedRun): Note[] {
  if (!lines?.uncaught || result.threadError) return [];
  return [{ ...errorNote(lines.uncaught), kind: "repeat-error" }];
}

/**
 * States an uncaught error.
 *
 * @param atMs The time of the error, if the note should have it.
 */
export function errorNote({ node, text }: UntimedError, atMs?: number): Note {
  const when = atMs === undefined ? "" : ` ${describeTime(atMs)}`;
  const intro =
    `a thread or task of ${node} had an uncaught error or a panic${when}`;
  const whole = `${intro}: ${shortened(text)}`;
  return { label: "Seen", kind: "thread-error", text: whole, intro };
}

/** Times count from the first request, so those of the set-up are negative. */
function describeTime(atMs: number): string {
  return atMs < 0 ? "during the set-up" : `at ${formatSeconds(atMs)}`;
}
