/** Histories of transactions that each consistency model allows or prohibits. */
import { assertEquals, assertThrows } from "@std/assert";
import { txnListAppend, txnRwRegister } from "../../../lib/mod.ts";
import {
  checkListAppend,
  checkTransactions,
  type ConsistencyModel,
  type HistoryEntry,
  Simulation,
  type SimulationOptions,
  txnListAppendWorkload,
  txnRwRegisterWorkload,
} from "../../../lib/testing/sim/mod.ts";
import { CONSISTENCY_MODELS } from "../../../lib/testing/checkers/consistency.ts";

type Txn = [f: string, key: string, value: unknown][];

/** Creates a history of successful transactions, sequential or all at the same time. */
function history(txns: Txn[], atOnce = false): HistoryEntry[] {
  return txns.map((result, index) => ({
    index,
    f: "txn",
    process: `c${index}.0`,
    node: `n${index}`,
    invokedAt: atOnce ? 0 : 10 * index,
    completedAt: atOnce ? 5 : 10 * index + 5,
    status: "ok",
    final: false,
    value: result.map(([f, key, value]) => [f, key, f === "r" ? null : value]),
    result,
  }));
}

const failed = (findings: { check: string; outcome: string }[]) =>
  findings.filter(({ outcome }) => outcome === "fail")
    .map(({ check }) => check);

/** Returns the models that prohibit a history, with the failed checks. */
function prohibiting(
  check: typeof checkListAppend | typeof checkTransactions,
  entries: HistoryEntry[],
): Map<ConsistencyModel, string[]> {
  return new Map(
    CONSISTENCY_MODELS.map((model) =>
      [model, failed(check(entries, { consistencyModels: [model] }))] as const
    ).filter(([, checks]) => checks.length > 0),
  );
}

const weakest = (models: Map<ConsistencyModel, string[]>) =>
  [...models].map(([model, checks]) => `${model}: ${checks}`);

Deno.test("consistency models: each cycle has Elle's name and is prohibited by the right models", () => {
  const both = ["x", "y"];
  const appends = (value: number): Txn =>
    both.map((key) => ["append", key, value]);
  const cases: [name: string, allowed: ConsistencyModel[], Txn[]][] = [
    [
      "G0",
      [],
      [appends(1), appends(2), [["r", "x", [1, 2]]], [["r", "y", [2, 1]]]],
    ],
    [
      "G1c",
      ["read-uncommitted"],
      [
        [["append", "x", 1], ["r", "y", [1]]],
        [["append", "y", 1], ["r", "x", [1]]],
      ],
    ],
    [
      "G-single-item",
      ["read-committed", "read-atomic", "cursor-stability"],
      [[["r", "x", [1]], ["r", "y", null]], appends(1)],
    ],
    [
      "G-nonadjacent-item",
      ["read-committed", "consistent-view"],
      [
        [["r", "x", [1]], ["r", "y", null]],
        [["append", "x", 1]],
        [["r", "y", [1]], ["r", "x", null]],
        [["append", "y", 1]],
      ],
    ],
    [
      "G2-item",
      ["snapshot-isolation", "update-serializable"],
      [
        [["r", "x", null], ["append", "y", 1]],
        [["r", "y", null], ["append", "x", 1]],
      ],
    ],
  ];
  for (const [name, allowed, txns] of cases) {
    const models = prohibiting(checkListAppend, history(txns, true));
    for (const [model, checks] of models) {
      assertEquals(checks, [name], model);
    }
    for (const model of allowed) assertEquals(models.has(model), false, model);
    for (const model of ["serializable", "strict-serializable"] as const) {
      assertEquals(models.get(model), [name]);
    }
  }
});

Deno.test("consistency models: only real-time and session models prohibit a stale read", () => {
  const stale = history([[["append", "x", 1]], [["r", "x", null]]]);
  assertEquals(weakest(prohibiting(checkListAppend, stale)), [
    "strong-snapshot-isolation: G-single-item-realtime",
    "strong-serializable: G-single-item-realtime",
    "strict-serializable: G-single-item-realtime",
  ]);
  for (const entry of stale) entry.process = "c1.0";
  const models = prohibiting(checkListAppend, stale);
  assertEquals(models.get("strong-session-serializable"), [
    "G-single-item-process",
  ]);
  assertEquals(models.has("serializable"), false);
});

Deno.test("consistency models: non-repeatable reads are legal under read committed", () => {
  const registers = history([
    [["w", "x", 1]],
    [["r", "x", null], ["r", "x", 1]],
  ], true);
  assertEquals(failed(checkTransactions(registers)), []);
  const lists = history([
    [["append", "x", 1]],
    [["r", "x", null], ["r", "x", [1]]],
  ], true);
  for (
    const models of [
      prohibiting(checkTransactions, registers),
      prohibiting(checkListAppend, lists),
    ]
  ) {
    assertEquals(models.has("read-committed"), false);
    assertEquals(models.has("cursor-stability"), false);
    assertEquals(models.get("read-atomic"), ["internal"]);
    assertEquals(models.has("repeatable-read"), true);
  }
});

