/** The labels of marked messages, and the messages around an error. */
import { assertEquals } from "@std/assert";
import type { Mark } from "../../../lib/testing/causes/pointers.ts";
import { splitMarksByLine } from "../../../lib/tools/diagnosis/marks_by_line.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import {
  LOST,
  type Run,
  type Script,
  upTo,
} from "../../support/explain/scripted_run.ts";
import { examined } from "../../support/diagnosis/diagnosed.ts";
import {
  finding,
  frame,
  resultOf,
} from "../../support/diagnosis/scripted_result.ts";

function labelsIn(script: Script, changes: Partial<TestResult>): string[] {
  const { marks } = examined(resultOf(script, changes));
  return marks.toSorted((a, b) => a.m - b.m).flatMap(({ m, labels }) =>
    labels.map(({ kind, text }) => `#${m} ${kind}: ${text}`)
  );
}

Deno.test("labels: only the failed read lacks the value, and the addition is not named", () => {
  const script: Script = (
    run,
  ) => [
    run.operation({ f: "add", value: 7 }),
    run.operation({ f: "read", result: [] }),
  ];
  const findings = [
    finding({
      check: "set",
      kind: "missing-values",
      operations: [1, 0],
      values: [7],
    }),
  ];
  assertEquals(labelsIn(script, { findings, causes: [] }), [
    "#3 lacks-value: lacks the value 7",
  ]);
});

Deno.test("labels: a call is doubtful if its node was also serving another request", () => {
  const call = (run: Run) =>
    run.call("n0", "lin-kv", { type: "read", key: "k" });
  const changes = { findings: [finding()], causes: [] };
  assertEquals(
    labelsIn((run) => run.operation({ f: "add" }, () => call(run)), changes),
    ["#3 operation: operation 0"],
  );
  assertEquals(
    labelsIn(
      (run) =>
        run.operation(
          { f: "add" },
          () => run.operation({ f: "add" }, () => call(run)),
        ),
      changes,
    ),
    ["#2 node-call: may serve another request", "#5 operation: operation 0"],
  );
});

Deno.test("labels: an unanswered request and a lost message say so", () => {
  const script: Script = (
    run,
  ) => [
    run.operation({ f: "add", unanswered: "timeout" }),
    run.send("n1", "n2", {}, LOST),
  ];
  assertEquals(
    labelsIn(script, { findings: [finding()], causes: [], isShort: true }),
    ["#0 no-reply: no reply in time", "#1 lost: lost"],
  );
});

Deno.test("marks: the inputs before the blamed node's uncaught error come first", () => {
  const script: Script = (
    run,
  ) => [run.operation({ f: "add" }), run.send("n2", "n1")];
  const threadError = { node: "n1", atMs: 1, text: "boom" };
  const { marks } = examined(
    resultOf(script, { findings: [finding()], causes: [], threadError }),
  );
  assertEquals(marks.map(({ m }) => m).sort(), [0, 1, 2]);
});

Deno.test("marks: a lost message from another line gets only one mark", () => {
  const run = examined(
    resultOf((run) => upTo(3).forEach(() => run.send("n0", "n1", {}, LOST))),
  );
  const marks = [0, 1].map((m): Mark => ({
    m,
    role: "lost",
    labels: [],
    alike: [2],
  }));
  const senders = { stacks: [[frame(1)], [frame(2)]], byMessage: [0, 0, 1] };
  assertEquals(
    splitMarksByLine({ ...run, marks }, senders).marks.map(({ m }) => m),
    [0, 2, 1],
  );
});
