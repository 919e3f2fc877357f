/** The place of a broken rule of Raft in a verdict. */
import { assertEquals } from "@std/assert";
import { findBrokenRuleInTrace } from "../../../lib/tools/diagnosis/broken_raft_rule.ts";
import { diagnose } from "../../../lib/tools/diagnosis/diagnose.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { testCommand } from "../../support/test_command.ts";
import { endedRun } from "../../support/verdict_lines.ts";
import { playScript, type RaftScript } from "../../support/explain/raft_run.ts";
import {
  crashed,
  finding,
  rejection,
  resultOfRun,
} from "../../support/diagnosis/scripted_result.ts";

const OPTIONS = { ...testCommand(["-w", "lin-kv"]).options, seed: 1 };

const splitTerm: RaftScript = (run) => run.elect("n2", "n1", 1).lead("n0", 1);
const read: RaftScript = (run) => run.operation({ f: "read", key: 0 });

/** Returns the grade of a strict test, and the labels of its notes on two leaders. */
function judge(steps: RaftScript[], changes: Partial<TestResult> = {}) {
  const run = playScript((run) => steps.forEach((step) => step(run)));
  const ended = endedRun(resultOfRun(run, changes), OPTIONS, { strict: true });
  const { grade, notes } = diagnose(ended).diagnosis;
  const labels = notes.filter(({ kind }) => kind === "two-leaders")
    .map(({ label }) => label);
  return [grade, ...labels];
}

Deno.test("a broken rule of Raft is only a hint in a pass, even with --strict", () => {
  assertEquals(judge([splitTerm, read]), ["valid", "Hint"]);
});

Deno.test("a broken rule of Raft is the cause of a later wrong result, and a hint beside an earlier one", () => {
  const changes = { findings: [finding()] };
  assertEquals(judge([splitTerm, read], changes), ["invalid", "Cause"]);
  assertEquals(judge([read, splitTerm], changes), ["invalid", "Hint"]);
});

Deno.test("a broken rule of Raft is the cause of its node's crash", () => {
  assertEquals(judge([splitTerm], crashed("IndexError")), ["failed", "Cause"]);
});

Deno.test("a broken rule of Raft explains neither wrong output nor an earlier error", () => {
  const labelWith = (changes: Partial<TestResult>) =>
    judge([splitTerm, read], { findings: [finding()], ...changes })[1];
  const errorAt = (atMs: number) => ({
    threadError: { node: "n0", atMs, text: "KeyError" },
  });
  assertEquals(
    labelWith({
      rejections: [rejection({ kind: "repeated-reply", operations: [] })],
    }),
    "Hint",
  );
  assertEquals(labelWith(errorAt(0)), "Hint");
  assertEquals(labelWith(errorAt(1000)), "Cause");
});

const REGISTERS = { dataKind: "registers" } as const;

Deno.test("the messages of other nodes, and of Gyre's own Raft, are not even parsed", () => {
  const ownRaft = '{"from":"n1/k3x9","prevLogTerm":0';
  for (const unfinishedJson of ['{"type":"gossip"', ownRaft]) {
    assertEquals(findBrokenRuleInTrace([unfinishedJson], REGISTERS), undefined);
  }
});

Deno.test("a simulation's trace shows a broken rule, unless its workload needs no Raft", () => {
  const run = playScript(splitTerm);
  const lines = run.trace().map((event) => JSON.stringify(event));
  assertEquals(findBrokenRuleInTrace(lines, REGISTERS)?.kind, "two-leaders");
  assertEquals(findBrokenRuleInTrace(lines, { dataKind: "set" }), undefined);
});
