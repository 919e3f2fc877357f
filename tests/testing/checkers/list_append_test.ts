/** The checker for transactions over lists. */
import { assert, assertEquals } from "@std/assert";
import type { ConsistencyModel } from "../../../lib/testing/checkers/consistency.ts";
import { checkListAppend } from "../../../lib/testing/checkers/list_append.ts";
import { Random } from "../../../lib/util/random.ts";
import { append, r, txn } from "../../support/checkers/txn_steps.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";
import {
  assertNoProblems,
  assertProblems,
  passTexts,
} from "../../support/checkers/problems.ts";

const check = (model: ConsistencyModel, ...steps: Step[]) =>
  checkListAppend(historyOf(steps), { consistencyModels: [model] });
const checkLikeElle = (model: ConsistencyModel, ...steps: Step[]) =>
  checkListAppend(historyOf(steps), {
    consistencyModels: [model],
    likeElle: true,
  });

Deno.test("lists: the options select the checks", () => {
  const passes = (names: string) =>
    names.split(" ").map((name) => `${name}: 0 transactions`);
  assertEquals(
    passTexts(check("read-atomic")),
    passes(
      "shape internal duplicates unwritten incompatible-order G1a G1b G0 G1c",
    ),
  );
  assertEquals(
    passTexts(checkLikeElle("read-uncommitted")),
    passes("shape duplicates unwritten G0"),
  );
  assertEquals(
    check("read-atomic", txn([r(7, 1)]))[0]?.kind,
    "malformed-result",
  );
});

Deno.test("lists: a read has only appended elements, each once", () => {
  assertProblems(
    check(
      "serializable",
      txn([append(7, 1)]),
      txn([append(7, 2)]),
      txn([r(7, [1, 2, 1, 3])]),
    ),
    "duplicates: duplicate, operations [2], keys [7], values [1]",
    "operation 2 (n0) read [1,2,1,3] of key 7, with 1 more than once",
    "unwritten: unsent-value, operations [2], keys [7], values [3]",
    "operation 2 (n0) read [1,2,1,3] of key 7, of which nobody appended 3",
  );
});

Deno.test("lists: a read has nothing of a failed transaction, and doesn't end inside another one", () => {
  assertProblems(
    check(
      "read-committed",
      txn([append(7, 1)], { status: "fail" }),
      txn([append(7, 2), append(7, 3)]),
      txn([r(7, [1, 2])]),
    ),
    "G1a: dirty-read, operations [2,0], keys [7], values [1]",
    "operation 2 (n0) read [1,2] of key 7, of which operation 0 appended 1, and that failed",
    "G1b: dirty-read, operations [2,1], keys [7], values [2]",
    "operation 2 (n0) read [1,2] of key 7, to which operation 1 appended more at once",
  );
});

Deno.test("lists: a read has its transaction's appends, at the end if reads are repeatable", () => {
  const missed = txn([append(7, 1), r(7, [])]);
  assertProblems(
    check("read-committed", missed),
    "internal: missing-values, operations [0], keys [7], values [1]",
    "operation 0 (n0) read [] of key 7, to which it had appended 1 itself",
  );
  assertProblems(
    check("read-atomic", missed),
    "internal: wrong-value, operations [0], keys [7], values [[]]",
    "operation 0 (n0) read [] of key 7, where it had a list that ends with [1] itself",
  );
  assertNoProblems(
    check(
      "read-committed",
      txn([append(7, 1), r(7, [1, 2])]),
      txn([append(7, 2)]),
    ).filter(({ check }) => check === "internal"),
  );
});

Deno.test("lists: a read must repeat, but Elle forgets a read of null until the next append", () => {
  const readTwice = (
    first: unknown,
  ) => [txn([append(7, 1)]), txn([r(7, first), r(7, [1])])];
  const changed = [
    "internal: wrong-value, operations [1], keys [7], values [[1]]",
    "operation 1 (n0) read [1] of key 7, where it had [] itself",
  ];
  assertProblems(check("read-atomic", ...readTwice(null)), ...changed);
  assertProblems(checkLikeElle("read-atomic", ...readTwice([])), ...changed);
  assertNoProblems(checkLikeElle("read-atomic", ...readTwice(null)));
  assertProblems(
    checkLikeElle("read-atomic", txn([r(7, null), append(7, 1), r(7, [])])),
    "internal: wrong-value, operations [0], keys [7], values [[]]",
    "operation 0 (n0) read [] of key 7, where it had [1] itself",
  );
});

Deno.test("lists: a read has nothing that its transaction appends later", () => {
  const early = txn([r(7, [1]), append(7, 1)]);
  const facts = "unsent-value, operations [0], keys [7], values [1]";
  const text =
    "operation 0 (n0) read [1] of key 7, of which it appended 1 only after that";
  assertProblems(check("read-committed", early), `internal: ${facts}`, text);
  assertProblems(checkLikeElle("read-committed", early), `G1c: ${facts}`, text);
  assertNoProblems(check("read-uncommitted", early));
  assertNoProblems(
    check("serializable", txn([append(7, 1), r(7, [1]), append(8, 1)])),
  );
});

