/** Detects promise rejections that a simulated node does not handle. */
import { nextEventLoopTurn } from "../../unit/macrotask.ts";
import { errorLocation } from "../../../util/error_location.ts";
import { describeError, stackOf } from "../../../util/describe_error.ts";
import { isShutdownError } from "../../../util/shut_down.ts";
import { onUnhandledRejection } from "../../../util/unhandled.ts";
import type { LogEntry } from "../options.ts";

/**
 * The name of the check that an unhandled rejection fails.
 *
 * Promise: Every rejected promise is handled.
 * Source: docs/nodes/testing.md#checks
 */
export const UNHANDLED_CHECK = "unhandled";

/** Resolves once all queued simulations have paused or ended. */
let latestRun: Promise<unknown> = Promise.resolve();

/**
 * Runs a simulation after all earlier ones have paused or ended. The runtime
 * reports unhandled rejections per process, so only one simulation may run at a
 * time.
 */
export function runExclusively<T>(run: () => Promise<T>): Promise<T> {
  const result = latestRun.then(async () => {
    await nextEventLoopTurn(); // lets the runtime report the rejections of earlier code first
    return await run();
  });
  latestRun = result.catch(() => {});
  return result;
}

/** The unhandled rejections of a simulation. */
export class Rejections {
  /** The rejection reasons, in the order in which the runtime reported them. */
  readonly reasons: unknown[] = [];

  /**
   * Collects unhandled rejections while `run` executes, ignoring shutdown
   * errors. Other rejection listeners are suspended during that time.
   */
  async collectDuring<T>(run: () => Promise<T>): Promise<T> {
    const stop = onUnhandledRejection((reason) => {
      if (!isShutdownError(reason)) this.reasons.push(reason);
    }, { suspendOtherListeners: true });
    try {
      return await run();
    } finally {
      stop();
    }
  }
}

/** Describes an unhandled rejection. */
export function rejectionText(reason: unknown): string {
  const error = describeError(reason);
  return `a promise was rejected that nobody handles: ${error}; await it, or give it a .catch()`;
}

/** A line of a node's log, without its time and node. */
type LogLine = Omit<LogEntry, "atMs" | "node">;

/**
 * Returns the log lines about an unhandled rejection: the error, and its stack
 * if it has one.
 */
export function rejectionLogEntries(reason: unknown): LogLine[] {
  const text = `a promise that nobody handles failed: ${describeError(reason)}`;
  const errorLine: LogLine = { level: "error", kind: "rejection", text };
  const location = errorLocation(reason);
  if (location) errorLine.place = location;
  const stack = stackOf(reason);
  if (stack === undefined) return [errorLine];
  return [errorLine, { level: "debug", text: stack }];
}
