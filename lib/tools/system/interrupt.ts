/** The signals that end a command, and its nodes. */
import process from "node:process";
import { onAbort } from "../../util/on_abort.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

const everything = new AbortController();

/** Interrupts the work of this process as a signal would, and also all work that starts later. */
export function interruptAll(): void {
  everything.abort();
}

/**
 * Calls a function when the user interrupts, in place of ending the process.
 * Returns a function that undoes this.
 */
export function onInterrupt(listener: () => void): () => void {
  for (const signal of SIGNALS) process.once(signal, listener);
  return () => {
    for (const signal of SIGNALS) process.off(signal, listener);
  };
}

/** Keeps repeated signals from ending this process, which must then end itself in time. */
export function outlastInterrupts(): void {
  for (const signal of SIGNALS) process.on(signal, () => {});
}

/** Lets work that can't watch a signal be interrupted. */
export interface Listening {
  /** Lets an interrupt end the process. */
  stop(): void;
  /** Lets an interrupt abort the signal again. */
  resume(): void;
}

/** Runs a function whose `signal` aborts when the user interrupts. */
export function interruptibly<T>(
  run: (signal: AbortSignal, listening: Listening) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const abort = () => controller.abort();
  let removeListener: (() => void) | undefined = onInterrupt(abort);
  const listening: Listening = {
    stop() {
      removeListener?.();
      removeListener = undefined;
    },
    resume() {
      removeListener ??= onInterrupt(abort);
    },
  };
  const forget = onAbort(everything.signal, abort);
  return run(controller.signal, listening).finally(listening.stop)
    .finally(forget);
}
