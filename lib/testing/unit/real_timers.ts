/** Detects real timers that a node under test sets: virtual time doesn't fire them. */

interface Context {
  run<T>(store: RealTimers, fn: () => T): T;
  getStore(): RealTimers | undefined;
}

/**
 * Carries the node whose code runs through promises. `undefined` in runtimes
 * without `AsyncLocalStorage`, such as browsers: real timers go unnoticed there.
 */
const context: Context | undefined = (() => {
  const { process } = globalThis as {
    process?: { getBuiltinModule?: (id: string) => unknown };
  };
  const hooks = process?.getBuiltinModule?.("node:async_hooks") as
    | { AsyncLocalStorage: new () => Context }
    | undefined;
  return hooks && new hooks.AsyncLocalStorage();
})();

let isWatching = false;

/** Notes each `setTimeout` that a node's code calls, until it fires or is cleared. */
function watch(): void {
  if (isWatching || context === undefined) return;
  isWatching = true;
  const { setTimeout, clearTimeout } = globalThis;
  const owners = new Map<unknown, RealTimers>();
  const forget = (timer: unknown) => {
    owners.get(timer)?.pending.delete(timer);
    owners.delete(timer);
  };
  const watched = (
    fn: (...args: unknown[]) => void,
    ms?: number,
    ...args: unknown[]
  ) => {
    const owner = context.getStore();
    if (owner === undefined) return setTimeout(fn, ms, ...args);
    const timer = setTimeout(() => {
      forget(timer);
      fn(...args);
    }, ms);
    owners.set(timer, owner);
    owner.pending.set(timer, ms ?? 0);
    return timer;
  };
  // Node.js has properties on setTimeout, such as its form that returns a promise.
  Object.defineProperties(
    watched,
    Object.getOwnPropertyDescriptors(setTimeout),
  );
  globalThis.setTimeout = watched as typeof setTimeout;
  globalThis.clearTimeout = (timer) => {
    forget(timer);
    clearTimeout(timer);
  };
}

/** The real timers that one node's code has set. */
export class RealTimers {
  /** Those that have not fired yet, with their delays in ms. */
  readonly pending: Map<unknown, number> = new Map();

  /** Starts to watch `setTimeout`. */
  constructor() {
    watch();
  }

  /** Runs the node's code. Timers that it sets, now or after an `await`, are noted. */
  run<T>(fn: () => T): T {
    return context ? context.run(this, fn) : fn();
  }

  /**
   * Fails while the node waits for a real timer.
   *
   * @throws {Error} Says how to wait in virtual time instead.
   */
  check(): void {
    const [ms] = this.pending.values();
    if (ms === undefined) return;
    throw new Error(
      `the node waits for setTimeout(…, ${ms}), which runs in real time: use \`await node.sleep(${ms})\` or \`node.after(${ms}, …)\`, which the test's clock moves`,
    );
  }
}
