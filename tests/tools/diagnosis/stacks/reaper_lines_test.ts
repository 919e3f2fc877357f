/** The source lines and the fixes for mistakes that are common in the callback exercise. */
import { assertEquals } from "@std/assert";
import type { CallbackMistake } from "../../../../lib/testing/checkers/facts.ts";
import { remedyMissingEntry } from "../../../../lib/tools/diagnosis/analysis/missing_entry.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import type { Script } from "../../../support/explain/scripted_run.ts";
import { diagnosed, examined } from "../../../support/diagnosis/diagnosed.ts";
import {
  finding,
  frame,
  lockedStacks,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";

const fire: Script = (run) => run.operation({ f: "fire" });
const lineOf = (line: number) => ({ file: "/main.py", line, name: "f" });

function withMistake(
  mistake: CallbackMistake,
  lines: number[],
  changes: Partial<TestResult> = {},
) {
  const problem = finding({
    check: "calls",
    mistake,
    places: lines.map(lineOf),
  });
  return resultOf(fire, { findings: [problem], ...changes });
}

function marksOf(result: TestResult, kind: string): string[] {
  return diagnosed(result).diagnosis.story.places
    .filter((place) => place.kind === kind)
    .map(({ line, label }) => `${line}: ${label}`);
}

Deno.test("callback lines: each line of a call is marked, or the method that lacks one", () => {
  const marks = (mistake: CallbackMistake, ...lines: number[]) =>
    marksOf(withMistake(mistake, lines), "callback-call");
  assertEquals(marks("called-twice", 3, 5), [
    "3: Called the callback",
    "5: Called the callback",
  ]);
  assertEquals(marks("uncalled-on-reply", 3), ["3: Should call the callback"]);
  assertEquals(marks("scan-fails", 3), ["3: The scan ended here"]);
  assertEquals(marks("never-reaps", 3), []);
});

Deno.test("callback lines: no method is blamed after a thread's error", () => {
  const threadError = { node: "n0", atMs: 1, text: "KeyError", stack: [] };
  assertEquals(
    marksOf(
      withMistake("uncalled-on-timeout", [3], { threadError }),
      "callback-call",
    ),
    [],
  );
});

Deno.test("callback lines: a repeat is needed only without a marked line", () => {
  const needsLines = (...lines: number[]) =>
    examined(withMistake("called-early", lines)).needsLines;
  assertEquals([needsLines(3), needsLines()], [false, true]);
});

Deno.test("nested lock: the verdict names both lines and a fix, instead of saying that it doesn't know", () => {
  const resultWith = (held: object) => {
    const stacks = lockedStacks("n0");
    const waits = [{ ...stacks.waits[0]!, frame: frame(7), ...held }];
    return resultOf(fire, {
      findings: [finding()],
      stacks: [{ ...stacks, waits }],
    });
  };
  const nested = resultWith({ takenAt: frame(2) });
  const { notes, caveats } = diagnosed(nested).diagnosis.story;
  const [seen, fix] = notes.filter(({ kind }) => kind === "nested-lock");
  assertEquals(
    seen?.text,
    "a thread of n0 waits at main.go:7 for a lock that it has taken at main.go:2.",
  );
  assertEquals(fix?.label, "Fix");
  assertEquals(marksOf(nested, "nested-lock"), ["2: Took the same lock"]);
  assertEquals(caveats.filter(({ kind }) => kind === "innocent-waits"), []);
  assertEquals(marksOf(resultWith({}), "nested-lock"), []);
});

Deno.test("missing entry: a KeyError needs an RPC of the exercise that is old, or was answered twice", () => {
  const remedy = (atMs: number, repliesMs: number[], f = "fire") => {
    const script: Script = (run) => {
      run.operation({ f });
      const other = run.send("n1", "n0", { msg_id: 17 });
      const rpc = run.at(1000).send("n0", "n1", { msg_id: 17 });
      const earlier = run.send("n0", "n1", { msg_id: 16 });
      for (const request of [other, earlier]) run.reply(request);
      for (const ms of repliesMs) run.at(ms).reply(rpc);
    };
    const threadError = {
      node: "n0",
      atMs,
      text: "KeyError: 17 (main.py:3)",
      stack: [],
    };
    return remedyMissingEntry(resultOf(script, { threadError }));
  };
  const advice = { kind: "skip-removed", msgId: 17 };
  assertEquals(
    [remedy(3100, []), remedy(1300, [1100, 1200])],
    [advice, advice],
  );
  assertEquals(
    [remedy(2900, [1100]), remedy(1150, [1100, 1200]), remedy(3100, [], "add")],
    [undefined, undefined, undefined],
  );
});
