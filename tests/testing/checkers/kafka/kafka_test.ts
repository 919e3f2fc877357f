/** The checker for logs. */
import { assert, assertEquals } from "@std/assert";
import type { Finding } from "../../../../lib/testing/checkers/history.ts";
import {
  checkLogs,
  measurePollLags,
} from "../../../../lib/testing/checkers/kafka.ts";
import {
  commit,
  FINAL,
  list,
  LOST,
  poll,
  REFUSED,
  send,
} from "../../../support/checkers/kafka_steps.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";
import {
  assertNoProblems,
  assertProblems,
  passTexts,
} from "../../../support/checkers/problems.ts";

/** Returns the findings of one check. */
function check(name: string, ...steps: Step[]): Finding[] {
  const findings = checkLogs(historyOf(steps)).filter(({ check }) =>
    check === name
  );
  assert(findings.length > 0, `there is no check "${name}"`);
  return findings;
}

Deno.test("logs: offsets are integers from 0, and polls return lists of pairs", () => {
  assertEquals(
    passTexts(
      check(
        "shape",
        send("a", 0),
        send("b", 2n ** 60n),
        poll(0, null),
        commit(0),
        list(-1),
      ),
    ),
    ["shape: 5 operations"],
  );
  assertProblems(
    check("shape", send("a", -1)),
    "shape: malformed-result, operations [0], values [-1]",
    "operation 0, a send at n0, was answered by -1",
  );
  const invalid = [
    send("a", "1"),
    poll(0, 1),
    poll(0, [[0, "a"], [1]]),
    poll(0, [[-1, "a"]]),
    poll(0, [null]),
    poll(0, [], { result: [] }),
    list(0, { result: { k: 0, l: 0.5 } }),
  ];
  for (const step of invalid) {
    assertEquals(check("shape", step)[0]?.outcome, "fail");
  }
});

Deno.test("logs: a reply has only the requested keys", () => {
  assertProblems(
    check(
      "unrequested",
      poll(0, [], { value: {} }),
      list(0, { value: ["a", "b"] }),
      list(0),
      poll(0, []),
    ),
    'unrequested: malformed-result, operations [0], keys ["k"]',
    `n0's reply to operation 0, poll, has key "k", but the requested keys are: none`,
    'unrequested: malformed-result, operations [1], keys ["k"]',
    `n0's reply to operation 1, committed, has key "k", but the requested keys are: "a", "b"`,
  );
});

Deno.test("logs: an offset has one message", () => {
  assertProblems(
    check("offsets", send("a", 0), send("b", 0), poll(0, [[0, "c"]])),
    'offsets: disagreement, operations [1,0], keys ["k"], values ["b","a"]',
    'messages "a" and "b" of key "k" both got offset 0, in operations 0 and 1',
    'offsets: disagreement, operations [2,0], keys ["k"], values ["c","a"]',
    'offset 0 of key "k" has "a" in operation 0, but "c" in operation 2',
  );
});

Deno.test("logs: each extra offset of a message is reported once", () => {
  assertProblems(
    check("duplicates", send("a", 0), poll(1, [[1, "a"]]), poll(1, [[1, "a"]])),
    'duplicates: duplicate, operations [1,0], keys ["k"], values ["a"]',
    '"a" of key "k" has offset 0 in operation 0, but 1 in operation 1',
  );
});

Deno.test("logs: a polled message must have been sent by the end of the poll, and not refused", () => {
  const polled = poll(0, [[0, "a"]], { completedAt: 4 });
  const facts =
    'unsent: unsent-value, operations [0], keys ["k"], values ["a"]';
  const start = 'operation 0, a poll at n0, has "a" of key "k", which';
  assertProblems(check("unsent", polled), facts, `${start} nobody sent`);
  assertProblems(
    check("unsent", polled, send("a", 0, { invokedAt: 5 })),
    facts,
    `${start} nobody sent before`,
  );
  assertProblems(
    check("unsent", polled, send("a", 0, REFUSED)),
    facts.replace("[0]", "[0,1]"),
    `${start} operation 1 failed to send`,
  );
  assertNoProblems(
    check("unsent", polled, send("a", 0, REFUSED), send("a", 0, LOST)),
  );
});

Deno.test("logs: the offsets of a poll increase from the requested one", () => {
  assertProblems(
    check("order", poll(2, [[1, "a"], [2n, "b"], [2, "b"]])),
    'order: wrong-order, operations [0], keys ["k"], values [1]',
    'operation 0, a poll at n0, has offset 1 of key "k" where it is to be 2 or more',
    'order: wrong-order, operations [0], keys ["k"], values [2]',
    'operation 0, a poll at n0, has offset 2 of key "k" where it is to be 3 or more',
  );
});

Deno.test("logs: successive sends to one process and log get increasing offsets", () => {
  assertProblems(
    check("order", send("a", 1), send("b", 1)),
    'order: wrong-order, operations [1,0], keys ["k"], values [1,1]',
    'operation 1, a send at n0, got offset 1 of key "k", after operation 0 had got 1 there',
  );
  for (const other of [{ completedAt: 2 }, { node: "n1" }, { key: "l" }]) {
    assertNoProblems(check("order", send("a", 1, other), send("b", 0)));
  }
  const unknown = { incarnation: undefined };
  assertNoProblems(
    check("order", send("a", 1, unknown), send("b", 0, unknown)),
  );
});

