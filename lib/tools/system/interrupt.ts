/**
 * Turns Ctrl-C and other terminating signals into an `AbortSignal`, so that a
 * command can stop its nodes before it exits.
 */
import process from "node:process";
import { onAbort } from "../../util/on_abort.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

const globalInterrupt = new AbortController();

/**
 * Aborts all running and future calls of {@linkcode interruptibly}, as if the
 * user had interrupted them.
 */
export function interruptAll(): void {
  globalInterrupt.abort();
}

/**
 * Calls `listener` when the user interrupts, instead of ending the process.
 * Returns a function that removes the listener.
 */
export function onInterrupt(listener: () => void): () => void {
  for (const signal of SIGNALS) process.once(signal, listener);
  return () => {
    for (const signal of SIGNALS) process.off(signal, listener);
  };
}

/**
 * Ignores all further interrupts. The caller must make sure that the process
 * exits by itself.
 */
export function outlastInterrupts(): void {
  for (const signal of SIGNALS) process.on(signal, () => {});
}

/**
 * Switches the handling of interrupts off and on. Work that can't watch an
 * `AbortSignal` switches it off, so that Ctrl-C still has an effect.
 */
export interface Listening {
  /** Restores the default, in which an interrupt ends the process. */
  stop(): void;
  /** Makes an interrupt abort the `AbortSignal` again. */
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
  const removeGlobalListener = onAbort(globalInterrupt.signal, abort);
  return run(controller.signal, listening).finally(listening.stop)
    .finally(removeGlobalListener);
}
