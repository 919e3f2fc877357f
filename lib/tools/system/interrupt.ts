/** The signals that end a command, and its nodes. */
import process from "node:process";
import { onAbort } from "../../util/on_abort.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

const everything = new AbortController();

/** Interrupts the work of this process as a signal would, and also all work that starts later. */
export function interruptAll(): void {
  everything.abort();
}

/** Calls a function when the user interrupts, in place of ending the process. Returns a function that undoes this. */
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

/**
 * Runs a function whose `signal` aborts when the user interrupts.
 *
 * @param run Its second argument lets a signal end the process again, for work that can't watch the first.
 */
export function interruptibly<T>(
  run: (signal: AbortSignal, stopListening: () => void) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const stopListening = onInterrupt(() => controller.abort());
  const forget = onAbort(everything.signal, () => controller.abort());
  return run(controller.signal, stopListening).finally(stopListening)
    .finally(forget);
}
