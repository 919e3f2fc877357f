/** Replaces `setTimeout` and `setInterval` in the user's code, so that they follow the simulated time. */
import type { Node } from "../../lib/mod.ts";
import { MAX_DELAY_MS } from "../../lib/util/clock.ts";
import { isInRange } from "../../lib/util/check_range.ts";

/** The functions for timers that browsers and Deno have. */
export interface OwnTimers {
  setTimeout: SetTimer;
  setInterval: SetTimer;
  clearTimeout: (id?: unknown) => void;
  clearInterval: (id?: unknown) => void;
}

type SetTimer = (
  fn: (...args: unknown[]) => unknown,
  ms?: unknown,
  ...args: unknown[]
) => number;

/**
 * Returns timer functions that are built on `node.after` and `node.every`. They
 * use the node's clock, and stop when the node crashes.
 *
 * @param node The node. Without one, timers never fire.
 */
export function createTimers(
  node: Pick<Node, "after" | "every"> | undefined,
): OwnTimers {
  const cancels = new Map<unknown, () => void>();
  let lastId = 0;
  const createSetter =
    (name: "after" | "every"): SetTimer => (fn, ms, ...args) => {
      const id = ++lastId;
      const delayMs = Number(ms);
      // An invalid delay becomes the minimum, as in browsers. The minimum is 1
      // ms rather than 0, so that simulated time passes.
      const validMs = isInRange(delayMs, 1, MAX_DELAY_MS) ? delayMs : 1;
      const cancel = node?.[name](validMs, () => {
        if (name === "after") cancels.delete(id);
        return fn(...args);
      });
      if (cancel !== undefined) cancels.set(id, cancel);
      return id;
    };
  const clear = (id: unknown) => {
    cancels.get(id)?.();
    cancels.delete(id);
  };
  return {
    setTimeout: createSetter("after"),
    setInterval: createSetter("every"),
    clearTimeout: clear,
    clearInterval: clear,
  };
}
