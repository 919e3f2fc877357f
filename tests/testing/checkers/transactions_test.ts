/** The checker for transactions over registers. */
import { assertEquals } from "@std/assert";
import type { ConsistencyModel } from "../../../lib/testing/checkers/consistency.ts";
import { checkTransactions } from "../../../lib/testing/checkers/transactions.ts";
import { r, SLOW, txn, w } from "../../support/checkers/txn_steps.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";
import {
  assertNoProblems,
  assertProblems,
  passTexts,
} from "../../support/checkers/problems.ts";

const check = (model: ConsistencyModel, ...steps: Step[]) =>
  checkTransactions(historyOf(steps), { consistencyModels: [model] });
const checkLikeElle = (model: ConsistencyModel, ...steps: Step[]) =>
  checkTransactions(historyOf(steps), {
    consistencyModels: [model],
    likeElle: true,
  });
/** Applies the default checks, with an empty final read so that all are decided. */
const checkNodes = (...steps: Step[]) =>
  checkTransactions(historyOf([...steps, txn([], { final: true })]));
const ELSEWHERE = { node: "n1" };

Deno.test("transactions: the options select the checks", () => {
  const passes = (names: string) =>
    names.split(" ").map((name) => `${name}: 1 transactions`);
  assertEquals(
    passTexts(checkNodes()),
    passes(
      "shape internal unwritten G1a G1b G0 G1c own-writes monotonic agreement",
    ),
  );
  assertEquals(
    passTexts(checkLikeElle("read-atomic", txn([]))),
    passes("shape G1a G1b internal G0 G1c"),
  );
});

Deno.test("transactions: a reply repeats the request, with a value for each read", () => {
  const replying = (result: unknown) =>
    check("serializable", txn([w(7, 1), r(8, null)], { result }));
  assertProblems(
    replying(null),
    "shape: malformed-result, operations [0], values [null]",
    'operation 0: [["w",7,1],["r",8,null]] was answered by null',
  );
  for (const first of [null, r(7, 1), w(8, 1), w(7, 2), [...w(7, 1), 0]]) {
    assertEquals(replying([first, r(8, null)])[0]?.outcome, "fail");
  }
  assertEquals(replying([w(7, 1), r(8, undefined)])[0]?.outcome, "fail");
  assertEquals(replying([w(7, 1), r(8, null), r(8, null)])[0]?.outcome, "fail");
});

Deno.test("transactions: a repeated write excludes its key, and only that", () => {
  assertProblems(
    check(
      "serializable",
      txn([w(7, 1), w(7, 1), w(8, 1)]),
      txn([w(8, 1), w(7, 1)], { status: "info" }),
      txn([r(7, 5), r(9, 5)]),
    ),
    "unwritten: unsent-value, operations [2], keys [9], values [5]",
    "operation 2 (n0) read 5 of key 9, which nobody wrote",
    "unique-writes (unknown): unchecked, operations [0], keys [7], values [1]",
    "key 7 was not checked, as operation 0 wrote 1 twice: write each value only once",
    "unique-writes (unknown): unchecked, operations [1,0], keys [8], values [1]",
    "key 8 was not checked, as operations 0 and 1 both wrote 1: write each value only once",
  );
});

Deno.test("transactions: a read agrees with its transaction's earlier operations", () => {
  assertProblems(
    check("read-committed", txn([w(7, 1), r(7, 1), r(7, 2)])),
    "internal: wrong-value, operations [0], keys [7], values [2,1]",
    "operation 0 (n0) read 2 of key 7, after it had written 1 itself",
  );
  const steps = [txn([w(7, 1)]), txn([r(7, null), r(7, 1)])];
  assertProblems(
    check("read-atomic", ...steps),
    "internal: wrong-value, operations [1], keys [7], values [1,null]",
    "operation 1 (n0) read 1 of key 7, after it had read null itself",
  );
  assertNoProblems(checkLikeElle("read-atomic", ...steps));
  assertProblems(
    checkLikeElle("read-atomic", txn([r(7, 1), r(7, null)])),
    "internal: wrong-value, operations [0], keys [7], values [null,1]",
    "operation 0 (n0) read null of key 7, after it had read 1 itself",
  );
});

Deno.test("transactions: a value must have been requested by the end of its read", () => {
  assertProblems(
    check("read-committed", txn([r(7, 1)]), txn([w(7, 1)])),
    "unwritten: unsent-value, operations [0], keys [7], values [1]",
    "operation 0 (n0) read 1 of key 7, which nobody wrote before",
  );
  assertNoProblems(
    check("read-committed", txn([r(7, 1)], { completedAt: 2 }), txn([w(7, 1)])),
  );
});

