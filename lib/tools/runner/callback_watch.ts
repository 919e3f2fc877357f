/** Lets a test of the callback exercise see whether a node calls its callbacks. */
import { dirname } from "node:path";
import type { CallbackEvent } from "../../testing/checkers/callback_events.ts";
import { installCallbackWatch } from "../languages/python/callbacks.ts";
import type { Machine, ProcessOptions } from "../process/machine.ts";
import type { TestOptions } from "./options.ts";

/** The view of one test into its nodes. */
export interface CallbackWatch {
  /** Loads the watch into a node, if that turns out to run Python. */
  probe: ProcessOptions["probe"];
  read(): readonly CallbackEvent[];
}

/** Returns `undefined` for other workloads, and if the machine has no folder. */
export function watchCallbacks(
  { workload }: Pick<TestOptions, "workload">,
  { cwd }: Pick<Machine, "cwd">,
): CallbackWatch | undefined {
  if (workload !== "callbacks" || cwd === undefined) return undefined;
  const { load, read } = installCallbackWatch(dirname(cwd));
  return { probe: { variables: load, takes: () => false }, read };
}
