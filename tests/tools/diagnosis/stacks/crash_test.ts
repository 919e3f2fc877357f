/** The marks and notes of a node that has ended itself. */
import { assertEquals } from "@std/assert";
import type { NodeEnd } from "../../../../lib/tools/diagnosis/analysis/source_lines.ts";
import {
  CRASH,
  rejectionNotes,
  withPlaceOfEnd,
} from "../../../../lib/tools/diagnosis/stacks/crash.ts";
import { NO_LINES } from "../../../../lib/tools/source_lines/in_failed_run.ts";
import { examined } from "../../../support/diagnosis/diagnosed.ts";
import {
  crashed,
  frame,
  resultOf,
} from "../../../support/diagnosis/scripted_result.ts";

/** Explains a crash whose log names line 1. */
function explain(end: NodeEnd | undefined) {
  const result = resultOf(undefined, crashed("Error: timeout"));
  result.crash = { ...result.crash!, stack: [frame(1)] };
  const lines = { ...NO_LINES, end };
  const run = { ...examined(result), lines, awaitsLines: true, first: result };
  return {
    marks: CRASH.places!(run).map(({ line, tone }) => `${tone} ${line}`),
    notes: rejectionNotes(run).map(({ label }) => label),
    timeline: withPlaceOfEnd(result, lines).crash?.stack?.[0]?.line,
  };
}

Deno.test("crash: without a finding of the repeat, the log's stack is blamed", () => {
  assertEquals(explain(undefined), {
    marks: ["blamed 1"],
    notes: [],
    timeline: 1,
  });
});

Deno.test("crash: an exit is blamed, and its callers lead to it", () => {
  assertEquals(explain({ kind: "exit", stack: [frame(5), frame(9)] }), {
    marks: ["blamed 5", "related 9"],
    notes: [],
    timeline: 5,
  });
});

Deno.test("crash: an unhandled rejection blames the call without a catch, and not the call of reject", () => {
  const end: NodeEnd = {
    kind: "unhandled",
    stack: [frame(5)],
    isThrown: false,
  };
  assertEquals(explain(end), {
    marks: ["blamed 5", "related 1"],
    notes: ["Cause", "Fix"],
    timeline: 5,
  });
});

Deno.test("crash: a throw in an async handler stays blamed, and gets no advice to catch it", () => {
  assertEquals(explain({ kind: "unhandled", stack: [], isThrown: true }), {
    marks: ["blamed 1"],
    notes: ["Cause"],
    timeline: 1,
  });
});
