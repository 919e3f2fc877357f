import { assert, assertEquals } from "@std/assert";
import {
  findJsonDifference,
  isEqualInAnyOrder,
  mayBeReordered,
} from "../../../lib/testing/checkers/json_difference.ts";

Deno.test("findJsonDifference: ignores the order of fields, but not of items", () => {
  assertEquals(
    findJsonDifference({ a: 1, b: [2] }, { b: [2], a: 1 }),
    undefined,
  );
  assertEquals(findJsonDifference([1, 2], [2, 1]), {
    path: "[0]",
    values: [1, 2],
  });
});

Deno.test("findJsonDifference: names the path as JavaScript would", () => {
  const withHolder = (holder: string) => ({
    locks: { "a b": [0, { holder }] },
  });
  assertEquals(findJsonDifference(withHolder("ann"), withHolder("bob")), {
    path: '.locks["a b"][1].holder',
    values: ["ann", "bob"],
  });
});

Deno.test("findJsonDifference: finds a part that either side lacks, and different types", () => {
  assertEquals(findJsonDifference({}, { constructor: 1 })?.values, [
    undefined,
    1,
  ]);
  assertEquals(findJsonDifference([null], [])?.values, [null, undefined]);
  assertEquals(findJsonDifference([], {}), { path: "", values: [[], {}] });
  assertEquals(findJsonDifference({}, null), { path: "", values: [{}, null] });
});

Deno.test("isEqualInAnyOrder: ignores order at every depth, but counts repeated items", () => {
  assert(isEqualInAnyOrder({ a: [[1, 2], [0, 3]] }, { a: [[3, 0], [2, 1]] }));
  assert(!isEqualInAnyOrder([1, 1, 2], [1, 2, 2]));
});

Deno.test("mayBeReordered: also ignores the order within a string, at every depth", () => {
  assert(mayBeReordered({ a: ["1,2", "x"] }, { a: ["x", "2,1"] }));
  assert(!isEqualInAnyOrder("1,2", "2,1"));
  assert(!mayBeReordered("1,2", "1,3"));
});
