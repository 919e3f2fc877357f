/** The words of the rules that contrast an expected reply with the found one. */
import { scriptedKind } from "../../../support/explain/scripted_kind.ts";
import { assertEquals } from "@std/assert";
import type { Finding } from "../../../../lib/testing/checkers/history.ts";
import { findContrast } from "../../../../lib/tools/diagnosis/expected/contrast.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";
import { finding } from "../../../support/diagnosis/scripted_result.ts";

function contrastIn(steps: Step[], facts: Partial<Finding>) {
  const history = historyOf(steps);
  return findContrast(
    finding({
      operations: history.map(({ index }) => index),
      keys: ["k"],
      ...facts,
    }),
    history,
    scriptedKind(history),
  );
}

/** Returns the headline, the expected part and the found parts. */
function partsIn(steps: Step[], facts: Partial<Finding>) {
  const contrast = contrastIn(steps, facts);
  return contrast &&
    [
      contrast.headline,
      contrast.expected,
      ...contrast.found.map(({ part }) => part),
    ];
}
const send = (value: number, result: number) => ({
  f: "send",
  key: "k",
  value,
  result,
});
const poll = (from: number, ...k: number[][]) => ({
  f: "poll",
  value: { k: from },
  result: { k },
});
const txn = { f: "txn" };

Deno.test("logs: a poll that starts early or doesn't rise is wrong by itself", () => {
  const facts = { check: "order", kind: "wrong-order", values: [] } as const;
  assertEquals(partsIn([send(7, 0), poll(1, [0, 7])], facts), [
    "a poll asked for offset 1, but got offset 0",
    "offset 1 or more",
    "[0,7]",
  ]);
  const repeated = [poll(0, [0, 7], [1, 8], [1, 9])];
  assertEquals(partsIn(repeated, facts), [
    "a poll returned offset 1 after offset 1",
    "rising offsets",
    "[1,8],[1,9]",
  ]);
  assertEquals(contrastIn(repeated, facts)?.proof, [1, 1]);
});

Deno.test("logs: only a negative offset of a send is contrasted as malformed", () => {
  const facts = {
    check: "shape",
    kind: "malformed-result",
    values: [],
  } as const;
  assertEquals(partsIn([send(7, -1)], facts), [
    'a send to key "k" got offset -1',
    "an offset of 0 or more",
    "offset -1",
  ]);
  assertEquals(
    [partsIn([send(7, 0)], facts), partsIn([{ f: "poll", result: -1 }], facts)],
    [undefined, undefined],
  );
});

Deno.test("logs: two sends share an offset, and one poll may repeat a message", () => {
  assertEquals(
    partsIn([send(8, 0), send(7, 0)], {
      check: "offsets",
      kind: "disagreement",
      values: [8, 7],
    }),
    [
      'messages 7 and 8 of key "k" both got offset 0',
      "different offsets",
      "offset 0",
      "offset 0",
    ],
  );
  assertEquals(
    partsIn([poll(0, [0, 7], [1, 7])], {
      check: "duplicates",
      kind: "duplicate",
      values: [7],
    }),
    ['message 7 of key "k" is at two offsets', "one offset", "[0,7] and [1,7]"],
  );
});

Deno.test("logs: a message is missing only from a poll that asked for its offset, and lacks that", () => {
  const facts = { check: "lost", kind: "missing-values", values: [8] } as const;
  const gap = [poll(0, [0, 7], [2, 9]), send(8, 1)];
  assertEquals(contrastIn(gap, facts)?.proof, [0, 2]);
  assertEquals(partsIn([send(8, 1), poll(1)], facts), [
    'a poll left out message 8 of key "k"',
    "[1,8]",
    "nothing",
  ]);
  assertEquals(
    partsIn(gap, { ...facts, check: "unseen" })?.[0],
    'no poll returned message 8 of key "k"',
  );
  for (const other of [poll(2), poll(0, [1, 9]), send(9, 2)]) {
    assertEquals(partsIn([send(8, 1), other], facts), undefined);
  }
});

Deno.test("transactions: each built-in check gets its rule", () => {
  const checks = [
    "shape",
    "internal",
    "unwritten",
    "G1a",
    "G1b",
    "G1c",
    "duplicates",
    "lost-update",
    "agreement",
    "monotonic",
    "own-writes",
    "incompatible-order",
  ];
  for (const check of checks) {
    assertEquals(partsIn([txn], { check, kind: "duplicate", values: [5] }), [
      undefined,
      "5 once",
      "5 more than once",
    ]);
  }
});

Deno.test("transactions: a dirty read says what became of its writer", () => {
  const ruleWith = (status: "ok" | "fail") =>
    contrastIn([txn, { ...txn, status }], {
      check: "G1a",
      kind: "dirty-read",
      values: [5],
    })?.rule;
  assertEquals(ruleWith("fail"), "operation 1 wrote that, but failed");
  assertEquals(
    ruleWith("ok"),
    "operation 1 wrote that, but changed the key again before its end",
  );
});

Deno.test("transactions: each kind of problem shows its own values", () => {
  const partsOf = (kind: NonNullable<Finding["kind"]>, ...values: unknown[]) =>
    partsIn([txn, txn], { check: "internal", kind, values })?.slice(1);
  assertEquals(partsOf("wrong-value", 5), ["not 5", "5"]);
  assertEquals(partsOf("missing-values", 5), [
    "a list with 5",
    "a list without 5",
  ]);
  assertEquals(partsOf("disagreement", 5, 6), [
    "one order of writes",
    "6",
    "5",
  ]);
  assertEquals(partsOf("lost-update", 5), ["different reads", "5", "5"]);
  assertEquals(
    contrastIn([txn], {
      check: "monotonic",
      kind: "stale-read",
      values: [5, 6],
    })?.rule,
    "the node already had the later value 6",
  );
});

Deno.test("counters: a sum at either end of the range is not in a gap", () => {
  const expectedFor = (...values: number[]) =>
    contrastIn([{ f: "read" }], { check: "counter", kind: "wrong-sum", values })
      ?.expected;
  assertEquals(
    [
      expectedFor(0, 1, 5),
      expectedFor(1, 1, 5),
      expectedFor(5, 1, 5),
      expectedFor(0, 5, 5),
    ],
    ["1 to 5", "1 to 5", "1 to 5", "5"],
  );
});

Deno.test("a request without success expected its reply, unless an error may be a register's result", () => {
  const request = { type: "cas", key: "k" };
  const refused: Step = {
    f: "cas",
    status: "fail",
    code: 22,
    request,
    final: true,
  };
  const facts = { kind: "unavailable", values: [] } as const;
  assertEquals(contrastIn([refused], facts)?.found, [{
    operation: 0,
    part: "error 22",
    origin: 'operation 0, final cas key "k" at n0',
  }]);
  assertEquals(
    partsIn(
      [{ f: "cas", status: "info", unanswered: "timeout", request }],
      facts,
    ),
    [undefined, "cas_ok", "no reply in time"],
  );
  assertEquals(
    partsIn([{ f: "cas", status: "info", request }], facts),
    undefined,
  );
  const kind = "not-linearizable";
  // A user's own check may have another objection than the error.
  assertEquals(partsIn([refused], { ...facts, kind }), undefined);
  assertEquals(partsIn([refused], { ...facts, kind, check: "linearizable" }), [
    undefined,
    "one order",
    "error 22",
  ]);
});

Deno.test("a kind of finding without a rule has no contrast", () => {
  assertEquals(
    partsIn([txn], { check: "G1c", kind: "wrong-order", values: [] }),
    undefined,
  );
});
