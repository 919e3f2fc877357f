/** `gyre test` fails the histories that Maelstrom fails, and passes those that it passes. */
import { assertEquals } from "@std/assert";
import { createWorkload } from "../../../lib/testing/maelstrom/workloads.ts";
import {
  checkHistory,
  combineOutcomes,
  findHints,
} from "../../../lib/tools/runner/conclusion.ts";
import { testCommand } from "../../support/test_command.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";

/** Returns the outcome, or "hint" for a valid history with a hint. */
function judge(args: string, ...steps: Step[]): string {
  const command = testCommand(["-w", ...args.split(" ")]);
  const options = { ...command.options, seed: 1 };
  const workload = createWorkload(options.workload, options);
  const history = historyOf(
    steps.map((step) => ({ request: workload.request(step), ...step })),
  );
  const outcome = combineOutcomes(checkHistory(workload, history));
  return outcome === "valid" && findHints(workload, history).length > 0
    ? "hint"
    : outcome;
}

Deno.test("a transaction must read its own writes from read-atomic upwards, under any of Elle's names", () => {
  const missed = txn(["w", 1, 1], ["r", 1, null]);
  const models = ["read-atomic", "PL-SS", "PL-2", "repeatable-read", "causal"];
  assertEquals(
    models.map((model) =>
      judge(`txn-rw-register --consistency-models ${model}`, missed)
    ),
    ["invalid", "invalid", "hint", "hint", "hint"],
  );
});

/** Creates a successful transaction from its result. */
function txn(...result: [f: string, key: number, value: unknown][]): Step {
  const value = result.map(([f, key, v]) => [f, key, f === "r" ? null : v]);
  return { f: "txn", value, result };
}

Deno.test("a value that its own transaction replaced doesn't order two transactions", () => {
  const afterReading = (value: number) =>
    judge(
      "txn-rw-register --consistency-models read-uncommitted",
      { ...txn(["r", 1, value], ["w", 1, 1], ["w", 2, 1]), completedAt: 9 },
      txn(["w", 1, 2], ["w", 1, 3], ["r", 2, 1], ["w", 2, 2]),
    );
  assertEquals([afterReading(2), afterReading(3)], ["valid", "invalid"]);
});

Deno.test("anomalies of transactions that Elle overlooks get a hint", () => {
  const registers = "txn-rw-register --consistency-models";
  const lists = "txn-list-append --consistency-models";
  const cases: Record<string, [args: string, ...Step[]]> = {
    "a stale read that only real time shows": [
      `${registers} strict-serializable`,
      txn(["w", 1, 1]),
      txn(["w", 1, 2]),
      txn(["r", 1, 1]),
    ],
    "a register that changes after a read of null": [
      `${registers} read-atomic`,
      txn(["w", 1, 1]),
      txn(["r", 1, null], ["r", 1, 1]),
    ],
    "a list that changes after a read of null": [
      `${lists} read-atomic`,
      txn(["append", 1, 1]),
      txn(["r", 1, null], ["r", 1, [1]]),
    ],
    "appends in the wrong order": [
      `${lists} read-committed`,
      txn(["append", 1, 1], ["append", 1, 2]),
      txn(["append", 1, 3]),
      txn(["r", 1, [2, 1, 3]]),
    ],
  };
  for (const [name, one] of Object.entries(cases)) {
    assertEquals(judge(...one), "hint", name);
  }
});

Deno.test("a set must keep an element that was read, even if its addition had no reply", () => {
  const withRead = (result: number[]) =>
    judge(
      "g-set",
      { f: "add", value: 0 },
      { f: "add", value: 1, status: "info" },
      { f: "read", result },
      { f: "read", result: [0], final: true },
    );
  assertEquals([withRead([0]), withRead([0, 1])], ["valid", "invalid"]);
});

Deno.test("a counter may include an addition that it refused", () => {
  const steps: Step[] = [
    { f: "add", value: 1 },
    { f: "add", value: 2, status: "fail" },
  ];
  const reading = (result: number) =>
    judge("g-counter", ...steps, { f: "read", result, final: true });
  assertEquals([1, 2, 3].map(reading), ["valid", "invalid", "hint"]);
});

Deno.test("kafka: a first poll may begin late, but no poll may skip a message later on", () => {
  const sends = [0, 1, 2].map((i) => ({
    f: "send",
    key: "k",
    value: i,
    result: i,
  }));
  const poll = (from: number, ...offsets: number[]) => ({
    f: "poll",
    value: { k: from },
    result: { k: offsets.map((i) => [i, i]) },
  });
  const polling = (...polls: Step[]) => judge("kafka", ...sends, ...polls);
  const all = poll(0, 0, 1, 2);
  assertEquals(
    [
      polling(all),
      polling(all, poll(0, 1, 2)),
      polling(all, poll(1, 2)),
      polling(all, poll(0, 0, 2)),
      polling(poll(0, 0, 1)),
    ],
    ["valid", "hint", "invalid", "invalid", "invalid"],
  );
});

Deno.test("a test without requests is valid", () => {
  assertEquals(judge("lin-kv --rate 0"), "valid");
});
