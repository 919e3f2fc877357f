/**
 * Describes the blind spots that several languages share. A blind spot is a
 * kind of bug that a search over many seeds can't find.
 */
import type { BlindSpot, Coverage } from "../runtime.ts";

/**
 * The explanation for each way in which switching threads at locks can fall
 * short.
 */
const LOCK_STEPS = {
  "none-found": "Gyre has found no lock in your code",
  "no-breakpoints":
    "this machine has no debug registers: search on another one",
  "not-reached": "no thread has stopped at one: try more seeds",
};

/**
 * Returns the blind spots of a language whose locks the tracer finds. The locks
 * count as checked only if a thread has stopped at one.
 */
export function atLocks({ machine, hasThreads, locks }: Coverage): BlindSpot[] {
  if (machine !== "traced" || !hasThreads || locks === "stopped") return [];
  return [{ bugs: "thread switches at locks", step: LOCK_STEPS[locks] }];
}

/**
 * Returns the blind spots of a language whose threads switch only at system calls.
 *
 * @param example A statement that needs a lock.
 */
export function betweenThreads(
  { hasThreads, machine }: Coverage,
  example: string,
): BlindSpot[] {
  if (!hasThreads) return [];
  const reason = machine === "real"
    ? ""
    : "Gyre switches them only at system calls: ";
  return [{
    kind: "thread-races",
    bugs: "races between threads",
    step:
      `${reason}look for ${example} without a lock, and for a lock that is released between a check and an update`,
  }];
}
