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

/**
 * Runs a function whose `signal` aborts when the user interrupts.
 *
 * @param run It may call `listen(false)` before work that can't watch `signal`. Until `listen(true)`, an interrupt then ends the process.
 */
export function interruptibly<T>(
  run: (signal: AbortSignal, listen: (isOn: boolean) => void) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const abort = () => controller.abort();
  let stopListening: (() => void) | undefined = onInterrupt(abort);
  const listen = (isOn: boolean) => {
    if (isOn) {
      stopListening ??= onInterrupt(abort);
    } else {
      stopListening?.();
      stopListening = undefined;
    }
  };
  const forget = onAbort(everything.signal, abort);
  return run(controller.signal, listen).finally(() => listen(false))
    .finally(forget);
}
