/** The levels at which two runs fail in the same way. */
import { assertEquals } from "@std/assert";
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import {
  failsInSameWay,
  identifyFailure,
  isSameFailure,
  type Level,
  LEVELS,
} from "../../../lib/tools/diagnosis/failure_identity.ts";
import type { Rejection } from "../../../lib/tools/runner/network.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { finding, rejection } from "../../support/diagnosis/scripted_result.ts";
import {
  historyOf,
  REFUSED,
  resultOf,
  SILENT,
} from "../../support/runner/records.ts";

type Changes = Partial<TestResult>;

/** Whether a smaller run may replace the original. */
const isSame = (original: Changes, smaller: Changes) =>
  failsInSameWay(resultOf(original), resultOf(smaller), "evidence");

/** Returns the strictest level at which two runs fail in the same way. */
function levelOf(
  original: Changes,
  other: Changes,
  causes: readonly (string | undefined)[] = [],
): Level | undefined {
  const a = identifyFailure(resultOf(original), causes[0]);
  const b = identifyFailure(resultOf(other), causes[1]);
  return LEVELS.findLast((level) => isSameFailure(a, b, level));
}

const failing = (facts: Partial<Finding> = {}): Changes => ({
  outcome: "invalid",
  findings: [finding(facts)],
});
const FAILS = failing();

const rejecting = (...lines: Partial<Rejection>[]): Changes => ({
  outcome: "invalid",
  rejections: lines.map((line) => rejection(line)),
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
  const ignored = rejecting({ kind: "invalid-output" });
  const otherEffect = failing({ kind: "duplicate" });
  assertEquals(
    isSame({ ...FAILS, ...ignored }, { ...otherEffect, ...ignored }),
    true,
  );
  const repeated = { ...FAILS, ...rejecting({ kind: "repeated-reply" }) };
  assertEquals(
    [
      isSame(repeated, repeated),
      isSame(repeated, FAILS),
      isSame(FAILS, repeated),
    ],
    [true, false, false],
  );
  const repeats = (type: string) => rejecting({ kind: "repeated-reply", type });
  assertEquals(levelOf(repeats("add"), repeats("read")), "check");
});

Deno.test("a type of request that never succeeds must still fail in each way", () => {
  const runWith = (...requests: object[]) => ({
    ...failing({ kind: "none-succeeded", type: "add" }),
    history: historyOf(...requests.map((fields) => ({ f: "add", ...fields }))),
  });
  const original = runWith(REFUSED, SILENT, SILENT, { f: "read", code: 20 });
  assertEquals(isSame(original, runWith(SILENT, REFUSED)), true);
  assertEquals(isSame(original, runWith(REFUSED)), false);
  assertEquals(isSame(original, runWith(SILENT)), false);
  const otherCode = { ...REFUSED, code: 14 };
  assertEquals(isSame(original, runWith(SILENT, otherCode)), false);
});

Deno.test("each level tells apart one more difference", () => {
  const proven = failing({ proof: "lost-value" });
  const duplicate = failing({ kind: "duplicate" });
  assertEquals(
    [
      levelOf(FAILS, duplicate),
      levelOf(FAILS, duplicate, ["overwrite", "overwrite"]),
      levelOf(FAILS, failing({ check: "other" })),
      levelOf(proven, FAILS),
      levelOf(FAILS, proven),
    ],
    [undefined, "cause", "kind", "check", "evidence"],
  );
});

Deno.test("only two different causes tell runs with the same problem apart", () => {
  const levelWith = (...causes: (string | undefined)[]) =>
    levelOf(FAILS, FAILS, causes);
  assertEquals(levelWith("lost", "lost"), "evidence");
  assertEquals(levelWith("lost", undefined), "evidence");
  assertEquals(levelWith(undefined, "lost"), "evidence");
  assertEquals(levelWith("lost", "stale-read"), undefined);
});

Deno.test("crashes are of one kind if they share their line, or their text apart from its numbers", () => {
  const isAlike = (a: Changes, b: Changes) => levelOf(a, b) !== undefined;
  assertEquals(
    [
      isAlike(crash("no key a", 3), crash("no key b", 3)),
      isAlike(crash("no key a", 3), crash("no key a")),
      isAlike(crash("at 0xc0f, line 12"), crash("at 0xab, line 3")),
      isAlike(crash("at a.js:12"), crash("at a.js:12:5")),
    ],
    [true, true, true, true],
  );
  assertEquals(
    [
      isAlike(crash("nil map"), crash("nil pointer")),
      isAlike(crash("nil map", 3), crash("nil pointer", 4)),
    ],
    [false, false],
  );
});

