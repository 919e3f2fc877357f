/** The workloads of sets. */
import { assertEquals } from "@std/assert";
import { create, draws } from "../../../support/maelstrom/workloads.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";
import {
  assertNoProblems,
  assertProblems,
} from "../../../support/checkers/problems.ts";

const add = (value: number, more?: Partial<Step>): Step => ({
  f: "add",
  value,
  ...more,
});
const read = (...result: number[]): Step => ({ f: "read", result });
const final = (...result: number[]): Step => ({
  f: "read",
  result,
  final: true,
});
const check = (...steps: Step[]) => create("g-set").check(historyOf(steps));
const lost = (...steps: Step[]) =>
  check(...steps).flatMap(({ values }) => values ?? []);

Deno.test("set workloads: a test reads, or adds the next number", () => {
  const test = create("g-set");
  assertEquals(
    [0.5, 0.49, 0.5].map((draw) => test.generate(draws(draw), 9, [])),
    [add(0), { f: "read" }, add(1)],
  );
});

Deno.test("set workloads: only a read has a result, in which null is an empty list", () => {
  for (const name of ["g-set", "broadcast"]) {
    const reply = { type: "ok", value: null, messages: null };
    assertEquals(
      ["read", "add"].map((f) => create(name).result?.({ f }, reply)),
      [[], undefined],
    );
  }
});

Deno.test("set workloads: all final reads count, or else the last other one", () => {
  assertEquals(lost(add(1), final(), final(1)), [1]);
  assertEquals(lost(add(1), read(1), read(1), read()), [1]);
  assertNoProblems(check(add(1), read(), read(), read(1, 1, 9)));
  assertEquals(
    create("g-set").checkForHints?.(historyOf([add(1), read()]))[0]
      ?.kind,
    "stale-read",
  );
});

Deno.test("set workloads: an element is required if it was acknowledged or read before the last read began", () => {
  const unsure = add(1, { status: "info" });
  assertEquals(lost(add(1, { completedAt: 2 }), final()), []);
  assertEquals(lost(add(1, { status: "fail" }), read(), final()), []);
  assertEquals(lost(unsure, read(1), final()), [1]);
  assertEquals(lost(unsure, { ...read(1), completedAt: 4 }, final()), []);
  assertEquals(lost({ ...read(1), completedAt: 2 }, unsure, final()), []);
});

Deno.test("set workloads: reads without any element decide nothing", () => {
  const text = "no final read returned an element, so nothing was checked";
  assertProblems(check(final()), "set (unknown): unchecked", text);
  assertProblems(check(read()), "set (unknown): no-final-read", text);
  assertProblems(
    check(add(1)),
    "set (unknown): no-final-read",
    "no final read succeeded",
  );
  assertNoProblems(check(add(1, { status: "info" }), final(), final(1)));
});

Deno.test("set workloads: the summary names the nodes, and counts the additions", () => {
  const steps = [add(1), add(2), read(), final(1, 2)];
  assertEquals(
    create("g-set").summary!(historyOf(steps)),
    "the other node has all 2 elements",
  );
  assertEquals(
    create("broadcast").summary!(
      historyOf([...steps, { ...final(1, 2), node: "n1" }]),
    ),
    "all 2 nodes have all 2 messages",
  );
});

Deno.test("set workloads: a read is scanned once, however many additions have failed", () => {
  let scanCount = 0;
  const result = Object.defineProperty([1], 0, {
    get() {
      scanCount++;
      return 1;
    },
  });
  const failed = [2, 3, 4].map((value) => add(value, { status: "info" }));
  const history = historyOf([
    add(1),
    ...failed,
    { f: "read", result },
    final(1),
  ]);
  scanCount = 0;
  assertNoProblems(create("g-set").check(history));
  assertEquals(scanCount, 1);
});
