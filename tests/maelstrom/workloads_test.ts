/** `gyre test` fails the histories that Maelstrom fails, and passes those that it passes. */
import { assertEquals } from "@std/assert";
import {
  readArguments,
  type TestCommand,
} from "../../lib/commands/test_options.ts";
import { createWorkload } from "../../lib/maelstrom/workloads.ts";
import {
  checkHistory,
  findHints,
  outcomeOf,
} from "../../lib/runner/conclusion.ts";
import { historyOf, type Step } from "../checkers/history.ts";

/** Returns the outcome, or "hint" for a valid history with a hint. */
function judge(args: string, ...steps: Step[]): string {
  const command = readArguments([
    "--bin",
    Deno.execPath(),
    "-w",
    ...args.split(" "),
  ]) as TestCommand;
  const options = { ...command.options, seed: 1 };
  const workload = createWorkload(options.workload, options);
  const history = historyOf(
    steps.map((step) => ({ request: workload.request(step), ...step })),
  );
  const outcome = outcomeOf(checkHistory(workload, history));
  return outcome === "valid" && findHints(workload, history).length > 0
    ? "hint"
    : outcome;
}

Deno.test("a transaction must read its own writes from read-atomic upwards, under any of Elle's names", () => {
  const txn = {
    f: "txn",
    value: [["w", 1, 1], ["r", 1, null]],
    result: [["w", 1, 1], ["r", 1, null]],
  };
  const models = ["read-atomic", "PL-SS", "PL-2", "repeatable-read", "causal"];
  assertEquals(
    models.map((model) =>
      judge(`txn-rw-register --consistency-models ${model}`, txn)
    ),
    ["invalid", "invalid", "hint", "hint", "hint"],
  );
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
  const steps: Step[] = [{ f: "add", value: 1 }, {
    f: "add",
    value: 2,
    status: "fail",
  }];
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
