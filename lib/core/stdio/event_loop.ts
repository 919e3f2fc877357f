import type { Clock } from "../../util/clock.ts";
import { deferred } from "../../util/deferred.ts";

/** The event loop functions that an inbox and an outbox need. A simulation has its own. */
export interface EventLoop extends Clock {
  /**
   * Calls a function in this turn of the loop, after all promise callbacks. The
   * input that was read has been handled by then.
   */
  settled(fn: () => void): void;
  /**
   * Calls a function in the next turn of the loop, after pending reads and
   * writes.
   */
  soon(fn: () => void): void;
}

/** Resolves in the next turn of the event loop. */
export function nextTurn(loop: EventLoop): Promise<void> {
  return new Promise((resolve) => loop.soon(resolve));
}

/** Resolves after a delay in ms. */
export function sleep(loop: EventLoop, ms: number): Promise<void> {
  return new Promise((resolve) => void loop.setTimer(resolve, ms));
}

/** Waits for a promise, up to a time limit in ms. */
export async function withTimeout(
  loop: EventLoop,
  work: Promise<void>,
  ms: number,
): Promise<void> {
  const { promise, resolve } = deferred<void>();
  const cancel = loop.setTimer(resolve, ms);
  await Promise.race([work, promise]);
  cancel();
}
