/** The checker for counters. */
import { assertEquals } from "@std/assert";
import { checkCounter } from "../../../lib/testing/checkers/counter.ts";
import type { ReadOptions } from "../../../lib/testing/checkers/reads.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";
import {
  assertNoProblems,
  assertProblems,
  passTexts,
} from "../../support/checkers/problems.ts";
import { add, final, read } from "./read_steps.ts";

const maybeAdd = (value: number) => add(value, { status: "info" });
const check = (steps: Step[], options?: ReadOptions) =>
  checkCounter(historyOf(steps), options);

/** Returns the results from -9 to 9 that a read may have after some steps. */
function allowed(
  steps: Step[],
  options: ReadOptions = {},
  more: Partial<Step> = {},
): number[] {
  return Array.from({ length: 19 }, (_, i) => i - 9).filter((result) =>
    check([...steps, read(result, more)], options).every(({ outcome }) =>
      outcome !== "fail"
    )
  );
}

Deno.test("counter: a read may include any addition that was requested by its end", () => {
  assertEquals(allowed([add(2), add(-1)]), [-1, 0, 1, 2]);
  assertEquals(allowed([add(4, { invokedAt: 6 }), add(1, { invokedAt: 5 })]), [
    0,
    1,
  ]);
});

Deno.test("counter: with ownWrites, a read includes what its process had confirmed before its start", () => {
  const options = { ownWrites: true };
  assertEquals(allowed([add(2), add(-1)], options), [1]);
  for (
    const other of [{ completedAt: 2 }, { node: "n1" }, { incarnation: 2 }]
  ) assertEquals(allowed([add(1, other)], options), [0, 1]);
  const unknown = { incarnation: undefined };
  assertEquals(allowed([add(1, unknown)], options, unknown), [0, 1]);
});

Deno.test("counter: with ownWrites, reads don't decrease unless an addition is negative", () => {
  const options = { ownWrites: true };
  assertProblems(
    check([maybeAdd(1), add(0), read(1), read(0)], options),
    "counter: stale-read, operations [3,2], values [0,1]",
    "operation 3, a read of n0, returned 0, but n0 had returned 1 in operation 2",
  );
  assertEquals(allowed([maybeAdd(1), read(1)], options), [1]);
  assertEquals(allowed([maybeAdd(1), read(1, { completedAt: 4 })], options), [
    0,
    1,
  ]);
  assertEquals(allowed([maybeAdd(1), maybeAdd(-1), read(1)], options), [
    -1,
    0,
    1,
  ]);
});

Deno.test("counter: a wrong read mentions additions that were refused before its end", () => {
  const facts = "counter: wrong-sum, operations [0], values [3,0,0]";
  const text =
    "operation 0, a read of n0, returned 3, but the sum was between 0 and 0 at that time";
  const refused = (invokedAt: number) => add(3, { status: "fail", invokedAt });
  assertProblems(
    check([
      read(3, { completedAt: 1 }),
      refused(1),
      read(0, { status: "fail", invokedAt: 0 }),
    ]),
    facts,
    text,
  );
  assertProblems(
    check([read(3), refused(0), refused(5)]),
    facts,
    `${text}, without the additions that were refused`,
  );
});

Deno.test("counter: up to three possible sums are listed, and more are given as a range", () => {
  const start = "n0's final read returned 3, but the sum of all additions is";
  const end = "as 2 additions may or may not have happened";
  assertProblems(
    check([maybeAdd(0), final(3)]),
    "counter: wrong-sum, operations [1], values [3,0,0]",
    `${start} 0`,
  );
  const explain = (...adds: Step[]) => check([...adds, final(3)])[0]?.text;
  assertEquals(
    explain(maybeAdd(1), maybeAdd(1)),
    `${start} 0 or 1 or 2, ${end}`,
  );
  assertEquals(
    explain(maybeAdd(1), maybeAdd(4)),
    `${start} between 0 and 5, and never 3, ${end}`,
  );
  assertEquals(
    explain(maybeAdd(1), maybeAdd(-4)),
    `${start} between -4 and 1, ${end}`,
  );
  assertEquals(
    explain(add(4), maybeAdd(1), maybeAdd(4)),
    `${start} between 4 and 9, ${end}`,
  );
});

