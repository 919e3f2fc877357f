/** The findings about registers, and the cost of the search. */
import { assertEquals, assertThrows } from "@std/assert";
import {
  checkRegisters,
  isLinearizable,
  registerModel,
} from "../../../../lib/testing/checkers/linearizability.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";
import {
  assertProblems,
  passTexts,
} from "../../../support/checkers/problems.ts";

const write = (value: number, more?: Partial<Step>): Step => ({
  f: "write",
  key: 7,
  value,
  ...more,
});
const read = (result: unknown, more?: Partial<Step>): Step => ({
  f: "read",
  key: 7,
  result,
  ...more,
});
const cas = (from: number, to: number, more?: Partial<Step>): Step => ({
  f: "cas",
  key: 7,
  value: [from, to],
  ...more,
});
const refused = (
  code: number,
) => ({ status: "fail", code, error: `error ${code}` } as const);
const check = (...steps: Step[]) =>
  checkRegisters(historyOf(steps), 100, { checkRefusals: true });
const OVERLAPPING = { invokedAt: 0, completedAt: 100 };

const UNKNOWN = { status: "info" } as const;

Deno.test("registers: a conflict without a proof names its operations, and the sources of their values", () => {
  assertProblems(
    check(
      write(1, UNKNOWN),
      read(1),
      cas(1, 2, OVERLAPPING),
      cas(1, 3, OVERLAPPING),
    ),
    "linearizable: not-linearizable, operations [2,3,0], keys [7], values [1,3,1]",
    "key 7: no order explains operations 0, 2 and 3",
  );
});

Deno.test("registers: a wrong refusal without a proof is contradicted by the value that the register had", () => {
  assertProblems(
    check(write(2, UNKNOWN), read(2), write(1), cas(1, 3, refused(22))),
    "linearizable: not-linearizable, operations [3,2,1,0], keys [7], values [1,1,2,2]",
    "key 7: no order explains operations 0, 1, 2 and 3",
  );
  assertEquals(check(write(1), cas(1, 2, refused(20)))[0]?.values, [null, 1]);
  for (const code of [20, 22]) {
    assertEquals(check(write(1, refused(code)))[0]?.outcome, "fail");
  }
});

Deno.test("registers: a conflict leaves out operations that prove nothing", () => {
  const shown = (...steps: Step[]) => check(...steps)[0]?.operations;
  assertEquals(shown(read(null), write(2, refused(11)), read(1), write(1)), [
    2,
  ]);
  assertEquals(shown(write(2, { completedAt: 2 }), read(1)), [1]);
  assertEquals(shown(write(1), read(1), write(2), read(1)), [3, 2, 0]);
  assertEquals(
    shown(write(3, { invokedAt: 3, completedAt: 3 }), write(2), read(1)),
    [2, 0],
  );
});

Deno.test("registers: a pass counts operations and steps, without reads that got no reply", () => {
  const history = historyOf([
    write(1),
    read(undefined, { status: "info" }),
    read(1),
  ]);
  assertEquals(passTexts(checkRegisters(history, 2)), [
    "linearizable: key 7: 2 operations in 2 steps",
  ]);
  assertProblems(
    checkRegisters(history, 1),
    "linearizable (unknown): unchecked, keys [7]",
    "key 7: nothing found in 1 steps, the limit 'maxSteps'",
  );
  assertProblems(check(), "linearizable (unknown): unchecked", "no operations");
});

Deno.test("linearizability: a possible read is taken first, without backtracking", () => {
  const steps = [
    write(1, OVERLAPPING),
    read(null, OVERLAPPING),
    cas(1, 2, { ...OVERLAPPING, ...refused(20) }),
  ];
  assertEquals(isLinearizable(historyOf(steps), registerModel).steps, 3);
  const lenient = historyOf([
    write(1, OVERLAPPING),
    write(2, OVERLAPPING),
    read(1, OVERLAPPING),
  ]);
  assertEquals(passTexts(checkRegisters(lenient)), [
    "linearizable: key 7: 3 operations in 3 steps",
  ]);
});

Deno.test("linearizability: each set of operations is visited once per state, within growing budgets", () => {
  const writes = Array.from({ length: 8 }, () => write(1, OVERLAPPING));
  const history = historyOf([...writes, read(2, OVERLAPPING)]);
  // Each of 256 sets tries the read and a mean of 4 writes, and all but the first are undone.
  const wholeSearch = 256 * 5 + 255;
  assertEquals(
    isLinearizable(history, registerModel).steps,
    2 * 1000 + wholeSearch,
  );
  assertEquals(isLinearizable(history, registerModel, 1500).steps, 1500);
});

Deno.test("a model whose state is a Map is refused, because all its states would seem equal", () => {
  const model = {
    initial: new Map<unknown, unknown>(),
    step: (state: Map<unknown, unknown>) => state,
  };
  const check = () => isLinearizable(historyOf([write(1)]), model);
  assertThrows(check, TypeError, "'state' is a Map");
});
