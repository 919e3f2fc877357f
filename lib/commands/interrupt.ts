/** The signals that end a command, and its nodes. */
import process from "node:process";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Calls a function when the user interrupts, in place of ending the process. Returns a function that undoes this. */
export function onInterrupt(listener: () => void): () => void {
  for (const signal of SIGNALS) process.once(signal, listener);
  return () => {
    for (const signal of SIGNALS) process.off(signal, listener);
  };
}

/** Runs a function whose `signal` aborts when the user interrupts. */
export function interruptibly<T>(
  run: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const stopListening = onInterrupt(() => controller.abort());
  return run(controller.signal).finally(stopListening);
}
