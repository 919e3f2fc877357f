/** The expected and the found part of problems that the gallery doesn't have. */
import { scriptedKind } from "../../../support/explain/scripted_kind.ts";
import { assertEquals } from "@std/assert";
import { checkCounter } from "../../../../lib/testing/checkers/counter.ts";
import type {
  Finding,
  HistoryEntry,
} from "../../../../lib/testing/checkers/history.ts";
import { checkLogs } from "../../../../lib/testing/checkers/kafka.ts";
import { checkSet } from "../../../../lib/testing/checkers/set.ts";
import { checkTransactions } from "../../../../lib/testing/checkers/transactions.ts";
import { findContrast } from "../../../../lib/tools/diagnosis/expected/contrast.ts";

type Step = Partial<HistoryEntry> & { f: string };
type Check = (history: HistoryEntry[]) => Finding[];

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
const add = (value: number) => ({ f: "add", value });
const read = (result: unknown) => ({ f: "read", result, final: true });
const txn = (...result: unknown[][]) => ({
  f: "txn",
  value: result.map(([f, key, value]) => [f, key, f === "r" ? null : value]),
  result,
});
const ownCheck = (facts: Partial<Finding>): Check => () => [{
  check: "mine",
  outcome: "fail",
  text: "",
  ...facts,
}];

/** Each result has the expected part, and then each found one with its operation. */
const CASES: Record<string, [Check, Step[], string | undefined]> = {
  "a send and a poll disagree on an offset": [checkLogs, [
    send(7, 1),
    poll(0, [0, 7]),
  ], "one offset; 0: offset 1; 1: [0,7]"],
  "they disagree on a message": [checkLogs, [
    send(7, 0),
    send(8, 1),
    poll(0, [0, 8]),
  ], "one message; 0: offset 0; 2: [0,8]"],
  "a poll has a gap": [checkLogs, [
    send(7, 0),
    send(8, 1),
    send(9, 2),
    poll(0, [0, 7], [2, 9]),
  ], "[1,8]; 3: [2,9] after [0,7]"],
  "a poll invents a message": [checkLogs, [poll(0, [0, 7])], "not 7; 0: [0,7]"],
  "the offsets of sends fall": [
    checkLogs,
    [send(7, 1), send(8, 0)],
    "rising offsets; 0: offset 1; 1: offset 0",
  ],
  "a commit is forgotten": [checkLogs, [
    { f: "commit", value: { k: 3 } },
    { f: "committed", value: ["k"], result: { k: 0 } },
  ], "3 or more; 1: 0"],
  "a set repeats a value": [
    checkSet,
    [add(1), read([1, 1])],
    "1 once; 1: 2 copies of 1",
  ],
  "a set invents a value": [
    checkSet,
    [read([4])],
    "a list without 4; 0: a list with 4",
  ],
  "a sum is above all possible ones": [checkCounter, [add(1), {
    ...add(4),
    status: "info",
  }, read(9)], "1 to 5; 2: 9"],
  "a sum is between two possible ones": [checkCounter, [add(1), {
    ...add(4),
    status: "info",
  }, read(2)], "another sum; 2: 2"],
  "a transaction misses its own write": [checkTransactions, [
    txn(["w", 1, 5], ["r", 1, null]),
  ], "5; 0: null"],
  "a transaction invents a value": [
    checkTransactions,
    [txn(["r", 1, 5])],
    "not 5; 0: 5",
  ],
  "a user's check has no facts": [ownCheck({}), [send(1, 1)], undefined],
  "a user's check has a rule of its own": [
    ownCheck({ kind: "wrong-order", operations: [0], values: [1] }),
    [send(1, 1)],
    undefined,
  ],
  "a user's check of transactions doesn't get the built-in rules": [
    ownCheck({ kind: "duplicate", operations: [0], values: [5] }),
    [txn(["w", 1, 5])],
    undefined,
  ],
};

for (const [name, [check, steps, wanted]] of Object.entries(CASES)) {
  Deno.test(`expected and found: ${name}`, () => {
    const history = steps.map((step, index): HistoryEntry => ({
      index,
      process: "c1.0",
      node: "n0",
      incarnation: 1,
      invokedAt: 2 * index,
      completedAt: 2 * index + 1,
      status: "ok",
      final: false,
      ...step,
    }));
    const contrast = findContrast(
      check(history).find(({ outcome }) => outcome === "fail")!,
      history,
      scriptedKind(history),
    );
    const parts = contrast &&
      [
        contrast.expected,
        ...contrast.found.map(({ operation, part }) => `${operation}: ${part}`),
      ];
    assertEquals(parts?.join("; "), wanted);
  });
}
