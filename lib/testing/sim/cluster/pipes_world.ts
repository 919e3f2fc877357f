/** The interface between simulated pipes and the rest of a simulation. */
import type { Scheduler } from "../../util/scheduler.ts";
import type { Envelope } from "./envelope.ts";

/** The environment of a process's stdin and stdout. */
export interface PipesWorld extends Scheduler {
  /**
   * Calls `fn` after a delay on the process's clock. Returns a function that
   * cancels the call.
   */
  setTimer(fn: () => void, delayMs: number): () => void;
  /** Tells the process that it may have work to do. */
  wake(): void;
  /** Passes a complete line of stdout to the network. */
  send(envelope: Envelope): void;
  /**
   * Called when the process has read bytes from stdin, or written them to
   * stdout.
   */
  recordTransfer(direction: "read" | "write", byteCount: number): void;
  /**
   * Reports a violation, such as a line that was lost, changed or reordered.
   */
  reportViolation(text: string): void;
}

const MAX_QUOTED_CHARS = 200;

/** Quotes the start of a line for use in a violation message. */
export function quoteLine(line: string | undefined): string {
  if (line === undefined) return "nothing";
  return JSON.stringify(line.slice(0, MAX_QUOTED_CHARS));
}
