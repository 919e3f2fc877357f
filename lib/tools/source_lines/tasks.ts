/**
 * Finds the tasks in the text of a program. A task is code that runs in a
 * thread, a goroutine or a timer, and so doesn't wait for a message.
 */
import {
  type CodeLine,
  contains,
  type Part,
  type ProgramText,
} from "./program_text.ts";
import type { RunCounts } from "./run_counts.ts";

/** Matches a line that starts a timer. */
const STARTS_TIMER =
  /\b(Timer|call_later|setInterval|setTimeout|AfterFunc|every)\(/;
/** Matches a line that starts a thread or a coroutine. */
const STARTS_THREAD = /^go |\b(Thread|create_task|ensure_future|spawn)\(/;
const STARTS_TASK = new RegExp(
  `${STARTS_TIMER.source}|${STARTS_THREAD.source}`,
);
/** Matches a number other than 0, which may be a task's period. */
const NUMBER = /\b[1-9]/;
/** Matches a line that waits for some time, or creates a timer to wait for. */
const SLEEPS = /\b(sleep|tick|NewTicker|NewTimer)\(/i;
/** Matches the first line of a loop without a condition. */
const ENDLESS_LOOP = /^(while \(?(true|1)\b|for \(;;\)|(for|loop) \{)/i;
/** Matches a line that opens a closure, such as `go func() {` or `spawn(async move {`. */
const OPENS_CLOSURE = /(\bfunc(tion)?\b|=>|\||\basync\b).*[{(]$/;

/** Code that runs in the background. */
export interface Task {
  /** The function or the closure that runs. */
  code: Part;
  /** The line that starts the task, if that is outside of its code. */
  start?: Part;
  /** Whether that line says when the task runs. */
  isTimedAtStart?: boolean;
}

/** Returns the code that the program starts as tasks, and then the other functions that sleep, or that loop from the set-up on. */
export function findTasks(text: ProgramText, counts: RunCounts): Task[] {
  const started = text.linesMatching(STARTS_TASK)
    .flatMap((line) => findStarted(line, text));
  const loopsFromStart = text.linesMatching(ENDLESS_LOOP).filter((line) => {
    const loop = text.statementAt(line);
    return loop !== undefined && counts.hasStartedInSetUp(loop);
  });
  const sleeping = [...text.linesMatching(SLEEPS), ...loopsFromStart]
    .filter((line) => !started.some(({ code }) => contains(code, line)))
    .flatMap((line) => text.functionAt(line) ?? [])
    // Such a function has only created the timer of a task.
    .filter((code) => counts.phaseOf(code) !== "set-up")
    .map((code) => ({ code }));
  return [...started, ...sleeping];
}

/** Returns the closure that a line opens, or else the functions that it names. */
function findStarted(line: CodeLine, text: ProgramText): Task[] {
  const start = text.statementAt(line);
  if (start === undefined) return [];
  if (OPENS_CLOSURE.test(line.text)) {
    return [{ code: { ...start, isPartial: false } }];
  }
  const isTimedAtStart = STARTS_TIMER.test(line.text) || NUMBER.test(line.text);
  return text.calleesOf(start).map((code) => ({ code, start, isTimedAtStart }));
}
