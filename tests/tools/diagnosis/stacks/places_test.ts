/** The lines that a verdict marks for threads, locks, errors and data races. */
import { assertEquals } from "@std/assert";
import type { SourceLines } from "../../../../lib/tools/diagnosis/analysis/source_lines.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { stackMarks } from "../../../../lib/tools/diagnosis/stacks/places.ts";
import type { StackedRun } from "../../../../lib/tools/diagnosis/stacks/rule.ts";
import { STACK_RULES } from "../../../../lib/tools/diagnosis/stacks/rules.ts";

const at = (line: number, name = "handle") => ({
  file: "main.go",
  line,
  name,
  isOwn: true,
});
const stacksWith = (
  fields: object,
) => [{ node: "n0", unit: "goroutine", waits: [], threads: [], ...fields }];

/** Returns the marks of a run in which n0 is blamed, and which has broken no check. */
async function marksOf(changes: object, lines?: Partial<SourceLines>) {
  const { result } = await testProgram(
    "1 --time-limit 0.5",
    () => ({ echo }) => ({ echo }),
  );
  const changed: TestResult = { ...result, ...changes };
  const run: StackedRun = {
    causes: [],
    result: changed,
    first: changed,
    blame: { node: "n0", atMs: 0, operations: [], messages: [] },
    stacks: changed.stacks?.[0],
    lines: lines &&
      { sent: [], frequent: [], neverRan: [], stuck: [], ...lines },
    awaitsLines: false,
  };
  return STACK_RULES.flatMap((rule) => rule.places?.(run) ?? []).map((
    { line, tone, label, text },
  ) => `${line} ${tone}: ${label}: ${text}`);
}

Deno.test("marks: an unreleased lock comes first, and then the deepest thread that waits for it", async () => {
  const lock = { frame: at(5), call: "Lock", isLock: true };
  const stacks = stacksWith({
    waits: [lock, lock, { frame: at(8), call: "select", isLock: false }],
    threads: [
      [at(5), at(10)],
      [at(5), at(19, "main.gowrap1"), at(20), at(21)],
      [8, 30, 31, 32, 33].map((line) => at(line)),
    ],
  });
  assertEquals(
    await marksOf({ stacks }, { unreleased: [{ node: "n0", stack: [at(2)] }] }),
    [
      "2 blamed: Locked here: n0 never released this lock",
      "5 blamed: Waits here: 2 goroutines of n0, in Lock",
      "20 related: Leads to: main.go:5",
      "8 blamed: Waits here: 1 goroutine of n0, in select",
    ],
  );
});

Deno.test("marks: a stack that is no error's keeps only its innermost calls", () => {
  const stack = [1, 2, 3, 4].map((line) => at(line));
  const marks = stackMarks(stack, { kind: "runs", label: "Runs" });
  assertEquals(marks.map(({ line }) => line), [1, 2, 3]);
});

Deno.test("marks: without lines, a caller leads to the name of its callee", () => {
  const stack = [{ name: "store" }, { name: "handle" }];
  const [, caller] = stackMarks(stack, { kind: "crash", label: "Crashed" });
  assertEquals(caller?.brief, "Leads to store");
});

Deno.test("marks: a thread is said to run only if its node loops and its runtime can tell", async () => {
  const threads = [[at(1)]];
  const stacks = stacksWith({ threads, running: [[at(2)]] });
  assertEquals(await marksOf({ stacks, looping: "n1" }), []);
  assertEquals(await marksOf({ stacks, looping: "n0" }), [
    "2 blamed: Still runs here: A goroutine of n0",
  ]);
  assertEquals(
    await marksOf({ stacks: stacksWith({ threads }), looping: "n0" }),
    ["1 blamed: Was here: A goroutine of n0"],
  );
});

Deno.test("marks: the error of another node comes last, and is not blamed", async () => {
  const stuck = [{
    node: "n0",
    isRunning: false,
    stack: [at(1)],
    sent: "copy",
  }];
  const withError = (node: string) =>
    marksOf({}, { stuck, uncaught: { node, text: "oops", stack: [at(2)] } });
  const wait =
    '1 blamed: Waits here: n0 at the end of the run, after sending "copy"';
  assertEquals(await withError("n0"), [
    "2 blamed: n0 had an uncaught error here: oops",
    wait,
  ]);
  assertEquals(await withError("n1"), [
    wait,
    "2 related: n1 had an uncaught error here: oops",
  ]);
});

Deno.test("marks: a line with a small share of a flood is not blamed", async () => {
  const frequent = [85, 10, 5].map((count, i) => ({
    type: "copy",
    count,
    share: count / 100,
    stack: [at(i + 1)],
  }));
  const marks = await marksOf({}, { frequent });
  assertEquals(marks.map((mark) => mark.split(":")[0]), [
    "1 blamed",
    "2 blamed",
    "3 related",
  ]);
});

Deno.test("marks: data races are numbered, and an access without a line is left out", async () => {
  const races = [
    { node: "n0", accesses: [{ frame: at(1), isWrite: true }, {}] },
    { node: "n1", accesses: [{}, { frame: at(2), isWrite: false }] },
  ];
  assertEquals(await marksOf({ races }), [
    "1 blamed: Data race 1 of 2: The earlier access in n0: a write",
    "2 blamed: Data race 2 of 2: The later access in n1: a read",
  ]);
});
