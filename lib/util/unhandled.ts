/** Reports unhandled promise rejections. */

type Listener = (reason: unknown, promise: Promise<unknown>) => void;

/** The part of `process` that reports them in Node.js and Bun, which lack the web's event. */
interface Process {
  on(name: "unhandledRejection", listener: Listener): void;
  off(name: "unhandledRejection", listener: Listener): void;
  listeners(name: "unhandledRejection"): Listener[];
}

/** Returns `process` in Node.js and Bun. Deno has the web's event, and its `process` takes long to load. */
function processWithEvents(): Process | undefined {
  if ("Deno" in globalThis) return undefined;
  const { process } = globalThis as { process?: Process };
  // In a browser, `process` may be a bundler's stub without events.
  return typeof process?.listeners === "function" ? process : undefined;
}

/** The web's event. Some runtimes lack its type. */
interface UnhandledRejection extends Event {
  reason: unknown;
  promise: Promise<unknown>;
}

interface UnhandledOptions {
  /**
   * Whether other listeners in Node.js and Bun get no reports meanwhile. That of a
   * test runner would fail the current test for a rejection that the caller expects.
   */
  alone?: boolean;
}

/**
 * Reports unhandled promise rejections, and keeps them from ending the process. The
 * runtime reports them once no microtask and no `process.nextTick` is left.
 *
 * @param report Called with the reason of each rejection.
 * @returns Stops the reports.
 */
export function onUnhandledRejection(
  report: (reason: unknown) => void,
  options: UnhandledOptions = {},
): () => void {
  // A runtime may report a rejection in both ways.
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
  const web: Partial<typeof globalThis> = globalThis;
  function onEvent(event: Event): void {
    event.preventDefault();
    const { reason, promise } = event as UnhandledRejection;
    listener(reason, promise);
  }
  web.addEventListener?.("unhandledrejection", onEvent);
  return () => web.removeEventListener?.("unhandledrejection", onEvent);
}

function listenToProcess(
  listener: Listener,
  { alone }: UnhandledOptions,
): () => void {
  const process = processWithEvents();
  if (process === undefined) return () => {};
  const suspended = alone ? process.listeners("unhandledRejection") : [];
  for (const other of suspended) process.off("unhandledRejection", other);
  process.on("unhandledRejection", listener);
  return () => {
    process.off("unhandledRejection", listener);
    for (const other of suspended) process.on("unhandledRejection", other);
  };
}
