/** The ways in which a thread continues after it has stopped at a system call. */

/** The kernel performs the call. It must not block. */
export const REAL = undefined;
/** The kernel performs the call, and this function changes its result. */
export type After = (result: number) => number;
/**
 * A handler's decision on a system call. A number is its result, or its negated
 * error code.
 */
export type Outcome = number | typeof REAL | After | Wait;

/** Whether the thread stays stopped until its call can go on. */
export function isWait(outcome: Outcome): outcome is Wait {
  return typeof outcome === "object";
}

/** Whether the kernel performs the call, and a handler then changes its result. */
export function changesResult(outcome: Outcome): outcome is After {
  return typeof outcome === "function";
}

/** Whether a handler has computed the result, so that the kernel skips the call. */
export function isEmulatedResult(outcome: Outcome): outcome is number {
  return typeof outcome === "number";
}

/** The conditions on which a stopped thread continues. */
export interface Wait {
  /** The timeout, on the node's monotonic clock. */
  untilNs: number;
  /** Whether Gyre imposes the wait, and the program has not asked for it. */
  isImposed?: boolean;
  /** Whether the event that the thread waits for has happened. */
  isReady?(): boolean;
  /** Like `isReady`, but all other threads go first. */
  isReadyWhenIdle?(): boolean;
  /**
   * The mask of the signals that don't end the wait. By default, these are the
   * signals that the thread blocks.
   */
  blocked?: bigint | undefined;
  /** The mask of the signals that end the wait even if they are blocked. */
  wanted?: bigint;
  /** The futex that the thread waits on, its expected value, and its bit set. */
  futex?: { address: number; value: number; bits: number };
  /** Continues the call. */
  finish(reason: "ready" | "timeout" | "signal"): Outcome;
  /** Frees the descriptors that the wait holds. */
  release?(): void;
}
