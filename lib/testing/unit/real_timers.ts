/**
 * Detects the `setTimeout` timers of a node under test, which virtual time
 * doesn't fire.
 */

/** Identifies a timer: a number or an object, depending on the runtime. */
type TimerHandle = Parameters<typeof clearTimeout>[0];

/** The part of Node.js's `AsyncLocalStorage` that this module uses. */
interface Context {
  run<T>(store: RealTimers, fn: () => T): T;
  getStore(): RealTimers | undefined;
}

/**
 * Identifies which node's code is running, even after an `await`. It is
 * `undefined` in runtimes without `AsyncLocalStorage`, such as browsers, where
 * real timers go unnoticed.
 */
const context: Context | undefined = createContext();

/**
 * Loads `node:async_hooks` without an import, which would fail in a browser.
 */
function createContext(): Context | undefined {
  // The casts declare Node.js APIs that other runtimes may lack.
  const { process } = globalThis as {
    process?: { getBuiltinModule?: (id: string) => unknown };
  };
  const hooks = process?.getBuiltinModule?.("node:async_hooks") as
    | { AsyncLocalStorage: new () => Context }
    | undefined;
  return hooks === undefined ? undefined : new hooks.AsyncLocalStorage();
}

let areGlobalsPatched = false;

/**
 * Replaces the global `setTimeout` and `clearTimeout`, once, with functions
 * that track each timer of a node until it fires or is cleared. Runtimes have
 * no other common way to observe timers. Timers set by other code pass through
 * unchanged.
 */
function patchGlobalTimers(): void {
  if (areGlobalsPatched || context === undefined) return;
  areGlobalsPatched = true;
  const { setTimeout: originalSetTimeout, clearTimeout: originalClearTimeout } =
    globalThis;
  const ownerByTimer = new Map<TimerHandle, RealTimers>();
  const untrack = (timer: TimerHandle) => {
    ownerByTimer.get(timer)?.pendingDelays.delete(timer);
    ownerByTimer.delete(timer);
  };
  const trackingSetTimeout = (
    fn: (...args: unknown[]) => void,
    ms?: number,
    ...args: unknown[]
  ) => {
    const owner = context.getStore();
    if (owner === undefined) return originalSetTimeout(fn, ms, ...args);
    const timer = originalSetTimeout(() => {
      untrack(timer);
      fn(...args);
    }, ms);
    ownerByTimer.set(timer, owner);
    owner.pendingDelays.set(timer, ms ?? 0);
    return timer;
  };
  // Keep the properties of Node.js's `setTimeout`, such as its promisified form.
  // The compiler doesn't see them being copied, hence the cast.
  Object.defineProperties(
    trackingSetTimeout,
    Object.getOwnPropertyDescriptors(originalSetTimeout),
  );
  globalThis.setTimeout = trackingSetTimeout as typeof setTimeout;
  globalThis.clearTimeout = (timer) => {
    untrack(timer);
    originalClearTimeout(timer);
  };
}

/** The real timers that one node's code has set. */
export class RealTimers {
  /** The delay in ms of each timer that has neither fired nor been cleared. */
  readonly pendingDelays: Map<TimerHandle, number> = new Map();

  /** The first instance permanently patches the global timer functions. */
  constructor() {
    patchGlobalTimers();
  }

  /**
   * Runs the node's code. Timers that it sets, now or after an `await`, are
   * tracked.
   */
  run<T>(fn: () => T): T {
    return context ? context.run(this, fn) : fn();
  }

  /**
   * Checks that the node has no real timer.
   *
   * @throws {Error} A timer is pending. The message shows how to wait in
   *   virtual time instead.
   */
  check(): void {
    const [ms] = this.pendingDelays.values();
    if (ms === undefined) return;
    throw new Error(
      `the node waits for setTimeout(…, ${ms}), which runs in real time: use \`await node.sleep(${ms})\` or \`node.after(${ms}, …)\`, which the test's clock moves`,
    );
  }
}
