/** A failure is put down to faults or clients beyond the challenges only if further runs show that. */
import { assertEquals, assertRejects } from "@std/assert";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import type { CausedFault } from "../../../lib/tools/runner/nemesis.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import {
  beyondChallenge,
  beyondPartitions,
  type ComparisonContext,
} from "../../../lib/tools/search/beyond_challenge.ts";
import {
  Dropped,
  type Engine,
  type Played,
  type Trial,
} from "../../../lib/tools/search/engine.ts";
import {
  NodeEngine,
  type NodeSettings,
} from "../../../lib/tools/search/nodes/engine.ts";
import type { Task } from "../../../lib/tools/search/nodes/tasks.ts";
import { EMPTY_RESULT } from "../../../lib/tools/search/nodes/test_result.ts";
import type { Workers } from "../../../lib/tools/search/workers.ts";
import { test } from "../../support/permissions.ts";

type Judge = (trial: Trial) => TestResult["outcome"];

const TRIAL: Trial = {
  seed: 500,
  cut: { faults: [2, 5] },
  demands: { strict: false },
};
const passes: Judge = () => "valid";

/** Returns a run of one node with two clients. */
function played(trial: Trial, result: Partial<TestResult>): Played {
  const options = {
    nodeIds: ["n0"],
    concurrency: 2,
    nemesis: [],
  } as unknown as Played["options"];
  return {
    ...trial,
    options,
    logs: [],
    result: { ...EMPTY_RESULT, ...result },
  };
}

function contextOf(own: Judge, within: Judge): ComparisonContext {
  const engineOf = (judge: Judge): Engine => ({
    play: (trial) => Promise.resolve(played(trial, { outcome: judge(trial) })),
    shrink: (small) => Promise.resolve({ small, isCutShort: false }),
    flagsOf: () => ({}),
    withinChallenge: () => engineOf(within),
  });
  return {
    engine: engineOf(own),
    width: 1,
    searchWith: (flags) => Object.values(flags).join(" "),
  };
}

test("a crash gets the blame only if the run needs it, and seeds without it pass", async () => {
  const causedFaults = [
    { kind: "crash" },
    { kind: "partition" },
  ] as CausedFault[];
  const compare = (own: Judge, within: Judge) =>
    beyondPartitions(played(TRIAL, { causedFaults }), contextOf(own, within));
  const needs = (fault: number): Judge => ({ cut }) =>
    cut.faults?.includes(fault) ? "invalid" : "valid";
  const once = (outcome: TestResult["outcome"]): Judge => ({ seed }) =>
    seed === 530 ? outcome : "valid";
  assertEquals((await compare(needs(2), passes))?.opening, [
    "With only partitions, 60 seeds passed: partition",
  ]);
  assertEquals(await compare(needs(5), passes), undefined);
  assertEquals(await compare(needs(2), once("unknown")), undefined);
  assertEquals(await compare(needs(2), once("invalid")), {
    remarks: ["The node also fails with only partitions: partition 530"],
  });
});

test("operations that stay open don't count as further clients", async () => {
  const history = [0, 1, 2].map((invokedAt) =>
    ({ node: "n0", invokedAt, completedAt: Infinity }) as HistoryEntry
  );
  const compare = (clientsPerNode: number) =>
    beyondChallenge(played(TRIAL, { history }), {
      id: "4",
      changed: [],
      addedFaults: [],
      clientsPerNode,
    }, contextOf(passes, passes));
  assertEquals(await compare(2), {});
  assertEquals((await compare(1)).remarks, [
    "This run has 2 clients on one node. Challenge 4 has 1 client per node, and 60 seeds passed that way.",
  ]);
});

test("a simulation that hangs ends once it is no longer wanted", async () => {
  let ends = 0;
  const worker = { ask: () => new Promise(() => {}), end: () => ends++ };
  const workers = { use: (job: (worker: unknown) => unknown) => job(worker) };
  const engine = new NodeEngine(
    { choices: {} } as NodeSettings,
    workers as unknown as Workers<Task>,
  );
  await assertRejects(() => engine.play(TRIAL, () => false), Dropped);
  assertEquals(ends, 1);
});
