/** Reports unhandled promise rejections. */

type Listener = (reason: unknown, promise: Promise<unknown>) => void;

/**
 * The subset of `process` that reports unhandled rejections. Node.js and Bun need
 * it, because they lack the web's `unhandledrejection` event.
 */
interface Process {
  on(name: "unhandledRejection", listener: Listener): void;
  off(name: "unhandledRejection", listener: Listener): void;
  listeners(name: "unhandledRejection"): Listener[];
}

/**
 * Returns `process` in Node.js and Bun, and `undefined` elsewhere. Deno is excluded
 * because it supports the web event, and its `process` is slow to load.
 */
function findProcess(): Process | undefined {
  if ("Deno" in globalThis) return undefined;
  const { process } = globalThis as { process?: Process };
  // In a browser, `process` may be a bundler's stub without events.
  return typeof process?.listeners === "function" ? process : undefined;
}

/** The web's `PromiseRejectionEvent`, whose type some runtimes don't declare. */
interface RejectionEvent extends Event {
  reason: unknown;
  promise: Promise<unknown>;
}

/** Options of {@linkcode onUnhandledRejection}. */
interface UnhandledOptions {
  /**
   * Whether to detach the existing `process` listeners in Node.js and Bun until
   * reporting stops. A test runner's listener would otherwise fail the current test
   * on a rejection that the caller expects.
   *
   * @default {false}
   */
  suspendOtherListeners?: boolean;
}

/**
 * Listens for unhandled promise rejections, and prevents them from terminating the
 * process. The runtime detects a rejection only after the microtask and
 * `process.nextTick` queues have drained.
 *
 * @param report Called with the reason of each rejection.
 * @returns A function that stops listening and restores any suspended listeners.
 */
export function onUnhandledRejection(
  report: (reason: unknown) => void,
  options: UnhandledOptions = {},
): () => void {
  // Deduplicate, since a runtime may emit both the web and the `process` event.
  const reported = new WeakSet<Promise<unknown>>();
  const listener: Listener = (reason, promise) => {
    if (reported.has(promise)) return;
    reported.add(promise);
    report(reason);
  };
  const stopWebEvents = listenToWebEvents(listener);
  const stopProcessEvents = listenToProcess(listener, options);
  return () => {
    stopWebEvents();
    stopProcessEvents();
  };
}

function listenToWebEvents(listener: Listener): () => void {
  // Node.js has no global `addEventListener`.
  const web: Partial<typeof globalThis> = globalThis;
  function onEvent(event: Event): void {
    event.preventDefault();
    const { reason, promise } = event as RejectionEvent;
    listener(reason, promise);
  }
  web.addEventListener?.("unhandledrejection", onEvent);
  return () => web.removeEventListener?.("unhandledrejection", onEvent);
}

function listenToProcess(
  listener: Listener,
  { suspendOtherListeners }: UnhandledOptions,
): () => void {
  const process = findProcess();
  if (process === undefined) return () => {};
  const suspended = suspendOtherListeners
    ? process.listeners("unhandledRejection")
    : [];
  for (const other of suspended) process.off("unhandledRejection", other);
  process.on("unhandledRejection", listener);
  return () => {
    process.off("unhandledRejection", listener);
    for (const other of suspended) process.on("unhandledRejection", other);
  };
}