Deno.test("lists: every read is a prefix of the first longest one", () => {
  assertProblems(
    check(
      "serializable",
      txn([append(7, 1)]),
      txn([append(7, 2)]),
      txn([r(7, [1])]),
      txn([r(7, [2])]),
    ),
    "incompatible-order: disagreement, operations [3,2], keys [7], values [[2],[1]]",
    "operation 3 (n0) read [2] of key 7, but operation 2 (n0) read [1]",
  );
});

Deno.test("lists: a transaction's elements keep their order, except for Elle", () => {
  const steps = [
    txn([append(7, 1), append(7, 2), append(7, 3)]),
    txn([r(7, [2, 1, 3])]),
  ];
  assertProblems(
    check("serializable", ...steps),
    "incompatible-order: wrong-order, operations [1,0], keys [7], values [1,2]",
    "operation 1 (n0) read [2,1,3] of key 7, to which operation 0 appended 1 before 2",
  );
  assertNoProblems(checkLikeElle("serializable", ...steps));
});

Deno.test("lists: null and [] are the same version for a lost update", () => {
  assertProblems(
    check(
      "cursor-stability",
      txn([r(7, null), append(7, 1)]),
      txn([r(7, []), append(7, 2)]),
    ),
    "lost-update: lost-update, operations [1,0], keys [7], values [null]",
    "operations 0 and 1 each read null of key 7 and then overwrote it",
  );
});

Deno.test("lists: a cycle explains each kind of dependency", () => {
  assertProblems(
    check(
      "serializable",
      txn([append(7, 1), append(8, 1)]),
      txn([append(7, 2)]),
      txn([r(7, [1, 2]), r(8, [])]),
    ),
    "G-single-item: cycle, operations [2,0,1], keys [8,7]",
    `operations 2, 0 and 1 fit no order, as each must come before the next:
operation 2 (n0) read key 8 without the 1 of operation 0;
operation 0 (n0) appended 1 to key 7, followed by the 2 of operation 1, as the read of operation 2 shows;
operation 1 (n0) appended 2 to key 7, read by operation 2`,
  );
});

Deno.test("lists: a cycle of appends names the reads that show their order", () => {
  const steps = [
    txn([append(7, 1), append(8, 1)]),
    txn([append(7, 2), append(8, 2)]),
    txn([r(7, [])]),
    txn([r(7, [1, 2])]),
    txn([r(8, [2, 1])]),
  ];
  const cycle = check("serializable", ...steps).find(({ kind }) =>
    kind === "cycle"
  );
  assertEquals(cycle?.operations?.toSorted(), [0, 1, 3, 4]);
});

/** Runs transactions one by one on lists that insert an element anywhere after their last read. */
function playCarelessLists(seed: number): Step[] {
  const random = new Random(seed, "lists");
  const lists = [7, 8].map((key) => ({
    key,
    elements: [] as number[],
    readCount: 0,
  }));
  return Array.from({ length: 8 }, (_, element) =>
    txn(lists.flatMap((list) => {
      const { key, elements, readCount } = list;
      if (random.chance(0.3)) return [];
      if (random.chance(0.3)) {
        list.readCount = elements.length;
        return [r(key, [...elements])];
      }
      const offset = random.int(elements.length - readCount + 1);
      elements.splice(readCount + offset, 0, element);
      return [append(key, element)];
    })));
}

Deno.test("lists: the operations of a cycle need no other reply to be impossible", () => {
  const findCycle = (steps: Step[]) =>
    check("strict-serializable", ...steps).find(({ kind }) => kind === "cycle");
  let cycles = 0;
  for (let seed = 0; seed < 200; seed++) {
    const steps = playCarelessLists(seed);
    const shown = findCycle(steps)?.operations;
    if (shown === undefined) continue;
    cycles++;
    const unanswered = steps.map((step, i): Step =>
      shown.includes(i) ? step : { ...step, status: "info", result: undefined }
    );
    assert(findCycle(unanswered), `seed ${seed}`);
  }
  assert(cycles > 50);
});

Deno.test("lists: a transaction may read between its own appends", () => {
  assertNoProblems(
    check(
      "serializable",
      txn([append(7, 1)]),
      txn([append(7, 2), r(7, [1, 2]), append(7, 3), r(7, [1, 2, 3])]),
    ),
  );
});

Deno.test("lists: a failed transaction, or reads that disagree, order nothing", () => {
  const crossed = [
    txn([append(7, 2), append(8, 2)]),
    txn([r(7, [1, 2]), r(8, [2, 1])]),
  ];
  const first = [append(7, 1), append(8, 1)];
  assertEquals(
    check("read-uncommitted", txn(first), ...crossed).at(-1)?.kind,
    "cycle",
  );
  assertNoProblems(
    check("read-uncommitted", txn(first, { status: "fail" }), ...crossed),
  );
  assertNoProblems(
    check("read-uncommitted", txn(first), ...crossed, txn([r(7, [2])])),
  );
});
