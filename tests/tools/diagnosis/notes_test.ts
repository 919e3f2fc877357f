/** The hints on a valid run, and the notes on a failed one. */
import { match } from "node:assert";
import { assertEquals } from "@std/assert";
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import { buildCase } from "../../../lib/tools/diagnosis/case.ts";
import { mistakeHints, riskHints } from "../../../lib/tools/diagnosis/hints.ts";
import { waitingMarks } from "../../../lib/tools/diagnosis/waiting_marks.ts";
import { HOW_TO_PASS_ARGUMENTS } from "../../../lib/tools/diagnosis/notes.ts";
import type { Note } from "../../../lib/tools/diagnosis/words/note.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import type { Step } from "../../support/checkers/history.ts";
import type { Script } from "../../support/explain/scripted_run.ts";
import { examined } from "../../support/diagnosis/diagnosed.ts";
import {
  crashed,
  finding,
  nameMarks,
  resultOf,
} from "../../support/diagnosis/scripted_result.ts";

const notesIn = (script: Script, changes: Partial<TestResult> = {}) =>
  examined(resultOf(script, changes)).notes;
const textsOf = (kind: string, notes: readonly Note[]) =>
  notes.filter((note) => note.kind === kind).map(({ text }) => text);
const nothing = () => {};

Deno.test("hints: each strict check gives its first problem, up to five", () => {
  const hints = [..."aabcdef"].map((check, i) =>
    finding({ check, text: `${check}${i}\nrow` })
  );
  const notes = notesIn(nothing, { hints });
  assertEquals(textsOf("strict-check", notes), ["a0", "b2", "c3", "d4", "e5"]);
  assertEquals(notes[0], {
    label: "Hint",
    kind: "strict-check",
    check: "a",
    text: "a0",
    rows: ["row"],
  });
});

Deno.test("hints: reads that are all null count only beside a strict check's hint", () => {
  const nullReads = (values: unknown[], hints = [finding()]) => {
    const result = [["w", 1, 5], ...values.map((value) => ["r", 1, value])];
    const script: Script = (run) => {
      run.operation({ f: "txn", value: result, result });
      run.operation({ f: "txn", value: result, status: "fail" });
    };
    return textsOf(
      "null-reads",
      mistakeHints(buildCase(resultOf(script, { hints }))),
    );
  };
  assertEquals(nullReads([null, null]), [
    "all 2 reads in transactions returned null",
  ]);
  assertEquals(nullReads([null]), []);
  assertEquals(nullReads([null, 5]), []);
  assertEquals(nullReads([null, null], []), []);
});

Deno.test("hints: a final read without success names its nodes", () => {
  const hintsAfter = (...steps: object[]) =>
    textsOf(
      "final-read",
      notesIn((run) =>
        steps.forEach((step) =>
          run.operation({ f: "read", final: true, ...step })
        )
      ),
    );
  const failed = { status: "fail", code: 11, error: "error 11" };
  assertEquals(hintsAfter({ unanswered: "timeout" }), [
    "n0 did not answer its last read: no reply",
  ]);
  assertEquals(hintsAfter({ ...failed, node: "n1" }, failed), [
    "n0 and n1 failed their last reads: error 11",
  ]);
  assertEquals(
    hintsAfter({}, { ...failed, final: false }, { ...failed, f: "poll" }),
    [],
  );
});

Deno.test("hints: a message before init is a risk, and no mistake", () => {
  const heldBack = { src: "n0", dest: "n1", body: { type: "hi" } };
  const result = resultOf(nothing, { heldBack });
  match(
    textsOf("held-back", riskHints(result)).join(),
    /^n0 sent "hi" to n1 before n1 had answered "init"/,
  );
  assertEquals(mistakeHints(buildCase(result)), []);
});

Deno.test("notes: a program that prints its usage gets advice only if it never served a request", () => {
  const usage = crashed("usage: node FILE");
  assertEquals(textsOf("usage", notesIn(nothing, usage)), [
    HOW_TO_PASS_ARGUMENTS,
  ]);
  assertEquals(
    textsOf("usage", notesIn((run) => run.operation({ f: "echo" }), usage)),
    [],
  );
});

Deno.test("notes: a node that sent nothing is named if another node contradicts it", () => {
  const neverSent = (
    script: Script,
    facts: Partial<Finding> = {},
    node = "n1",
  ) => {
    const both: Script = (run) => {
      run.operation({ f: "read" });
      run.operation({ f: "write", node });
      script(run);
    };
    return textsOf(
      "never-sent",
      notesIn(both, { findings: [finding({ operations: [0, 1], ...facts })] }),
    );
  };
  assertEquals(neverSent((run) => run.send("n0", "n1")), [
    "n1 sent nothing to any node or service during the whole run.",
  ]);
  assertEquals(neverSent((run) => run.send("n1", "lin-kv")), []);
  assertEquals(neverSent(nothing, { check: "unique-ids" }), []);
  assertEquals(neverSent(nothing, {}, "n0"), []);
});

Deno.test("notes: a node that ignores one type of request is named if it goes on with others", () => {
  const neverAnswered = (...steps: Step[]) => {
    const script: Script = (run) =>
      steps.forEach((step) => run.operation(step));
    return textsOf(
      "never-answered",
      notesIn(script, { findings: [finding({ kind: "none-succeeded" })] }),
    );
  };
  const ignored = { f: "read", unanswered: "timeout" } as const;
  assertEquals(neverAnswered(ignored, { f: "add" }, ignored), [
    'n0 answered other requests, but none of its 2 "read" requests.',
  ]);
  assertEquals(neverAnswered(ignored, { f: "add" }), []);
  assertEquals(neverAnswered(ignored, ignored, { f: "add", node: "n1" }), []);
  assertEquals(neverAnswered(ignored, ignored, { f: "read" }), []);
});

Deno.test("notes: a failed set-up shows its request, and the node's last call after it", () => {
  const marksAfter = (script: Script) => {
    const findings = [
      finding({ kind: "no-set-up", nodes: ["n0"], operations: [] }),
    ];
    const run = buildCase(resultOf(script, { findings }));
    return nameMarks(waitingMarks(run), run.table);
  };
  const init: Script = (run) => run.ask("c0", "n0", { type: "init" });
  const call: Script = (run) => run.ask("n0", "lin-kv", { type: "read" });
  assertEquals(
    marksAfter((
      run,
    ) => [init(run), call(run), call(run), run.send("n1", "n0")]),
    ["context: c0>n0 init #0", "last: n0>lin-kv read #2"],
  );
  assertEquals(marksAfter((run) => [call(run), init(run)]), []);
});
