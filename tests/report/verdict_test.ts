/** The verdict that `gyre test` prints for a history. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { readArguments } from "../../lib/commands/test_options.ts";
import {
  checkHistory,
  findHints,
  outcomeOf,
} from "../../lib/runner/conclusion.ts";
import type { SentMessage } from "../../lib/runner/network.ts";
import type { TestResult } from "../../lib/runner/result.ts";
import { verdictLines } from "../../lib/report/verdict.ts";
import { createWorkload } from "../../lib/maelstrom/workloads.ts";
import type { HistoryEntry } from "../../lib/checkers/history.ts";

/** The result of a poll of two logs with one message each. */
const POLLED = { 1: [[0, 5]], 2: [[0, 6]] };

/** Returns the verdict on sequential successful operations of 1 ms each. */
function verdictOn(
  workloadName: string,
  operations: readonly (Pick<HistoryEntry, "f"> & Partial<HistoryEntry>)[],
  fields: Partial<TestResult> = {},
  nodes = "n0,n1",
): string[] {
  const command = readArguments([
    ...["-w", workloadName, "--bin", Deno.execPath(), "--nodes", nodes],
  ]);
  if (command === "help") throw new Error("not a test");
  const options = { ...command.options, seed: 1 };
  const workload = createWorkload(workloadName, options);
  const history = operations.map((operation, index): HistoryEntry => ({
    index,
    process: "c1.0",
    node: "n0",
    request: workload.request(operation),
    invokedAt: 2 * index,
    completedAt: 2 * index + 1,
    status: "ok",
    final: false,
    incarnation: 1,
    ...operation,
  }));
  const findings = checkHistory(workload, history);
  return verdictLines(
    {
      outcome: outcomeOf(findings),
      failure: undefined,
      findings,
      hints: findHints(workload, history),
      faults: [],
      causedFaults: [],
      warnings: {},
      unfinished: {},
      history,
      messages: [],
      messageCount: 0,
      messagesBetweenNodes: 0,
      idleTraffic: 0,
      loadMs: 2 * history.length,
      ...fields,
    },
    options,
    1000,
  );
}

Deno.test("the verdict counts all problems, also those that are not listed", () => {
  const ids = Array.from({ length: 100 }, () => ({ f: "generate", result: 7 }));
  const lines = verdictOn("unique-ids", ids);
  assertEquals(lines.slice(0, 2).concat(lines[5]!), [
    "Invalid: operations 0 and 1 both got 7.",
    "  operations 0 and 2 both got 7",
    "  and 94 other problems",
  ]);
});

Deno.test("equal ids that are too large for a float get a hint", () => {
  const hints = (result: unknown) =>
    verdictOn("unique-ids", [
      { f: "generate", result },
      { f: "generate", result },
    ]).filter((line) => line.startsWith("Hint: ")).length;
  assertEquals([hints(2n ** 60n), hints(2 ** 50)], [1, 0]);
});

Deno.test("kafka: a reply with keys that were not requested is valid, as in Maelstrom, but gets a hint", () => {
  const lines = verdictOn(
    "kafka",
    [
      { f: "send", key: "1", value: 5, result: 0 },
      { f: "send", key: "2", value: 6, result: 0 },
      { f: "poll", value: { 1: 0 }, result: POLLED },
      { f: "commit", value: { 1: 0 } },
      { f: "committed", value: ["2"], result: { 1: 0 } },
      { f: "poll", value: { 1: 0, 2: 0 }, result: POLLED, final: true },
      { f: "poll", value: { 1: 1, 2: 1 }, result: {}, final: true },
    ],
  );
  assertEquals(lines[0]!.split(":")[0], "Valid", lines.join("\n"));
  assertEquals(lines.slice(1), [
    `Hint: n0's reply to operation 2, poll, has key "2", but the requested keys are: "1"`,
  ]);
});

Deno.test("with idle traffic, the verdict estimates the number of messages in Maelstrom", () => {
  const headline = (idleTraffic: number) =>
    verdictOn("echo", [{ f: "echo", value: 1, result: 1 }], {
      messagesBetweenNodes: 4,
      idleTraffic,
    })[0]!;
  assertStringIncludes(headline(2), " 4.0 messages each (about 24.0 in Mael");
  assertStringIncludes(headline(0), " 4.0 messages each, 1.0 s.");
});

