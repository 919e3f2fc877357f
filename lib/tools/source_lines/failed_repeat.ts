/** Defines a repeat that has failed like the first run, and names the node whose counts explain it. */
import type { Failed } from "../diagnosis/examine.ts";
import type { ObservedRun } from "./observed_run.ts";

/** A failed run with the reports of its observers. */
export interface Repeat extends ObservedRun, Failed {
  /** The node whose waiting threads the verdict lists. Only the first run has all stacks. */
  stuckNode?: string | undefined;
}

/** Returns the node whose counts explain a failure best. */
export function failedNodeOf(
  { stuckNode, blame, involved, processes }: Repeat,
): string | undefined {
  return stuckNode ?? blame?.node ?? involved[0]?.node ?? processes[0]?.node;
}
