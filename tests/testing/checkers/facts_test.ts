/** The data of findings and violations. */
import { assertEquals } from "@std/assert";
import { echo, type Node } from "../../../lib/mod.ts";
import {
  broadcastWorkload,
  checkCounter,
  checkEcho,
  checkListAppend,
  checkLogs,
  checkRegisters,
  checkSet,
  checkTransactions,
  checkUniqueIds,
  echoWorkload,
  type Facts,
  type Finding,
  type HistoryEntry,
  Simulation,
  type SimulationOptions,
} from "../../../lib/testing/sim/mod.ts";
import { checkSucceeded } from "../../../lib/testing/checkers/succeeded.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";

/** Returns the facts of a finding or violation. */
function factsOf(found: Facts | undefined): Facts {
  const names = ["kind", "nodes", "operations", "keys", "values", "type"];
  return Object.fromEntries(
    Object.entries(found ?? {}).filter(([name]) => names.includes(name)),
  );
}

const txn = (value: unknown[], result = value): Step => ({
  f: "txn",
  value,
  result,
});

const CASES: [
  check: (history: HistoryEntry[]) => Finding[],
  steps: Step[],
  facts: Facts,
][] = [
  [checkSet, [
    { f: "add", value: 7 },
    { f: "add", value: { a: 1 } },
    { f: "read", node: "n1", final: true, result: [] },
  ], {
    kind: "missing-values",
    nodes: ["n1"],
    operations: [2],
    values: [7, { a: 1 }],
  }],
  [(history) => checkSet(history, { inMemory: true }), [
    { f: "add", value: "x", status: "info" },
    { f: "read", final: true, result: [] },
    { f: "read", node: "n1", final: true, result: ["x"] },
  ], {
    kind: "disagreement",
    nodes: ["n0", "n1"],
    operations: [1, 2],
    values: ["x"],
  }],
  [checkCounter, [
    { f: "add", value: 3 },
    { f: "add", value: 4, status: "info" },
    { f: "read", final: true, result: 1 },
  ], {
    kind: "wrong-sum",
    nodes: ["n0"],
    operations: [2],
    values: [1, 3, 7],
  }],
  [checkEcho, [{ f: "echo", value: 1, result: 2 }], {
    kind: "wrong-value",
    nodes: ["n0"],
    operations: [0],
    values: [2, 1],
  }],
  [checkUniqueIds, [
    { f: "generate", result: 5, completedAt: 9 },
    { f: "generate", node: "n1", result: 5 },
  ], {
    kind: "duplicate",
    nodes: ["n0", "n1"],
    operations: [0, 1],
    values: [5],
  }],
  [checkSucceeded, [{ f: "add" }, { f: "read", status: "fail" }], {
    kind: "none-succeeded",
    nodes: ["n0"],
    operations: [1],
    type: "read",
  }],
  [checkRegisters, [
    { f: "write", key: 0, value: 4 },
    { f: "write", key: 0, value: 1 },
    { f: "write", key: 1, value: 2 },
    { f: "read", key: 0, node: "n2", result: 4 },
  ], {
    kind: "not-linearizable",
    nodes: ["n2", "n0"],
    operations: [3, 1, 0],
    keys: [0],
    values: [4, 1, 4],
  }],
  [checkLogs, [
    { f: "send", key: "a", value: 5, result: 0 },
    { f: "send", key: "a", value: 6, result: 1 },
    { f: "poll", node: "n1", value: { a: 0 }, result: { a: [[1, 6]] } },
  ], {
    kind: "missing-values",
    nodes: ["n1", "n0"],
    operations: [2, 0],
    keys: ["a"],
    values: [5],
  }],
  [checkTransactions, [
    { ...txn([["w", 1, 5]]), status: "fail" },
    txn([["r", 1, null]], [["r", 1, 5]]),
  ], {
    kind: "dirty-read",
    nodes: ["n0"],
    operations: [1, 0],
    keys: [1],
    values: [5],
  }],
  [checkListAppend, [
    txn([["append", "x", 1]]),
    txn([["r", "x", null]], [["r", "x", []]]),
  ], {
    kind: "cycle",
    nodes: ["n0"],
    operations: [1, 0],
    keys: ["x"],
    values: [1],
  }],
];

Deno.test("each checker gives a problem its kind, nodes, operations, keys and values", () => {
  for (const [check, steps, facts] of CASES) {
    const found = check(historyOf(steps)).find(({ outcome }) =>
      outcome !== "pass"
    );
    assertEquals(factsOf(found), facts);
  }
});

async function violationOf(options: Partial<SimulationOptions>) {
  const usual = {
    seed: 1,
    nodes: 1,
    operations: 1,
    setUp: echo,
    workload: echoWorkload,
  };
  return (await new Simulation({ ...usual, ...options }).run()).violations[0]!;
}

Deno.test("violations have facts, too", async () => {
  const setUp = (node: Node) => node.on("echo", () => ({}));
  assertEquals(factsOf(await violationOf({ setUp })), {
    kind: "malformed-reply",
    nodes: ["n0"],
    operations: [0],
    keys: ["echo"],
    values: [],
    type: "echo",
  });
  assertEquals(factsOf(await violationOf({ workload: broadcastWorkload })), {
    kind: "unsupported",
    nodes: ["n0"],
    type: "topology",
  });
});

Deno.test("a finding of a user's checker needs no facts, and passes on those that it has", async () => {
  for (const facts of [{}, { keys: [3] }]) {
    const check = (): Finding[] => [{
      check: "mine",
      outcome: "fail",
      text: "wrong",
      ...facts,
    }];
    const violation = await violationOf({
      workload: { ...echoWorkload, check },
    });
    assertEquals(
      [violation.check, violation.text, factsOf(violation)],
      ["mine", "wrong", facts],
    );
  }
});

Deno.test("logs: a message may have one offset for each send that has not failed", () => {
  const send = { f: "send", key: "k", value: 7 };
  const hasDuplicate = (status: HistoryEntry["status"]) =>
    checkLogs(historyOf([
      { ...send, result: 0 },
      { ...send, status },
      { f: "poll", value: { k: 0 }, result: { k: [[0, 7], [1, 7]] } },
    ])).some(({ kind }) => kind === "duplicate");
  assertEquals([hasDuplicate("info"), hasDuplicate("fail")], [false, true]);
});

Deno.test("counter: a huge sum is impossible, but is not said to be no integer", () => {
  const expected = [2 ** 60, 2n ** 60n, 1.5].map((result) =>
    checkCounter(historyOf([{ f: "read", result, final: true }]))[0]?.text
      .match(/a possible sum|an integer/)?.[0]
  );
  assertEquals(expected, ["a possible sum", "a possible sum", "an integer"]);
});