Deno.test("a counter that was read from seq-kv gets a hint", () => {
  const ask = (type: string, sentUs: number) => {
    const body = { type, key: "sum", msg_id: sentUs };
    const line = JSON.stringify({ src: "n0", dest: "seq-kv", body });
    return { sentUs, src: "n0", dest: "seq-kv", line };
  };
  const hints = (messages: TestResult["messages"]) =>
    verdictOn("g-counter", [
      { f: "add", value: 1 },
      { f: "read", result: 1, final: true }, // from 2 to 3 ms
    ], { messages }).filter((line) => line.startsWith("Hint: ")).length;
  assertEquals(hints([ask("read", 2500)]), 1);
  assertEquals(hints([ask("write", 2400), ask("read", 2500)]), 0);
  assertEquals(hints([ask("read", 500)]), 0);
});

Deno.test("the verdict counts only nodes that answered their last read", () => {
  const lines = verdictOn("g-counter", [
    { f: "add", value: 3 },
    { f: "read", result: 3, final: true },
    { f: "read", status: "fail", error: "22: no", final: true, node: "n1" },
  ]);
  assertStringIncludes(lines[0]!, "1 of 2 nodes returned the sum of all 1 add");
  assertEquals(lines[1], "Hint: n1 did not answer its last read: 22: no");
});

/** A message between nodes, or with a service. */
function sent(src: string, dest: string, body: object): SentMessage {
  const line = JSON.stringify({ src, dest, body });
  return { sentUs: 0, arrivedUs: 0, src, dest, line };
}

Deno.test("an invalid counter whose nodes overwrite each other's additions gets a hint", () => {
  const hints = (type: string) =>
    verdictOn("g-counter", [
      { f: "add", value: 3 },
      { f: "read", final: true, result: 1 },
    ], {
      messages: ["n0", "n1"].map((node) =>
        sent(node, "seq-kv", { type, key: "sum", value: 1 })
      ),
    }).filter((line) => line.includes("without cas"));
  assertEquals(hints("write"), [
    `Hint: n0 and n1 write the key "sum" without cas, so one can overwrite the other's change: use cas, or a key for each node`,
  ]);
  assertEquals(hints("cas"), []);
});

/** The hints on a retry storm after one broadcast to ten nodes. */
function stormHints(
  messageOf: (i: number) => unknown,
  status: HistoryEntry["status"] = "ok",
): string[] {
  return verdictOn("broadcast", [
    { f: "add", value: 0 },
    { f: "read", result: [0] },
    { f: "read", final: true, status, result: [0] },
  ], {
    messagesBetweenNodes: 600,
    messages: Array.from(
      { length: 300 },
      (_, i) =>
        sent("n0", "n1", { type: "tell", message: messageOf(i), msg_id: i }),
    ),
  }, Array.from({ length: 10 }, (_, i) => `n${i}`).join())
    .filter((line) => line.includes("storm: 300 messages per request"));
}

Deno.test("many messages are a retry storm if they are the same ones", () => {
  assertEquals(stormHints(() => 0).length, 1);
  assertEquals(stormHints((i) => i), []);
});

Deno.test("many messages are a retry storm if no last read was answered", () => {
  assertEquals(stormHints((i) => i, "info").length, 1);
});

Deno.test("the hint on unanswered last reads names all nodes", () => {
  const lines = verdictOn(
    "g-counter",
    [
      { f: "add", value: 3 },
      { f: "read", result: 3, final: true, node: "n1" },
      { f: "read", status: "info", final: true, node: "n2" },
      { f: "read", status: "info", final: true, node: "n0" },
    ],
    {},
    "n0,n1,n2",
  );
  assertEquals(
    lines[1],
    "Hint: n0 and n2 did not answer their last reads: no reply",
  );
});

/** A message that a node sent to a service, or got from it. */
function kv(node: string, sentUs: number, body: object, isReply = false) {
  const [src, dest] = isReply ? ["seq-kv", node] : [node, "seq-kv"];
  return { ...sent(src, dest, body), sentUs, arrivedUs: sentUs };
}

/** The hints on a counter whose sum is too small, with two additions. */
function hintsOnSum(fields: Partial<TestResult>): string[] {
  return verdictOn("g-counter", [
    { f: "add", value: 3 },
    { f: "add", value: 4 },
    { f: "read", final: true, result: 1 },
  ], { hints: [], ...fields }).filter((line) => line.startsWith("Hint: "));
}