Deno.test("transactions: Elle notices a read of a later own write only if another transaction reads it too", () => {
  const early = txn([r(7, 1), w(7, 1)]);
  const other = txn([r(7, 1)]);
  const facts = "unsent-value, operations [0], keys [7], values [1]";
  const text =
    "operation 0 (n0) read 1 of key 7, which it wrote only after that";
  assertProblems(check("read-committed", early), `internal: ${facts}`, text);
  assertProblems(
    checkLikeElle("read-committed", early, other),
    `G1c: ${facts}`,
    text,
  );
  assertNoProblems(checkLikeElle("read-committed", early));
  const secondRead = txn([r(7, null), r(7, 1), w(7, 1)]);
  assertNoProblems(checkLikeElle("read-committed", secondRead));
  assertNoProblems(checkLikeElle("read-committed", secondRead, other));
});

Deno.test("transactions: failed and replaced writes must not be read", () => {
  assertProblems(
    checkLikeElle(
      "read-committed",
      txn([w(7, 9), r(7, 1), r(8, 1)]),
      txn([w(7, 1)], { status: "fail" }),
      txn([w(8, 1), w(8, 2)]),
    ),
    "G1a: dirty-read, operations [0,1], keys [7], values [1]",
    "operation 0 (n0) read 1 of key 7, which operation 1 wrote, and that failed",
    "G1b: dirty-read, operations [0,2], keys [8], values [1]",
    "operation 0 (n0) read 1 of key 8, which operation 2 replaced itself",
  );
});

Deno.test("transactions: two updates after the same first read are a lost update", () => {
  assertProblems(
    check(
      "cursor-stability",
      txn([r(7, null), w(7, 1), r(7, 1), w(7, 2)]),
      txn([r(7, null), w(7, 3)]),
      txn([w(7, 4)]),
      txn([r(7, 4), w(7, 5)]),
    ),
    "lost-update: lost-update, operations [1,0], keys [7], values [null]",
    "operations 0 and 1 each read null of key 7 and then overwrote it",
  );
});

Deno.test("transactions: final reads must agree, and order the other values before theirs", () => {
  const writes = [txn([w(7, 1), w(8, 1)], SLOW), txn([w(7, 2), w(8, 2)], SLOW)];
  const mixed = txn([r(7, 2), r(8, 1)], { final: true });
  assertProblems(
    checkNodes(...writes, mixed),
    "G0: cycle, operations [0,1], keys [7,8]",
    `operations 0 and 1 fit no order, as each must come before the next:
operation 0 (n0) wrote 1 to key 7, overwritten with 2 by operation 1;
operation 1 (n0) wrote 2 to key 8, overwritten with 1 by operation 0`,
  );
  assertProblems(
    checkNodes(...writes, mixed, txn([r(7, 1)], { final: true, ...ELSEWHERE })),
    "agreement: disagreement, operations [3,2], keys [7], values [1,2]",
    "of key 7, n0 finally reads 2, but n1 1",
  );
});

Deno.test("transactions: a cycle explains each step, and shows a chain in real time as one", () => {
  assertProblems(
    checkLikeElle(
      "strict-serializable",
      txn([w(7, 1)], SLOW),
      txn([r(7, 1)]),
      txn([]),
      txn([r(7, null)]),
    ),
    "G-single-item-realtime: cycle, operations [3,0,1], keys [7]",
    `operations 3, 0 and 1 fit no order, as each must come before the next:
operation 3 (n0) read null from key 7, overwritten with 1 by operation 0;
operation 0 (n0) wrote 1 to key 7, read by operation 1;
operation 1 (n0) was answered before the start of operation 3`,
  );
});

Deno.test("transactions: a process reads the writes that it had confirmed", () => {
  assertProblems(
    checkNodes(txn([w(7, 1)]), txn([r(7, null)])),
    "own-writes: stale-read, operations [1,0], keys [7], values [null,1]",
    "operation 1 read null of key 7, after n0 had confirmed the later 1 in operation 0",
    "monotonic: stale-read, operations [1,0], keys [7], values [null,1]",
    "operation 1 read null of key 7 again, after n0 had 1 in operation 0",
  );
  for (const other of [ELSEWHERE, { completedAt: 2 }]) {
    assertNoProblems(checkNodes(txn([w(7, 1)], other), txn([r(7, null)])));
  }
  const unknown = { incarnation: undefined };
  assertNoProblems(
    checkNodes(txn([w(7, 1)], unknown), txn([r(7, null)], unknown)),
  );
});

Deno.test("transactions: a process doesn't return to a value that it has read or written", () => {
  const writes = [txn([w(7, 1)], ELSEWHERE), txn([w(7, 2)], ELSEWHERE)];
  for (const value of [1, 3]) {
    const findings = checkNodes(
      ...writes,
      txn([r(7, 1), w(7, 3)]),
      txn([r(7, 2)]),
      txn([r(7, value)]),
    );
    assertProblems(
      findings.filter(({ check }) => check !== "own-writes"),
      `monotonic: stale-read, operations [4,3], keys [7], values [${value},2]`,
      `operation 4 read ${value} of key 7 again, after n0 had 2 in operation 3`,
    );
  }
});
