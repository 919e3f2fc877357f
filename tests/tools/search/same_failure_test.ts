import { assertEquals } from "@std/assert";
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import type { Rejection } from "../../../lib/tools/runner/network.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { failsInSameWay } from "../../../lib/tools/search/same_failure.ts";
import {
  historyOf,
  REFUSED,
  resultOf,
  SILENT,
} from "../../support/runner/records.ts";
import { FAILS, WRONG } from "./made_up_runs.ts";

type Changes = Partial<TestResult>;

function isSame(
  original: Changes,
  smaller: Changes,
  mustSucceed?: string,
): boolean {
  const demands = { strict: false, mustSucceed };
  return failsInSameWay(resultOf(smaller), {
    result: resultOf(original),
    demands,
  }, undefined);
}

const failing = (facts: Partial<Finding>): Changes => ({
  ...FAILS,
  findings: [{ ...WRONG, ...facts }],
});

function crash(text: string, line?: number): Changes {
  const stack = line ? [{ file: "/a.py", line, name: "f" }] : [];
  return {
    outcome: "failed",
    failure: `n0 crashed after ${Math.random()}`,
    crash: { node: "n0", atMs: 1, text, stack, how: "crashed" },
  };
}

Deno.test("a smaller run may differ in where and when it fails, and may prove more", () => {
  const original = failing({
    nodes: ["n1"],
    operations: [7],
    values: [3],
    text: "a",
  });
  assertEquals(
    isSame(
      original,
      failing({ nodes: ["n0"], operations: [1], proof: "lost-value" }),
    ),
    true,
  );
});

Deno.test("a smaller run must keep each fact that says what is wrong", () => {
  const facts: Partial<Finding> = {
    mistake: "expires-early",
    proof: "stale-value",
    type: "read",
  };
  const changes: Partial<Finding>[] = [
    { check: "other" },
    { kind: "duplicate" },
    { mistake: "omits-own" },
    { proof: "lost-value" },
    { type: "add" },
  ];
  assertEquals(isSame(failing(facts), failing(facts)), true);
  assertEquals(
    changes.filter((change) =>
      isSame(failing(facts), failing({ ...facts, ...change }))
    ),
    [],
  );
  assertEquals(isSame(failing(facts), failing({})), false);
  assertEquals(isSame(failing({}), {}), false);
});

Deno.test("malformed replies must lack the same fields, and have values of the same types", () => {
  const malformed = (keys: string[], value: unknown) =>
    failing({ kind: "malformed-reply", keys, values: [value] });
  const others = [
    malformed(["a"], 2),
    malformed(["b"], 1),
    malformed(["a"], null),
  ];
  assertEquals(others.map((other) => isSame(malformed(["a"], 1), other)), [
    true,
    false,
    false,
  ]);
});

Deno.test("crashes must be at the same line, or else have the same text apart from its numbers", () => {
  assertEquals(isSame(crash("no key a", 3), crash("no key b", 3)), true);
  assertEquals(isSame(crash("no key a", 3), crash("no key a", 4)), false);
  assertEquals(isSame(crash("no key 1"), crash("no key 2")), true);
  assertEquals(isSame(crash("no key 1"), crash("nil map")), false);
});

Deno.test("rejected output must stay, but its effects may change", () => {
  const rejections = (
    kind: Rejection["kind"] & string,
  ): Rejection[] => [{ kind, nodes: ["n0"], text: "", line: "" }];
  const ignored = { rejections: rejections("invalid-output") };
  assertEquals(
    isSame({ ...FAILS, ...ignored }, {
      ...failing({ kind: "duplicate" }),
      ...ignored,
    }),
    true,
  );
  const repeated = { ...FAILS, rejections: rejections("repeated-reply") };
  assertEquals([
    isSame(repeated, repeated),
    isSame(repeated, FAILS),
    isSame(FAILS, repeated),
  ], [true, false, false]);
});

Deno.test("a type of request that must succeed must still fail in each way", () => {
  const runWith = (...requests: object[]) => ({
    ...FAILS,
    history: historyOf(
      ...requests.map((request) => ({
        ...request,
        f: "add",
        request: { type: "add" },
      })),
    ),
  });
  const original = runWith(REFUSED, SILENT, SILENT);
  assertEquals(isSame(original, runWith(SILENT, REFUSED), "add"), true);
  assertEquals(isSame(original, runWith(REFUSED), "add"), false);
});