Deno.test("a node that acknowledges additions after a failed cas gets a hint", () => {
  const cas = (id: number) => kv("n0", id, { type: "cas", msg_id: id });
  const failure = { type: "error", code: 22, in_reply_to: 2 };
  const messages = [cas(1), cas(2), kv("n0", 3, failure, true)];
  assertEquals(hintsOnSum({ messages }), [
    "Hint: n0 acknowledged additions although their cas had failed with error 22: read the value again, and repeat the cas",
  ]);
  assertEquals(hintsOnSum({ messages: [...messages, cas(3)] }), []);
});

Deno.test("a node that replaces its value by a smaller one after a kill gets a hint", () => {
  const write = (value: number) =>
    kv("n0", value * 1e6, { type: "write", key: "n0", value: value % 5 });
  const kill = { kind: "kill", nodes: ["n0"], fromUs: 5e6, untilUs: 6e6 };
  const causedFaults = [{ ...kill, drops: {} }] as TestResult["causedFaults"];
  assertEquals(hintsOnSum({ causedFaults, messages: [write(4), write(6)] }), [
    `Hint: n0 was killed at 5.0 s, and then replaced its value of the key "n0" by a smaller one: read the key after a restart`,
  ]);
  assertEquals(
    hintsOnSum({ causedFaults, messages: [write(1), write(9)] }),
    [],
  );
});

Deno.test("a node that doesn't read replies while a handler waits gets a hint", () => {
  const messages = (waitUs: number) =>
    [0, 2e6, 4e6].flatMap((us, id) => [
      kv("n0", us, { type: "read", msg_id: id }),
      kv("n0", us + 1000, { type: "read_ok", in_reply_to: id }, true),
      kv("n0", us + 1000 + waitUs, { type: "read", msg_id: id + 9 }),
    ]);
  assertEquals(hintsOnSum({ messages: messages(1e6) }), [
    "Hint: n0 did nothing for at least 1.0 s after each reply that it got: a handler that waits for a reply must not keep the node from reading stdin",
  ]);
  assertEquals(hintsOnSum({ messages: messages(1000) }), []);
});

Deno.test("different requests with the same msg_id get a hint, but not a retry", () => {
  const hints = (...values: number[]) =>
    verdictOn("echo", [{ f: "echo", value: 1, result: 1 }], {
      messages: values.map((value) =>
        sent("n0", "n1", { type: "tell", msg_id: 7, value })
      ),
    }).slice(1);
  assertEquals(hints(1, 2), [
    "Hint: n0 gave different requests to n1 the same 'msg_id', 7: it can't know which one a reply belongs to",
  ]);
  assertEquals(hints(1, 1), []);
});

Deno.test("a kill between two operations is shown", () => {
  const kill = { kind: "kill", nodes: ["n0"], fromUs: 1500, untilUs: 1600 };
  const lines = verdictOn("unique-ids", [
    { f: "generate", result: 1 },
    { f: "generate", result: 1 },
  ], {
    causedFaults: [{ ...kill, drops: {} }] as TestResult["causedFaults"],
  });
  assertEquals(lines.map((line) => line.slice(10, 22)).slice(1), [
    "operation 0:",
    "n0 was kille",
    "operation 1:",
  ]);
});

Deno.test("malformed replies come before the lost messages that they cause", () => {
  const text = "n0's reply is malformed";
  const fault = { kind: "malformed-reply", node: "n0", text };
  const lines = verdictOn("kafka", [
    { f: "send", key: "1", value: 5, result: 0 },
    { f: "poll", value: { 1: 0 }, result: {}, final: true },
  ], { faults: [{ ...fault, line: "{}" }] });
  assertEquals(lines, [
    `Invalid: ${text}.`,
    "  The first of 1 such message:",
    "  {}",
  ]);
});

Deno.test("a wrong sum is explained if the nodes share nothing, or use lww-kv", () => {
  assertEquals(hintsOnSum({ messages: [] }), [
    "Hint: the nodes sent no messages, so each counts for itself: keep the sum in seq-kv",
  ]);
  const write = sent("n0", "lww-kv", { type: "write", key: "sum", value: 1 });
  assertEquals(hintsOnSum({ messages: [write] }), [
    "Hint: lww-kv may lose a write if another one happens at the same time: use seq-kv",
  ]);
});
