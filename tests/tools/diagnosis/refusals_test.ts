/** The calls that a service has refused in all or nearly all cases. */
import { assertEquals } from "@std/assert";
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import {
  findRefusals,
  refusalMarks,
  refusalNotes,
} from "../../../lib/tools/diagnosis/refusals.ts";
import {
  errorBody,
  play,
  type Run,
  type Script,
  upTo,
} from "../../support/explain/scripted_run.ts";

/** Lets a node call lin-kv several times. Without a `code`, the calls succeed. */
function calls(
  run: Run,
  times: number,
  type: string,
  code?: number,
  { key = "k", node = "n0" } = {},
): void {
  for (const _ of upTo(times)) {
    run.call(node, "lin-kv", { type, key }, code ? errorBody(code) : {});
  }
}

function subjectOf(script: Script, f = "read") {
  const run = play(script);
  run.operation({ f });
  return run.subject();
}

function noteOn(script: Script, f?: string): string | undefined {
  return refusalNotes(findRefusals(subjectOf(script, f)))[0]?.text;
}

Deno.test("refusals: nearly all calls of a type are counted, with their most frequent error", () => {
  const script: Script = (run) => {
    calls(run, 1, "cas");
    calls(run, 1, "cas", 11);
    calls(run, 18, "cas", 22);
    calls(run, 1, "cas", 20);
  };
  assertEquals(
    noteOn(script),
    'lin-kv refused 20 of 21 "cas" calls, for example with error 22.',
  );
  const [example] = refusalMarks(findRefusals(subjectOf(script)));
  assertEquals(example?.labels[0]?.text, "one of 20 refused calls");
});

Deno.test("refusals: a few errors, or errors among many successes, are routine", () => {
  assertEquals(noteOn((run) => calls(run, 5, "read", 20)), undefined);
  assertEquals(
    noteOn((run) => [calls(run, 20, "cas"), calls(run, 40, "cas", 22)]),
    undefined,
  );
});

Deno.test("refusals: a contested lock that is taken in the end is routine", () => {
  const spinsThenLocks = (key: string) =>
    noteOn((run) => {
      calls(run, 100, "cas", 22);
      calls(run, 1, "cas", undefined, { key });
    });
  assertEquals(spinsThenLocks("k"), undefined);
  assertEquals(spinsThenLocks("other")?.includes("100 of 101"), true);
});

Deno.test("refusals: a store that has refused all writes is named, however few they are", () => {
  const once: Script = (run) => calls(run, 1, "cas", 20);
  assertEquals(
    noteOn(once),
    'lin-kv refused the only "cas" call, with error 20.',
  );
  const [example] = refusalMarks(findRefusals(subjectOf(once)));
  assertEquals(example?.labels[0]?.text, "refused");
  assertEquals(
    noteOn((run) => [calls(run, 2, "cas", 20), calls(run, 1, "read")]),
    'lin-kv refused all 2 "cas" calls, for example with error 20.',
  );
});

Deno.test("refusals: a few are routine if another write may have stored something, or if clients send a cas", () => {
  const refuse: Script = (run) => calls(run, 2, "cas", 20);
  const write = { type: "write", key: "k" };
  assertEquals(
    [
      noteOn((run) => [refuse(run), run.call("n1", "lin-kv", write)]),
      noteOn((run) => [refuse(run), run.ask("n1", "lin-kv", write)]),
      noteOn(refuse, "cas"),
    ],
    [undefined, undefined, undefined],
  );
  const elsewhere = noteOn((run) => [
    refuse(run),
    run.call("n1", "seq-kv", write),
  ]);
  assertEquals(elsewhere?.includes("all 2"), true);
});

Deno.test("refusals: refused writes matter more than the reads that find nothing", () => {
  const note = noteOn((run) => [
    calls(run, 50, "read", 20),
    calls(run, 12, "cas", 20),
  ]);
  assertEquals(note?.includes('all 12 "cas"'), true);
});

Deno.test("refusals: a peer's errors and a truncated run are not counted", () => {
  assertEquals(
    noteOn((run) =>
      upTo(20).map(() => run.call("n0", "n1", {}, errorBody(11)))
    ),
    undefined,
  );
  const subject = subjectOf((run) => calls(run, 20, "cas", 20));
  assertEquals(findRefusals({ ...subject, isTruncated: true }), undefined);
});

Deno.test("refusals: the example is a call of the failed operation, or else its node's last", () => {
  const exampleFor = (problem: Partial<Finding>) => {
    const run = play((run) => {
      run.operation({ f: "send" }, () => {
        calls(run, 1, "cas", 20, { key: "log 1" });
        calls(run, 1, "cas", 20, { key: "log 2" });
      });
      calls(run, 1, "cas", 20, { key: "log 3" });
      calls(run, 1, "cas", 20, { key: "log 4", node: "n1" });
    });
    return findRefusals(run.subject(problem))?.example.body["key"];
  };
  assertEquals(
    [{}, { keys: ["2"] }, { keys: ["9"] }, { operations: [] }].map(exampleFor),
    ["log 1", "log 2", "log 3", "log 4"],
  );
});
