/** The first line of a verdict names what matters most. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { tableLines } from "../../../../lib/commands/table/table.ts";
import { findStuckNodes } from "../../../../lib/tools/diagnosis/analysis/stuck.ts";
import { gradeOf } from "../../../../lib/tools/diagnosis/analysis/summary.ts";
import { diagnosedResult } from "../../../../lib/tools/report/terminal/result_text.ts";
import { diagnosed } from "../../../support/diagnosis/diagnosed.ts";
import type { FakeProgram } from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { echo, NEVER } from "../../../support/report/advice_nodes.ts";

const ECHO = "1 --node-count 2 --time-limit 20";

/** An echo node. n1 never answers the requests with some numbers. */
const hanging = (hangs: (count: number) => boolean): FakeProgram => (node) => {
  let count = 0;
  return ({ echo }) => node.id === "n1" && hangs(++count) ? NEVER : { echo };
};

Deno.test("a stuck node leads the verdict and its row, as a warning, although the run is valid", async () => {
  const run = await testProgram(ECHO, hanging((count) => count > 3));
  assertEquals([run.verdict, gradeOf(run)], ["valid", "valid"]);
  const lead =
    "n1 seems to be stuck, although Maelstrom accepts the run on 2 nodes instead of 1";
  assert(run.text.startsWith(`Challenge 1, echo: ${lead}. `), run.text);
  const result = { ...diagnosedResult(run), lines: [] };
  assertEquals(
    tableLines(
      [{ id: "1", program: "x", result }],
      { paint: (text, grade) => `<${grade}>${text}` },
    ),
    [`1   x   <unknown>${lead}`],
  );
});

Deno.test("--strict fails for a stuck node, but not for one that drops a request", async () => {
  const stuck = await testProgram(
    `${ECHO} --strict`,
    hanging((count) => count > 3),
  );
  assertEquals([stuck.verdict, gradeOf(stuck)], ["valid", "invalid"]);
  assertEquals(stuck.row, "n1 seems to be stuck, and the test failed");
  const dropping = await testProgram(
    `${ECHO} --strict`,
    hanging((count) => count === 3),
  );
  match(
    dropping.text,
    /^Challenge 1, echo: passed on 2 nodes instead of 1, but 1 request got no reply\./,
  );
});

Deno.test("a node is stuck after its last two requests without a reply, but not after one", async () => {
  const { result } = await testProgram(ECHO, hanging((count) => count > 3));
  const unanswered = result.history.filter((one) => one.unanswered);
  const after = (count: number) =>
    findStuckNodes({
      ...result,
      history: result.history.slice(0, unanswered[count]!.index),
    });
  assertEquals([after(1), after(2)?.nodes], [undefined, ["n1"]]);
});

Deno.test("a second init_ok fails the test, and is called that", async () => {
  const twice = echo((message, _, write) => {
    write(message);
    if (message.body.type === "init_ok") write(message);
  });
  const { text, verdict, result } = await testProgram("1", twice(false));
  assertEquals(verdict, "invalid");
  match(text, /^.*answered "init" twice.*only sometimes/);
  doesNotMatch(text, /which is gone/);
  assertEquals(diagnosed(result).diagnosis.blame?.symptom?.kind, "misprint");
});

Deno.test("an error without a text is named by its code", async () => {
  const refusing = echo((message, _, write) => {
    const { type, in_reply_to } = message.body;
    const body = { type: "error", code: 11, in_reply_to };
    write(type === "init_ok" ? message : { ...message, body });
  });
  const { text } = await testProgram("1", refusing(false));
  match(text, /^.* 11\b/);
  doesNotMatch(text, /undefined/);
});

Deno.test("a deadlock also leads a run that isn't valid, if no final read succeeded", async () => {
  const { result, stuck } = await testProgram("3a", () => () => NEVER);
  assertEquals([result.outcome, stuck], ["invalid", undefined]);
  const stacks = [{ node: "n0", waits: [{ isLock: true }] }] as never;
  assertEquals(findStuckNodes({ ...result, stacks }), {
    nodes: ["n0"],
    waitsForLock: true,
  });
});

Deno.test("a node that Gyre has ended for a loop gives a table no crash to compare", async () => {
  const { result, diagnosis } = await testProgram(ECHO, (node) => () => {
    node.crash("Error: quit");
    return {};
  });
  assertEquals(diagnosis.nodeError?.isCrash, true);
  const ended = diagnosed({ ...result, outcome: "unknown", looping: "n0" });
  assertEquals(ended.diagnosis.nodeError, undefined);
});