Deno.test("counter: a result must be a safe integer", () => {
  assertProblems(
    check([final("1")]),
    'counter: malformed-result, operations [0], values ["1"]',
    `n0's final read returned "1", which is not an integer`,
  );
  for (const huge of [1e17, 10n ** 17n]) {
    assertEquals(
      check([final(huge)])[0]?.text,
      `n0's final read returned ${huge}, which is not a possible sum`,
    );
  }
});

Deno.test("counter: final reads must agree only with inMemory", () => {
  const steps = [maybeAdd(1), final(0), final(1, { node: "n1" })];
  assertEquals(passTexts(check(steps)), ["counter: 2 final reads"]);
  assertProblems(
    check(steps, { inMemory: true }),
    "counter: disagreement, operations [2,1], values [1,0]",
    "n1's final read returned 1, but n0's 0",
  );
  assertProblems(
    check([read(0)]),
    "counter (unknown): no-final-read",
    "no final read succeeded",
  );
});

Deno.test("counter in memory: a crashed process contributes a sum that it had at some time", () => {
  const sums = (...adds: Step[]) =>
    allowed(adds, { inMemory: true }, { final: true, incarnation: 2 });
  assertEquals(sums(add(1), add(-3), add(6)), [-2, 0, 1, 4]);
  assertEquals(sums(add(1, { completedAt: 2 }), add(-3)), [-2, 0, 1]);
  assertEquals(sums(add(1, { completedAt: 3 }), add(-3)), [-3, -2, 0, 1]);
  assertEquals(sums(add(1), add(4, { incarnation: 2 })), [4, 5]);
  const unknown = { incarnation: undefined };
  assertEquals(sums(add(1, unknown), add(4, unknown)), [0, 1, 4, 5]);
});

Deno.test("counter in memory: a value that a surviving process has read is not lost", () => {
  const afterReadOn = (node: string) =>
    check([add(1), read(1, { node }), final(0, { incarnation: 2 })], {
      inMemory: true,
    });
  assertNoProblems(afterReadOn("n0"));
  assertProblems(
    afterReadOn("n1"),
    "counter: stale-read, operations [2], values [0,1]",
    "n0's final read returned 0, but 1 was returned before",
  );
});

Deno.test("counter: too many possible sums leave the check undecided", () => {
  const undecided = [
    "counter (unknown): unchecked",
    "more than 100000 sums are possible",
  ];
  const powers = Array.from({ length: 17 }, (_, i) => maybeAdd(2 ** i));
  assertProblems(check([...powers, final(0)]), ...undecided);
  assertProblems(
    check([add(500_001), add(-500_000), final(0, { incarnation: 2 })], {
      inMemory: true,
    }),
    ...undecided,
  );
});

Deno.test("counter in memory: a malformed read sets no minimum for the final ones", () => {
  for (const result of ["x", 10n ** 17n]) {
    const findings = check([read(result), final(0)], { inMemory: true });
    assertEquals(findings.map(({ kind }) => kind), ["malformed-result"]);
  }
});

Deno.test("counter in memory: a crash may lose all additions, even those that took no time", () => {
  assertEquals(
    allowed(
      [add(-3, { completedAt: 0 })],
      { inMemory: true },
      { final: true, incarnation: 2 },
    ),
    [-3, 0],
  );
});

Deno.test("counter: any number of equal uncertain additions may have happened, but no more", () => {
  for (let count = 0; count <= 8; count++) {
    const adds = Array.from({ length: count }, () => maybeAdd(1));
    const sums = Array.from({ length: count + 1 }, (_, sum) => sum);
    assertEquals(allowed(adds, {}, { final: true }), sums);
  }
});
