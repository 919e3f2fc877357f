/** The common interface and functions of all runtimes. */
import { systemClock } from "../../util/clock.ts";
import { type EventLoop, sleep } from "./event_loop.ts";
import type { Output } from "./outbox.ts";
import type { PipeRuntime } from "./pipe_parts.ts";

/** The current process, behind one interface for Deno, Node.js and Bun. */
export interface Process extends Omit<PipeRuntime, "collectGarbageWhenIdle"> {
  /** The command-line arguments, without the program's name. */
  args: readonly string[];
  /** The default log output. */
  stderr: Output;
  /** Memory used by the process and its heap. */
  memoryUsage(): MemoryUsage;
  /** Forces a garbage collection. Only set if the engine is not V8. */
  collectGarbage?: (() => void) | undefined;
}

/** Memory usage in bytes. */
export interface MemoryUsage {
  /** The process's resident memory, as `ps` shows it. */
  rss: number;
  /** The used heap, including garbage. */
  heapUsed: number;
}

/**
 * Calls the global `setImmediate`. Importing it from `node:timers` would add
 * 10 ms to Deno's startup. The global defers that cost to the first use of a
 * timer.
 */
function setImmediate(fn: () => void): void {
  // All supported runtimes have this global, but not all have its type.
  const runtime = globalThis as unknown as {
    setImmediate(fn: () => void): unknown;
  };
  runtime.setImmediate(fn);
}

/** A portable event loop, which each runtime extends with faster scheduling. */
export const plainEventLoop: EventLoop = {
  ...systemClock,
  afterMicrotasks: setImmediate,
  onNextTurn: setImmediate,
};

/** The pause between attempts doubles from 1 ms up to this limit. */
const MAX_RETRY_PAUSE_MS = 16;

/** Whether a read or write has failed because its non-blocking pipe wasn't ready. */
export function isWouldBlock(error: unknown): boolean {
  return (error as { code?: string }).code === "EAGAIN";
}

/**
 * Repeats a read or write until its non-blocking pipe is ready. For example, stderr
 * can be non-blocking when it shares a pipe with stdout.
 */
export async function retryUntilReady<T>(
  operation: () => Promise<T>,
): Promise<T> {
  let pauseMs = 1;
  while (true) {
    try {
      return await operation();
    } catch (error) {
      if (!isWouldBlock(error)) throw error;
    }
    await sleep(plainEventLoop, pauseMs);
    pauseMs = Math.min(2 * pauseMs, MAX_RETRY_PAUSE_MS);
  }
}

/** V8's `gc` function. */
type Gc = (options?: Record<"type" | "execution" | "flavor", string>) => void;

/**
 * Collects all garbage and returns unused memory to the system, which an
 * ordinary collection does not. Before 2.9, Deno needs
 * `--v8-flags=--expose-gc` for this. Does nothing if `gc` is unavailable.
 */
export async function collectGarbage(): Promise<void> {
  const gc = (globalThis as { gc?: Gc }).gc ?? await exposeGc();
  gc?.({ type: "major", execution: "sync", flavor: "last-resort" });
}

/** Returns V8's `gc` function in a process started without `--expose-gc`. */
async function exposeGc(): Promise<Gc | undefined> {
  const { setFlagsFromString } = await import("node:v8");
  const { runInNewContext } = await import("node:vm");
  setFlagsFromString("--expose-gc");
  // The flag adds `gc` only to contexts that are created afterwards.
  return runInNewContext("globalThis.gc");
}
