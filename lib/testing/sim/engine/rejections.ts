/** Detects promise rejections that a simulated node does not handle. */
import { nextTurn } from "../../unit/macrotask.ts";
import { describe } from "../../../util/guard.ts";
import { isShutDown } from "../../../util/shut_down.ts";
import { hearUnhandled } from "../../../util/unhandled.ts";

/** The name of the check that an unhandled rejection fails. */
export const UNHANDLED = "unhandled";

/** The simulation that started last. */
let last: Promise<unknown> = Promise.resolve();

/**
 * Runs a simulation after all earlier ones have paused or ended. The runtime
 * reports unhandled rejections per process, so only one simulation may run.
 *
 * @param run Runs the simulation.
 */
export function runAlone<T>(run: () => Promise<T>): Promise<T> {
  const result = last.then(async () => {
    await nextTurn(); // earlier rejections are reported before this
    return await run();
  });
  last = result.catch(() => {});
  return result;
}

/** The unhandled rejections of a simulation. */
export class Rejections {
  /** The reasons, in order. */
  readonly reasons: unknown[] = [];

  /** Collects rejections while a function runs. */
  async during<T>(run: () => Promise<T>): Promise<T> {
    const stop = hearUnhandled((reason) => {
      if (!isShutDown(reason)) this.reasons.push(reason);
    }, { alone: true });
    try {
      return await run();
    } finally {
      stop();
    }
  }
}

/** Describes an unhandled rejection. */
export function rejectionText(reason: unknown): string {
  return `a promise was rejected that nobody handles: ${
    describe(reason)
  }; await it, or give it a .catch()`;
}
