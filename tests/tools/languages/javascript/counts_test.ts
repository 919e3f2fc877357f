/** From V8's block coverage to line counts. */
import { assertEquals } from "@std/assert";
import {
  countsOf,
  type Coverage,
  type Period,
} from "../../../../lib/tools/languages/javascript/counts.ts";
import type { Origin } from "../../../../lib/tools/languages/javascript/source_map.ts";

/** A range starts with the first text, and ends with the second. */
type Range = [from: string, to: string, count: number];

function scriptOf(...lines: string[]) {
  const code = lines.join("\n");
  const origins = lines.map((text, i) =>
    [...text.matchAll(/\w+/g)].map((
      { index },
    ): Origin => [index, "a.js", i + 1])
  );
  const toRange = ([from, to, count]: Range) => {
    const startOffset = code.indexOf(from);
    const endOffset = to
      ? code.indexOf(to, startOffset) + to.length
      : code.length;
    return { startOffset, endOffset, count };
  };
  const period = (...functions: Range[][]): Period => ({
    scripts: [{
      scriptId: "1",
      functions: functions.map((ranges) => ({ ranges: ranges.map(toRange) })),
    }],
  });
  const linesOf = (coverage: Coverage) =>
    countsOf([{ scriptId: "1", code, origins }], coverage)[0]!.lines!;
  const counts = (coverage: Coverage) =>
    Object.fromEntries(
      linesOf(coverage).map(({ line, count }) => [line, count]),
    );
  return { period, linesOf, counts };
}

const once: Range = ["", "", 1];

Deno.test("counts: only statements have one, and not the lines that open a function or a clause", () => {
  const { period, counts } = scriptOf(
    "// a comment",
    "function f() {",
    "  a(1,",
    "    b);",
    "}",
    "if (x) c(`",
    "text`);",
    "else {",
    "  d();",
    "}",
  );
  const periods = [period([once, ["else", "}", 0]], [["function", "}", 3]])];
  assertEquals(counts({ periods, cuts: [] }), { 3: 3, 6: 1, 9: 0 });
});

Deno.test("counts: after an error, a block has none until V8's next counter", () => {
  const { period, counts } = scriptOf(
    "a();",
    "b();",
    "c();",
    "if (x) {",
    "d();",
    "}",
    "e();",
  );
  const periods = [period([once])];
  const cuts = [[{ scriptId: "1", lineNumber: 1, columnNumber: 0 }]];
  assertEquals(counts({ periods, cuts }), { 1: 1, 2: 1, 5: 1, 7: 1 });
  assertEquals(counts({ periods }), { 1: 1, 5: 1, 7: 1 });
});

Deno.test("counts: the start of a try can't fail, even if the places of errors are unknown", () => {
  const { period, counts } = scriptOf("try {", "a();", "b();", "} catch {}");
  assertEquals(counts({ periods: [period([once])] }), { 1: 1, 2: 1 });
});

Deno.test("counts: a call of reject doesn't cut its block", () => {
  const { period, counts } = scriptOf("reject(e);", "a();");
  const cuts = [[{ scriptId: "1", lineNumber: 0, columnNumber: 0 }]];
  assertEquals(counts({ periods: [period([once])], cuts }), { 1: 1, 2: 1 });
});

Deno.test("counts: after a wait in a branch of an expression, even 0 is not trusted", () => {
  const { period, counts } = scriptOf("x = a ? await b : 1;", "c();");
  const periods = [period([once, ["c()", "", 0]])];
  assertEquals(counts({ periods, cuts: [] }), { 1: 1 });
});

Deno.test("counts: the periods add up, and give the times", () => {
  const { period, linesOf } = scriptOf(
    "",
    "function f() {",
    "a();",
    "}",
    "b();",
  );
  const f: Range[] = [["function", "}", 2]];
  const periods: Period[] = [
    { ...period([once], f), times: [1, 2] },
    { ...period(f), times: [10, 50] },
    // V8 leaves out an inner function that did not run, and the outer one's range covers it.
    { ...period([once]), times: [600, 601] },
  ];
  assertEquals(linesOf({ periods, cuts: [] }), [
    { line: 3, count: 4, firstMs: 1, lastMs: 50 },
    { line: 5, count: 2, firstMs: 1, lastMs: 601 },
  ]);
});
