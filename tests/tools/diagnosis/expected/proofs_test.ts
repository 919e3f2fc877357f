/** The rows "expected" and "found" for a reply that a few operations prove wrong. */
import { scriptedKind } from "../../../support/explain/scripted_kind.ts";
import { assertEquals } from "@std/assert";
import { checkRegisters } from "../../../../lib/testing/checkers/linearizability.ts";
import { checkListAppend } from "../../../../lib/testing/checkers/list_append.ts";
import { findContrast } from "../../../../lib/tools/diagnosis/expected/contrast.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";

type More = Partial<Step>;

const write = (value: number, more?: More): Step => ({
  f: "write",
  key: 7,
  value,
  ...more,
});
const read = (result: unknown, more?: More): Step => ({
  f: "read",
  key: 7,
  result,
  ...more,
});
const cas = (from: number, to: number, more?: More): Step => ({
  f: "cas",
  key: 7,
  value: [from, to],
  ...more,
});
const txn = (...steps: unknown[]): Step => ({
  f: "txn",
  value: steps,
  result: steps,
});
const refused = (code: number) => ({ status: "fail", code } as const);
const UNKNOWN = { status: "info" } as const;

function contrastOf(steps: readonly Step[]) {
  const history = historyOf(steps);
  const findings = steps[0]?.f === "txn"
    ? checkListAppend(history)
    : checkRegisters(history, undefined, { checkRefusals: true });
  const failure = findings.find(({ outcome }) => outcome === "fail");
  return findContrast(failure!, history, scriptedKind(history))!;
}

function rowsOf(...steps: Step[]): string {
  const { expected, rule, found } = contrastOf(steps);
  const parts = found.map(({ operation, part }) => `${operation}: ${part}`);
  return [expected, rule, ...parts].join(" | ");
}

Deno.test("each kind of proof says what was expected, why, and what was found", () => {
  assertEquals([
    rowsOf(write(1), read(undefined, refused(20))),
    rowsOf(write(1), write(2), cas(1, 3)),
    rowsOf(write(1), cas(1, 2, refused(22))),
    rowsOf(write(1, refused(11)), read(1)),
    rowsOf(read(1)),
    rowsOf(write(1), cas(1, 2, { completedAt: 4 }), cas(1, 3)),
    rowsOf(write(1, refused(20))),
    rowsOf(txn(["append", 7, 1]), txn(["r", 7, null])),
  ], [
    "1 | n0 had confirmed that in operation 0 | 1: nothing (error 20)",
    "2 | n0 had confirmed that in operation 1 | 2: cas_ok from 1",
    "cas_ok | the key has had that value since operation 0 | 1: error 22",
    "not 1 | a definite error means that operation 0 had no effect | 1: 1",
    "not 1 | a key has only the values that clients write to it | 0: 1",
    "one error 22 | only one cas can replace a value | 1: cas_ok | 2: cas_ok",
    "write_ok | error 20 is for a read or a cas, and error 22 only for a cas | 0: error 20",
    "a list with 1 | n0 had confirmed that in operation 0 | 1: nothing",
  ]);
});

Deno.test("a newer value is expected, too, only if another write may have followed", () => {
  const expectedAfter = (other: Step) =>
    contrastOf([write(1), other, read(null)]).expected;
  assertEquals(expectedAfter(write(2, UNKNOWN)), "1 or newer");
  const harmless = [
    write(1, UNKNOWN),
    write(2, refused(11)),
    write(2, { key: 8 }),
    write(2, { invokedAt: 9, completedAt: 9 }),
    write(2, { invokedAt: -2, completedAt: -1 }),
    read(undefined, UNKNOWN),
  ];
  for (const other of harmless) assertEquals(expectedAfter(other), "1");
});

Deno.test("the headline of a proof has the times of its replies", () => {
  assertEquals(
    contrastOf([write(1), read(null)]).headline,
    "n0 acknowledged the write of 1 to key 7 at 0.001 s, but a later read at n0 found nothing at 0.003 s",
  );
});
