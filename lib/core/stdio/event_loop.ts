import type { Clock } from "../../util/clock.ts";

/**
 * The scheduling functions for reading input and writing output. The simulator
 * provides its own implementation.
 */
export interface EventLoop extends Clock {
  /**
   * Calls `fn` after all pending microtasks, in the current turn of the loop if
   * the runtime allows. By then, the node has handled the input read so far.
   */
  afterMicrotasks(fn: () => void): void;
  /**
   * Calls a function in the next turn of the loop, after pending reads and
   * writes.
   */
  onNextTurn(fn: () => void): void;
}

/** Resolves in the next turn of the event loop. */
export function nextTurn(loop: EventLoop): Promise<void> {
  return new Promise((resolve) => loop.onNextTurn(resolve));
}

/** Resolves after a delay in ms. */
export function sleep(loop: EventLoop, ms: number): Promise<void> {
  return new Promise((resolve) => void loop.setTimer(resolve, ms));
}

/**
 * Waits for `work`, but for at most `ms`. A timeout is not an error: the
 * promise resolves, and `work` keeps running.
 */
export async function waitAtMost(
  loop: EventLoop,
  work: Promise<void>,
  ms: number,
): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const cancel = loop.setTimer(resolve, ms);
  await Promise.race([work, promise]);
  cancel();
}