Deno.test("a crash decides the kind, then a rejected line, then a finding, a hint or an early end", () => {
  const ended = (failure: string): Changes => ({ outcome: "failed", failure });
  const hinted = (facts: Partial<Finding>) => ({ hints: [finding(facts)] });
  const malformed = (value: unknown) =>
    rejecting({ kind: "malformed-reply", values: [value] });
  const isAlike = (a: Changes, b: Changes) => levelOf(a, b) !== undefined;
  assertEquals(
    [
      isAlike({ ...malformed(1), ...crash("boom") }, crash("boom")),
      isAlike({ ...FAILS, ...malformed("a") }, malformed("b")),
      isAlike(hinted({}), FAILS),
      isAlike(ended("n0 is deaf"), ended("n1 is deaf")),
    ],
    [true, true, true, true],
  );
  assertEquals(
    [
      isAlike(malformed(null), malformed({})),
      isAlike(malformed("1"), malformed(1)),
      isAlike(hinted({}), hinted({ kind: "duplicate" })),
      isAlike(ended("n0 is deaf"), ended("n0 is mute")),
    ],
    [false, false, false, false],
  );
});

Deno.test("the check's name stands for the kind of a user's finding that has none", () => {
  const named = (check: string): Changes => ({
    outcome: "invalid",
    findings: [{ check, outcome: "fail", text: "" }],
  });
  assertEquals(levelOf(named("a"), named("a")), "evidence");
  assertEquals(levelOf(named("a"), named("b")), undefined);
});

Deno.test("a check tells apart a late reply and an invalid line, the outcomes, and the set-up from the load", () => {
  const inLoad = { ...crash("boom"), history: historyOf({}) };
  assertEquals(
    [
      levelOf(rejecting({}), rejecting({ goneClient: "c1" })),
      levelOf(FAILS, { ...FAILS, outcome: "failed" }),
      levelOf(crash("boom"), inLoad),
    ],
    ["kind", "kind", "kind"],
  );
});

Deno.test("only the first failed check counts, also after a line that doesn't silence its node", () => {
  const passed = finding({ check: "first", outcome: "pass" });
  const after = (check: string): Changes => ({
    ...rejecting({ kind: "repeated-reply" }),
    findings: [passed, finding({ check })],
  });
  assertEquals(levelOf(after("a"), after("b")), "kind");
});

Deno.test("an early end after a problem, or a rejected line before a crash, is only evidence", () => {
  const rejected = rejecting({ kind: "repeated-reply" });
  assertEquals(
    [
      levelOf(FAILS, { ...FAILS, failure: "n0 is deaf" }),
      levelOf(crash("boom"), { ...rejected, ...crash("boom") }),
    ],
    ["check", "check"],
  );
});

/** Failures that differ in each part of their identity. */
const FAILURES = [
  {},
  FAILS,
  failing({ check: "other" }),
  failing({ kind: "duplicate" }),
  failing({ proof: "lost-value", values: [1n] }),
  { ...failing({ kind: "none-succeeded" }), history: historyOf(SILENT) },
  rejecting({}),
  rejecting({ goneClient: "c1" }),
  { ...FAILS, ...rejecting({ kind: "malformed-reply", values: [1n] }) },
  crash("a"),
  crash("a", 1),
  crash("b", 1),
].flatMap((changes) =>
  [undefined, "lost", "overwrite"]
    .map((cause) => identifyFailure(resultOf(changes), cause))
);

Deno.test("a stricter level never joins what a looser one separates", () => {
  for (const a of FAILURES) {
    for (const b of FAILURES) {
      const joins = LEVELS.map((level) => Number(isSameFailure(a, b, level)));
      assertEquals(joins, joins.toSorted().reverse());
    }
  }
});

Deno.test("the order of two failures matters only for their evidence", () => {
  for (const a of FAILURES) {
    for (const b of FAILURES) {
      for (const level of LEVELS.filter((level) => level !== "evidence")) {
        assertEquals(isSameFailure(a, b, level), isSameFailure(b, a, level));
      }
    }
  }
});

Deno.test("a failure stays the same when it is passed on as JSON", () => {
  for (const failure of FAILURES) {
    const copy = JSON.parse(JSON.stringify(failure));
    assertEquals(isSameFailure(failure, copy, "evidence"), true);
    assertEquals(isSameFailure(copy, failure, "evidence"), true);
  }
});
