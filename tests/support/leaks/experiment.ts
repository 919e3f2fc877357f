/** Runs the whole experiment of `gyre leaks` on the fake machine. */
import {
  NO_WORDS,
  readTestCommand,
} from "../../../lib/commands/test_options/options.ts";
import { THRESHOLDS } from "../../../lib/tools/leaks/by_line/thresholds.ts";
import { findLeaks } from "../../../lib/tools/leaks/find_leaks.ts";
import type { LeakOptions } from "../../../lib/tools/leaks/sample.ts";
import type { NoVerdict } from "../../../lib/tools/leaks/verdict.ts";
import { verdictLines } from "../../../lib/tools/leaks/words.ts";
import { createWorkload } from "../../../lib/testing/maelstrom/workloads.ts";
import { Random } from "../../../lib/util/random.ts";
import { fakeMachine, Heap, type Program } from "./fake_machine.ts";
import { statementLines } from "../../../lib/tools/diagnosis/words/note.ts";

export interface Setting {
  workload?: "broadcast" | "kafka" | "callbacks";
  nodes?: number;
  seed?: number;
  isSampled?: boolean;
  isRealTime?: boolean;
  tableLimit?: number;
  source?: LeakOptions["source"];
  /** The time limit, as the number of messages and timers that the nodes may handle. */
  steps?: number;
}

export async function experiment(program: Program, setting: Setting = {}) {
  const { workload = "broadcast", nodes = 3, seed = 1, steps = 1e6 } = setting;
  const { options: test } = readTestCommand(
    { workload, "node-count": nodes, "virtual-time": !setting.isRealTime },
    NO_WORDS,
    { bin: "fake", args: [] },
  );
  const sampler = setting.isSampled ? new Random(seed, "sampler") : undefined;
  const abandoned = Promise.withResolvers<NoVerdict>();
  let done = 0;
  const onRun = () => {
    if (++done !== steps) return;
    abandoned.resolve({ verdict: "unknown", reason: "out-of-time" });
  };
  const options: LeakOptions = {
    ...test,
    seed,
    source: setting.source,
    load: createWorkload(workload, { ...test, seed }) as LeakOptions["load"],
    tableLimit: setting.tableLimit ?? THRESHOLDS.tableLimit,
    spent: () => done / steps,
    openMachine: () =>
      Promise.resolve(fakeMachine(program, () => new Heap(sampler), onRun)),
    onSample() {},
  };
  const result = await findLeaks(options, false, abandoned);
  return {
    ...result,
    text: statementLines(verdictLines(result, options, "store")).join("\n"),
  };
}
