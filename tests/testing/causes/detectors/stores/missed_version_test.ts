import { assert, assertEquals } from "@std/assert";
import type { Facts } from "../../../../../lib/testing/checkers/facts.ts";
import { explainsProblem } from "../../../../../lib/testing/causes/detectors/stores/missed_version.ts";
import {
  createMessage,
  Run,
} from "../../../../support/explain/scripted_run.ts";

interface Circumstances extends Facts {
  key?: string;
  results?: unknown[];
}

/** By default, the problem is about the value 70 of the log 9, and so is the key. */
function explains(
  missed: unknown,
  actual: unknown,
  { key = "log-9", results = [], ...problem }: Circumstances = {},
): boolean {
  const run = new Run();
  const operations = results.map((result) =>
    run.operation({ f: "send", value: 1000, result }).index
  );
  const subject = run.subject({
    keys: [8, 9],
    values: [70],
    operations,
    ...problem,
  });
  return explainsProblem(
    { request: createMessage({ key }), missed, actual },
    subject,
  );
}

Deno.test("a key that is named after another log explains nothing", () => {
  assertEquals(
    ["log-9", "logs", "log-3"].map((key) => explains([70], [], { key })),
    [true, true, false],
  );
  assert(explains([70], [], { key: "log-3", keys: [] }));
});

Deno.test("a list or a record must have lost one of the problem's values", () => {
  assert(explains([70], [1], { results: [5, 5] }));
  assert(explains({ last: 70 }, { last: 1 }));
  assert(!explains([70], [70, 1]));
  assert(!explains([1], []));
});

Deno.test("a duplicate needs a counter that is within 1 of it in both versions", () => {
  const twice = { results: [5, 5] };
  assert(explains(6, 4, twice));
  assert(explains({ a: 99, next: 5 }, { a: 99, next: 5 }, twice));
  assert(explains(1, undefined, { results: [0, 0] }));
  assert(!explains(7, 5, twice));
  assert(!explains(5, 3, twice));
  assert(!explains({ a: 5, next: 98 }, { a: 5, next: 99 }, twice));
});

Deno.test("a plain value needs the problem's key, and must be missing or be the result", () => {
  assertEquals([70, 71].map((missed) => explains(missed, undefined)), [
    true,
    false,
  ]);
  assert(!explains(70, undefined, { key: "logs" }));
  assertEquals([3, 4].map((actual) => explains(70, actual, { results: [3] })), [
    true,
    false,
  ]);
  assert(!explains(70, 3, { results: [3], kind: "missing-values" }));
});

Deno.test("a record in place of one with the same fields explains no missing value, as it may wrap a counter", () => {
  const missing = { kind: "missing-values" } as const;
  assert(!explains({ next: 70, by: "n0" }, { by: "n1", next: 69 }, missing));
  assert(!explains('{"next":70}', '{"next":69}', missing));
  assert(explains({ a: 70 }, { b: 69 }, missing));
  assert(explains({ a: 1, b: 70 }, { a: 1 }, missing));
  assert(explains({ last: 70 }, undefined, missing));
});