Deno.test("logs: a poll skips nothing between the requested offset and its last one", () => {
  const sends = [send("a", 0), send("b", 1), send("c", 2)];
  assertProblems(
    check("skipped", ...sends, poll(0, [[2, "c"]])),
    'skipped: missing-values, operations [3,0], keys ["k"], values ["a"]',
    'operation 3, a poll at n0, skips message "a" of key "k", to which operation 0 gave offset 0',
  );
  assertNoProblems(
    check(
      "skipped",
      ...sends,
      poll(1, [[1, "b"]]),
      poll(0, []),
      poll(0, [[2, "c"]], { value: {} }),
    ),
  );
});

Deno.test("logs: each poll that skips a message is reported", () => {
  const sends = [send("a", 0), send("b", 1), send("c", 2)];
  const polls = [poll(0, [[2, "c"]]), poll(1, [[2, "c"]])];
  const findings = check("skipped", ...sends, ...polls);
  assertEquals(findings.map(({ values }) => values), [["a"], ["b"]]);
});

Deno.test("logs: a node's final polls return all confirmed messages from their first offset on", () => {
  assertProblems(
    check("lost", send("a", 0), poll(0, [], FINAL)),
    'lost: missing-values, operations [1,0], keys ["k"], values ["a"]',
    `n0's final polls lack "a", which operation 0 sent to offset 0 of key "k"`,
  );
  assertNoProblems(
    check(
      "lost",
      send("a", 0),
      send("b", 1),
      poll(1, [], { ...FINAL, ...LOST }),
      poll(1, [[1, "b"]], FINAL),
      poll(2, [], FINAL),
    ),
  );
  assertNoProblems(check("lost", send("a", 0, { probe: true })));
});

Deno.test("logs: losses are undecided until a final poll of a written log returns nothing at all", () => {
  const unfinished = [
    poll(0, []),
    poll(0, [], { ...FINAL, ...LOST }),
    poll(0, [], { ...FINAL, value: { l: 0 } }),
    poll(0, [[0, "a"]], { ...FINAL, value: { k: 0, l: 0 } }),
  ];
  for (const step of unfinished) {
    assertProblems(
      check("lost", send("a", 0), step),
      "lost (unknown): no-final-read",
      "no node answered its final polls until there was nothing more",
    );
  }
});

Deno.test("logs: a listed offset above 0 must have been committed by the end of the listing", () => {
  for (
    const other of [
      commit(1),
      commit(2, { invokedAt: 0 }),
      commit(1, { ...REFUSED, invokedAt: 0 }),
    ]
  ) {
    assertProblems(
      check("committed", list(1), other),
      'committed: unsent-value, operations [0], keys ["k"], values [1]',
      'operation 0, a list of committed offsets at n0, says 1 of key "k", which nobody committed',
    );
  }
  assertNoProblems(
    check(
      "committed",
      list(0),
      list(1, { completedAt: 4 }),
      commit(1, LOST),
      commit(1),
    ),
  );
});

Deno.test("logs: a process lists no lower offset than it had confirmed", () => {
  assertProblems(
    check("committed", commit(0), list(undefined)),
    'committed: stale-read, operations [1,0], keys ["k"], values [null,0]',
    'operation 1, a list of committed offsets at n0, says nothing of key "k", after operation 0 had it at 0',
  );
  assertEquals(check("committed", commit(2), commit(1), list(1))[0]?.values, [
    1,
    2,
  ]);
  for (const other of [{ completedAt: 2 }, { node: "n1" }]) {
    assertNoProblems(check("committed", commit(1, other), list(0)));
  }
  const unknown = { incarnation: undefined };
  assertNoProblems(check("committed", commit(1, unknown), list(0, unknown)));
});

Deno.test("logs: at the end, every node lists the highest confirmed offset", () => {
  const elsewhere = { ...FINAL, node: "n1" };
  assertProblems(
    check("committed", commit(0), list(undefined, elsewhere)),
    'committed: stale-read, operations [1,0], keys ["k"], values [null,0]',
    `n1's committed offset of key "k" is missing at the end, but n0 confirmed 0 in operation 0`,
  );
  assertProblems(
    check("committed", commit(2), commit(2), commit(1), list(1, elsewhere)),
    'committed: stale-read, operations [3,0], keys ["k"], values [1,2]',
    `n1's committed offset of key "k" is 1 at the end, but n0 confirmed 2 in operation 0`,
  );
  assertNoProblems(check("committed", list(undefined, FINAL)));
});

Deno.test("pollsBehind returns the age of the oldest message that each regular poll missed", () => {
  const polls = [
    poll(0, []),
    poll(0, [[0, "a"]]),
    poll(1, []),
    poll(2, []),
    poll(0, [], FINAL),
    poll(0, [], { probe: true }),
  ].map((step) => ({ ...step, invokedAt: 10 }));
  assertEquals(
    measurePollLags(historyOf([send("a", 0), send("b", 1), ...polls])),
    [
      9,
      7,
      7,
      0,
    ],
  );
});

Deno.test("logs: one node's final polls don't make up for another's", () => {
  const findings = check(
    "lost",
    send("a", 0),
    poll(0, [[0, "a"]], FINAL),
    poll(0, [], { ...FINAL, node: "n1" }),
  );
  assertEquals(findings[0]?.operations, [2, 0]);
});
