import { assertEquals } from "@std/assert";
import {
  createSubject,
  listInvolvedValues,
} from "../../../../lib/testing/causes/messages/subject.ts";
import { play, Run, upTo } from "../../../support/explain/scripted_run.ts";

Deno.test("the subject is the first finding that didn't pass and has a kind", () => {
  const run = play((run) =>
    upTo(2).forEach(() => run.operation({ f: "read" }))
  );
  const { problem, operations, isTruncated } = createSubject(run.table(), [
    { check: "passed", kind: "cycle", outcome: "pass" },
    { check: "vague" },
    { check: "failed", kind: "cycle", operations: [1, 9, 0] },
  ]);
  assertEquals([problem.check, isTruncated], ["failed", false]);
  assertEquals(operations, run.history.toReversed());
  assertEquals(createSubject(run.table()).problem, { check: "" });
});

Deno.test("a problem involves its first value, and all that its operations sent", () => {
  const run = new Run();
  run.operation({ f: "txn", value: [["w", 9, 16]] });
  run.operation({ f: "read" });
  assertEquals(listInvolvedValues(run.subject()), []);
  assertEquals(
    listInvolvedValues(run.subject({ values: [1, 2], operations: [0] })),
    [1, "w", 9, 16],
  );
});
