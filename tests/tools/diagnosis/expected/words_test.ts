/** The whole words of each rule that contrasts an expected reply with the found one. */
import { assertEquals } from "@std/assert";
import type { Expectations } from "../../../../lib/tools/diagnosis/expected/expectation.ts";
import { LOGS } from "../../../../lib/tools/diagnosis/expected/logs.ts";
import {
  CALLBACKS,
  COUNTER,
  SET,
} from "../../../../lib/tools/diagnosis/expected/simple.ts";
import { TRANSACTIONS } from "../../../../lib/tools/diagnosis/expected/transactions.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";

type Case = [
  kind: keyof Expectations,
  values: unknown[],
  Step[],
  string | undefined,
];

/** Checks texts of the form "expected | rule | operation: found …". The first operation is the wrong one. */
function check(rules: Expectations, cases: Case[]) {
  for (const [kind, values, steps, expected] of cases) {
    const history = historyOf(steps);
    const [first, other] = [history[0]!, history.at(-1)!];
    const others = history.slice(1);
    const words = rules[kind]!({
      check: "",
      first,
      other,
      others,
      key: "k",
      values,
    });
    const text = words && [
      words.expected,
      words.rule,
      ...words.found.map(([{ index }, part]) => `${index}: ${part}`),
    ].join(" | ");
    assertEquals(text, expected);
  }
}

const reads = (...results: unknown[]) =>
  results.map((result) => ({ f: "read", result }));

Deno.test("counters: each rule names its sums", () => {
  const sum = "a read returns the sum of the additions at all nodes";
  check(COUNTER, [
    ["wrong-sum", [2, 1, 3], reads(2), `another sum | ${sum} | 0: 2`],
    ["wrong-sum", [2, 3, 3], reads(2), `3 | ${sum} | 0: 2`],
    [
      "stale-read",
      [1, 2],
      reads(1, 2),
      "2 or more | the counter only grows | 0: 1",
    ],
    [
      "disagreement",
      [],
      reads(1, 2),
      "the same sum | in the end, all nodes agree | 1: 2 | 0: 1",
    ],
  ]);
});

Deno.test("callbacks: a wrong count is contrasted with its range, if there is a count", () =>
  check(CALLBACKS, [
    [
      "kept-callback",
      [3, 0, 1],
      reads(3),
      "0 to 1 | a callback is pending until its reply or its timeout | 0: 3",
    ],
    ["wrong-value", [], reads(3), undefined],
  ]));

Deno.test("sets: each rule names its value, and counts the others", () =>
  check(SET, [
    [
      "missing-values",
      [7],
      reads(undefined),
      "a list with 7 | every message must reach every node | 0: []",
    ],
    [
      "stale-read",
      [7],
      reads([1]),
      "a list with 7 | a node keeps what it has acknowledged or returned | 0: 1 other value",
    ],
    [
      "disagreement",
      [7],
      reads([1, 2]),
      "a list with 7 | in the end, all nodes have the same messages | 0: 2 other values",
    ],
    [
      "unsent-value",
      [7],
      reads([7]),
      "a list without 7 | a read returns only what clients have added | 0: a list with 7",
    ],
    [
      "duplicate",
      [7],
      reads([7, 1, 7]),
      "7 once | a read returns each message once | 0: 2 copies of 7",
    ],
  ]));

Deno.test("transactions: each rule names its values", () => {
  const two = [{ f: "txn" }, { f: "txn" }];
  const changed = [{ f: "txn", value: [["w", 1, 2]], result: [["w", 1, 3]] }];
  check(TRANSACTIONS, [
    [
      "wrong-value",
      [1, 2],
      two,
      "2 | a transaction sees its own earlier writes and reads | 0: 1",
    ],
    [
      "unsent-value",
      [1],
      two,
      "not 1 | a read returns only what was written before | 0: 1",
    ],
    [
      "stale-read",
      [1, 2],
      two,
      "not 1 | the node already had the later value 2 | 0: 1",
    ],
    [
      "missing-values",
      [1],
      two,
      "a list with 1 | a transaction sees its own appends | 0: a list without 1",
    ],
    [
      "duplicate",
      [1],
      two,
      "1 once | each append happens once | 0: 1 more than once",
    ],
    [
      "disagreement",
      [1, 2],
      two,
      "one order of writes | all nodes apply the writes to a key in the same order | 1: 2 | 0: 1",
    ],
    [
      "lost-update",
      [1],
      two,
      "different reads | of two updates of a key, the later one sees the earlier one | 1: 1 | 0: 1",
    ],
    [
      "malformed-result",
      [],
      changed,
      '[["w",1,2]] | only the values of reads may change | 0: [["w",1,3]]',
    ],
  ]);
});

Deno.test("logs: each rule names its offsets, and none applies without its pairs", () => {
  const send = (value: number, result: number) => ({
    f: "send",
    value,
    result,
  });
  const poll = (from: number, ...k: number[][]) => ({
    f: "poll",
    value: { k: from },
    result: { k },
  });
  const twice =
    "one offset | a message keeps the offset that its send_ok gave it";
  check(LOGS, [
    [
      "malformed-result",
      [],
      [send(7, -1)],
      "an offset of 0 or more | a log has no negative offsets | 0: offset -1",
    ],
    [
      "wrong-order",
      [],
      [poll(1, [0, 7])],
      "offset 1 or more | a poll starts at the requested offset | 0: [0,7]",
    ],
    [
      "duplicate",
      [],
      [poll(0, [1, 7], [0, 8])],
      "rising offsets | a poll returns the messages in the order of their log | 0: [1,7],[0,8]",
    ],
    [
      "wrong-order",
      [],
      [send(7, 1), send(8, 2)],
      "rising offsets | a send appends to its log | 1: offset 2 | 0: offset 1",
    ],
    [
      "disagreement",
      [7, 8],
      [send(7, 1), send(8, 1)],
      "different offsets | each offset of a log has one message | 1: offset 1 | 0: offset 1",
    ],
    [
      "disagreement",
      [7, 8],
      [send(7, 1), poll(0, [1, 8])],
      "one message | a poll returns pairs of offset and message, as send_ok gave them | 1: [1,8] | 0: offset 1",
    ],
    ["disagreement", [7, 8], [send(7, 1), poll(0, [2, 8])], undefined],
    [
      "duplicate",
      [7],
      [poll(0, [2, 7]), send(7, 1)],
      `${twice} | 1: offset 1 | 0: [2,7]`,
    ],
    ["duplicate", [7], [poll(0, [2, 7]), send(8, 1)], undefined],
    ["duplicate", [7], [poll(0), send(7, 1)], undefined],
    [
      "unsent-value",
      [7],
      [poll(0, [1, 7])],
      'not 7 | no client had stored that for key "k" | 0: [1,7]',
    ],
    [
      "unsent-value",
      [7],
      [{ f: "list", result: { k: [[1, 7]] } }],
      'not 7 | no client had stored that for key "k" | 0: 7',
    ],
    [
      "stale-read",
      [1, 2],
      reads(1, 2),
      "2 or more | n0 had confirmed that offset in operation 1 | 0: 1",
    ],
  ]);
});
