/** Lets a test of the callback exercise see whether a node calls its callbacks. */
import { dirname } from "node:path";
import type { CallbackEvent } from "../../testing/checkers/callback_events.ts";
import { readCallLine } from "../../util/call_line.ts";
import { installCallbackWatch } from "../languages/python/callbacks.ts";
import type { Machine, ProcessOptions } from "../process/machine.ts";
import type { TestOptions } from "./options.ts";

/** The view of one test into its nodes. */
export interface CallbackWatch {
  /** Loads the watch into a node, if that turns out to run Python. It needs a folder. */
  probe: ProcessOptions["probe"];
  /** Looks for calls in a line of a node's log. */
  onLog(node: string, line: string): void;
  read(): readonly CallbackEvent[];
}

/** Returns `undefined` for other workloads. */
export function watchCallbacks(
  { workload }: Pick<TestOptions, "workload">,
  { cwd, time }: { cwd?: Machine["cwd"]; time: Pick<Machine["time"], "nowUs"> },
): CallbackWatch | undefined {
  if (workload !== "callbacks") return undefined;
  const record = cwd ? installCallbackWatch(dirname(cwd)) : undefined;
  const logged: CallbackEvent[] = [];
  return {
    probe: record && { variables: record.load, takes: () => false },
    onLog(node, line) {
      const atMs = time.nowUs() / 1000;
      for (const msgId of readCallLine(line)) {
        logged.push({ kind: "logged-call", node, msgId, atMs });
      }
    },
    read: () => [...record?.read() ?? [], ...logged],
  };
}