Deno.test("consistency models: all models prohibit reads that miss the transaction's own writes", () => {
  const register = history([[["w", "x", 1], ["r", "x", null]]]);
  const list = history([[["append", "x", 1], ["r", "x", null]]]);
  for (
    const models of [
      prohibiting(checkTransactions, register),
      prohibiting(checkListAppend, list),
    ]
  ) assertEquals(models.size, CONSISTENCY_MODELS.length);
});

Deno.test("consistency models: only the read-uncommitted models allow dirty reads", () => {
  const entries = history([[["w", "x", 1], ["w", "x", 2]], [["r", "x", 1]]]);
  const models = prohibiting(checkTransactions, entries);
  assertEquals(
    CONSISTENCY_MODELS.filter((model) => !models.has(model)),
    [
      "read-uncommitted",
      "strong-session-read-uncommitted",
      "strong-read-uncommitted",
    ],
  );
  assertEquals(models.get("read-committed"), ["G1b"]);
  const early = history([[["r", "x", [1]], ["append", "x", 1]]]);
  const lists = prohibiting(checkListAppend, early);
  assertEquals(lists.get("read-committed"), ["internal"]);
  assertEquals(lists.has("read-uncommitted"), false);
});

Deno.test("consistency models: cursor stability prohibits lost updates, read committed allows them", () => {
  const registers = history([
    [["r", "x", null], ["w", "x", 1]],
    [["r", "x", null], ["w", "x", 2]],
  ], true);
  const models = prohibiting(checkTransactions, registers);
  assertEquals(models.has("read-committed"), false);
  assertEquals(models.get("cursor-stability"), ["lost-update"]);
  assertEquals(models.get("snapshot-isolation"), ["lost-update"]);
  assertEquals(models.get("serializable"), ["G2-item"]);
});

Deno.test("consistency models: all models in the option must hold, and an unknown one is refused", () => {
  const stale = history([[["append", "x", 1]], [["r", "x", null]]]);
  const check = (...consistencyModels: ConsistencyModel[]) =>
    failed(checkListAppend(stale, { consistencyModels }));
  assertEquals(check("serializable", "read-committed"), []);
  assertEquals(check("serializable", "strict-serializable"), [
    "G-single-item-realtime",
  ]);
  assertThrows(
    () => check("serialisable" as ConsistencyModel),
    RangeError,
    'current value has "serialisable"',
  );
});

Deno.test("consistency models: with the option, own writes, monotonic reads and agreement aren't checked", () => {
  const session = { node: "n1", incarnation: 1 };
  const entries = history([
    [["w", "x", 1]],
    [["r", "x", null]],
    [["r", "x", 1]],
    [["r", "x", null]],
  ]).map((entry, i) => ({
    ...entry,
    ...i < 2 ? session : { final: true },
  }));
  assertEquals(failed(checkTransactions(entries)), [
    "own-writes",
    "monotonic",
    "agreement",
  ]);
  const consistencyModels = ["read-committed"] as const;
  assertEquals(failed(checkTransactions(entries, { consistencyModels })), []);
});

Deno.test("lists: a read of null is an empty list", () => {
  const entries = history([
    [["r", "x", null], ["r", "x", []], ["append", "x", 1], ["r", "x", [1]]],
  ]);
  assertEquals(failed(checkListAppend(entries)), []);
});

Deno.test("a key with the same value written twice is not checked", () => {
  const twice: Txn = [["append", "x", 1], ["r", "x", [1, 1]]];
  const findings = checkListAppend(history([
    [["append", "x", 1], ["r", "x", [1]]],
    twice,
    [["r", "y", [7]]],
  ]));
  assertEquals(failed(findings), ["unwritten"]);
  assertEquals(
    findings.filter(({ outcome }) => outcome === "unknown"),
    [{
      check: "unique-writes",
      kind: "unchecked",
      nodes: ["n1", "n0"],
      operations: [1, 0],
      keys: ["x"],
      values: [1],
      outcome: "unknown",
      text:
        'key "x" was not checked, as operations 0 and 1 both wrote 1: write each value only once',
    }],
  );
});

/** Simulates a node that gets the same operation twice by intervention. */
async function askTwice(
  setUp: SimulationOptions["setUp"],
  workload: NonNullable<SimulationOptions["workload"]>,
  operation: { f: string; key?: unknown; value: unknown },
) {
  const simulation = new Simulation({ seed: 3, setUp, workload });
  for (const atMs of [3000, 4000]) {
    await simulation.runUntil({ atMs });
    const what = { client: "c1", node: "n0", operation };
    await simulation.intervene({ kind: "ask", ...what });
  }
  return await simulation.run();
}

Deno.test("the same transaction sent twice by intervention makes the run undecided", async () => {
  const key = 9;
  const lists = await askTwice(
    (node) => txnListAppend(node),
    txnListAppendWorkload,
    { f: "txn", value: [["append", key, 1_000_001], ["r", key, null]] },
  );
  assertEquals(lists.outcome, "undecided");
  const registers = await askTwice(
    (node) => txnRwRegister(node),
    txnRwRegisterWorkload,
    { f: "txn", value: [["w", key, 1_000_001], ["r", key, null]] },
  );
  assertEquals(registers.outcome, "undecided");
});
