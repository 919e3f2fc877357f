/** The comparison of a node's successive reads of a set. */
import { assertEquals } from "@std/assert";
import { checkSet } from "../../../lib/testing/checkers/set.ts";
import {
  hasListResult,
  ReadDiffer,
} from "../../../lib/testing/checkers/read_differ.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";
import type { ReadOptions } from "../../../lib/testing/checkers/reads.ts";
import {
  assertNoProblems,
  assertProblems,
  passTexts,
} from "../../support/checkers/problems.ts";
import { add, final, read } from "./read_steps.ts";

Deno.test("set: a read is compared with the node's previous one, in any order", () => {
  const differ = new ReadDiffer();
  const changes = historyOf([
    { f: "read", result: [1, 2, 2] },
    { f: "read", result: [3], node: "n1" },
    { f: "read", result: [2, "1", 1, { a: 1, b: 2 }] },
    { f: "read", result: [2, { b: 2, a: 1 }, 3] },
  ]).filter(hasListResult).map((read) => {
    const { added, removed, elements } = differ.advance(read);
    return [added.join(), removed.join(), elements.size];
  });
  assertEquals(changes, [
    ["1,2", "", 2],
    ["3", "", 1],
    ['"1",{"a":1,"b":2}', "", 4],
    ["3", '"1",1', 3],
  ]);
});

Deno.test("set: a read must not lack what its node returned before, even if an overlapping read lacks it", () => {
  const history = historyOf([
    { f: "add", value: 1, node: "n1" },
    { f: "read", result: [1] },
    { f: "read", result: [], completedAt: 7 },
    { f: "read", result: [] },
  ]);
  const findings = checkSet(history, { ownWrites: true });
  assertEquals(findings.map(({ operations }) => operations), [[2, 1], [3, 1]]);
});

const check = (steps: Step[], options?: ReadOptions) =>
  checkSet(historyOf(steps), options);

Deno.test("set: a read must be a list without repetitions", () => {
  assertProblems(
    check([add(1), final([1, 1]), final(7)]),
    "set: duplicate, operations [1], values [1]",
    "n0's final read contains 1 more than once",
    "set: malformed-result, operations [2], values [7]",
    "n0's final read returned 7, which is not a list",
  );
});

Deno.test("set: an element must have been sent by the end of the read, and not refused", () => {
  const refused = add(1, { status: "fail", error: "11: busy" });
  assertProblems(
    check([refused, read([1, 2, 2, 3]), add(3)]),
    "set: unsent-value, operations [1], values [1]",
    "operation 1, a read of n0, contains 1, which n0 had refused with error 11: busy",
    "set: unsent-value, operations [1], values [2]",
    "operation 1, a read of n0, contains 2, which no client sent",
    "set: unsent-value, operations [1], values [3]",
    "operation 1, a read of n0, contains 3, which no client sent before",
  );
  assertEquals(
    passTexts(
      check([read([1], { completedAt: 2 }), add(1), add(1), final([1])]),
    ),
    ["set: every final read has all 1 confirmed elements"],
  );
});

Deno.test("set: a refused element is serialized once, however many reads return it", () => {
  let serializationCount = 0;
  const value = {
    toJSON() {
      serializationCount++;
      return 1;
    },
  };
  const reads = [read([1]), read([1]), read([1])];
  const findings = check([{ f: "add", value, status: "fail" }, ...reads]);
  assertEquals([findings.length, serializationCount], [3, 1]);
});

Deno.test("set: five lost elements are listed in full", () => {
  assertProblems(
    check([...[1, 2, 3, 4, 5].map((value) => add(value)), final([])]),
    "set: missing-values, operations [5], values [1,2,3,4,5]",
    "n0's final read is missing 5 of 5 elements: 1, 2, 3, 4, 5",
  );
});

Deno.test("set: with ownWrites, a read has what its process had confirmed or returned before its start", () => {
  const options = { ownWrites: true };
  assertProblems(
    check([add(1), read([])], options),
    "set: stale-read, operations [1,0], values [1]",
    "operation 1, a read of n0, is missing 1, which n0 had confirmed in operation 0",
  );
  assertNoProblems(
    check([add(1, { completedAt: 2 }), read([]), final([1])], options),
  );
  assertProblems(
    check([add(1, { node: "n1" }), read([1]), read([])], options),
    "set: stale-read, operations [2,1], values [1]",
    "operation 2, a read of n0, is missing 1, which n0 had returned in operation 1",
  );
});

Deno.test("set: final reads must agree only with inMemory", () => {
  const steps = [
    add(1, { status: "info" }),
    add(2, { status: "info" }),
    final([1]),
    final([2], { node: "n1" }),
  ];
  assertNoProblems(check(steps));
  assertProblems(
    check(steps, { inMemory: true }),
    "set: disagreement, operations [2,3], values [2]",
    "n1's final read contains 2, but n0's doesn't",
    "set: disagreement, operations [3,2], values [1]",
    "n0's final read contains 1, but n1's doesn't",
  );
});

Deno.test("set: an unsent element is found in every read, whatever was checked before", () => {
  const wrongReads = (...steps: Step[]) =>
    check(steps).flatMap(({ operations }) => operations);
  assertEquals(wrongReads(read([1]), read([1])), [0, 1]);
  assertEquals(wrongReads(read([1]), add(1), final([1])), [0]);
});

Deno.test("set: with ownWrites, a read is compared with the last successful read", () => {
  const start = [
    add(1, { node: "n1" }),
    read([1]),
    add(2),
    read(undefined, { status: "fail" }),
  ];
  assertEquals(
    check([...start, read([2])], { ownWrites: true })[0]?.operations,
    [4, 1],
  );
  assertNoProblems(
    check([...start, read([2, 1]), final([1, 2])], { ownWrites: true }),
  );
});
