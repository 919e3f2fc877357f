/** The signals that end a command, and its nodes. */
import process from "node:process";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

let hasSignal = false;

/** Calls a function when the user interrupts, in place of ending the process. Returns a function that undoes this. */
export function onInterrupt(listener: () => void): () => void {
  const interrupt = () => {
    hasSignal = true;
    listener();
  };
  for (const signal of SIGNALS) process.once(signal, interrupt);
  return () => {
    for (const signal of SIGNALS) process.off(signal, interrupt);
  };
}

/** Whether any listener has been called. */
export function wasInterrupted(): boolean {
  return hasSignal;
}
