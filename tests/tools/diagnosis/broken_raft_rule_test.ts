/** The place of a broken rule of Raft in a verdict. */
import { assertEquals } from "@std/assert";
import { RAFT_RULES } from "../../../lib/testing/causes/rules/raft.ts";
import { findBrokenRuleInTrace } from "../../../lib/tools/diagnosis/broken_raft_rule.ts";
import { provenCause } from "../../../lib/tools/diagnosis/case.ts";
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
const write: RaftScript = (run) =>
  run.write("n0", 7, "1.1", () => run.commitAtN0());
const loseEntry: RaftScript = (run) => run.elect("n2", "n1", 2);
const read: RaftScript = (run) => run.read("n2");
/** The read has missed the write. */
const LOST_WRITE = {
  findings: [
    finding({
      kind: "not-linearizable",
      proof: "lost-value",
      operations: [1, 0],
    }),
  ],
};

/** Returns the grade of a strict test, and its notes on the rules of Raft. */
function judge(steps: RaftScript[], changes: Partial<TestResult> = {}) {
  const run = playScript((run) => steps.forEach((step) => step(run)));
  const ended = endedRun(resultOfRun(run, changes), OPTIONS, { strict: true });
  const { grade, notes } = diagnose(ended).diagnosis;
  const named = notes.filter(({ kind }) => kind in RAFT_RULES)
    .map(({ label, kind }) => `${label}: ${kind}`);
  return [grade, ...named];
}

Deno.test("a broken rule of Raft is only a hint in a pass, even with --strict", () => {
  assertEquals(judge([splitTerm, read]), ["valid", "Hint: two-leaders"]);
});

Deno.test("a broken rule of Raft is the cause of the write that it lost, and a hint beside an earlier failure", () => {
  assertEquals(judge([write, loseEntry, read], LOST_WRITE), [
    "invalid",
    "Cause: lacks-entry",
  ]);
  assertEquals(judge([write, read, loseEntry], LOST_WRITE), [
    "invalid",
    "Hint: lacks-entry",
  ]);
});

Deno.test("an earlier broken rule that has another fix is a hint below the cause", () => {
  const voteAgain: RaftScript = (run) => {
    run.grant(run.requestVote("n1", "n2", 1));
    run.grant(run.requestVote("n0", "n2", 1));
  };
  assertEquals(judge([voteAgain, write, loseEntry, read], LOST_WRITE), [
    "invalid",
    "Cause: lacks-entry",
    "Hint: two-votes",
  ]);
});

Deno.test("a broken rule of Raft is the cause of a crash that follows its append at once, whenever the machine started", () => {
  const tellRival: RaftScript = (run) => run.append("n2", "n0", 1, []);
  const crashAt = (t: number) =>
    judge([splitTerm, tellRival], {
      ...crashed("AssertionError"),
      pipeEvents: [{ t, e: "exit", node: "n0", text: "AssertionError" }],
      startUs: 500_000,
    });
  assertEquals(crashAt(510), ["failed", "Cause: two-leaders"]);
  assertEquals(crashAt(1010), ["failed", "Hint: two-leaders"]);
});

Deno.test("a broken rule of Raft explains neither wrong output nor an earlier error", () => {
  const noteWith = (changes: Partial<TestResult>) =>
    judge([write, loseEntry, read], { ...LOST_WRITE, ...changes })[1];
  const errorAt = (atMs: number) => ({
    threadError: { node: "n0", atMs, text: "KeyError" },
  });
  const rejections = [rejection({ kind: "repeated-reply", operations: [] })];
  assertEquals(noteWith({ rejections }), "Hint: lacks-entry");
  assertEquals(noteWith(errorAt(0)), "Hint: lacks-entry");
  assertEquals(noteWith(errorAt(1000)), "Cause: lacks-entry");
});

Deno.test("shrinking may remove the entry that took a lost one's place", () => {
  const replaceEntry: RaftScript = (run) => run.append("n2", "n1", 2, [2]);
  const causeWith = (step: RaftScript) => {
    const run = playScript((run) => [write(run), step(run), read(run)]);
    return provenCause(resultOfRun(run, LOST_WRITE));
  };
  assertEquals(
    judge([write, replaceEntry, read], LOST_WRITE)[1],
    "Cause: replaced-entry",
  );
  assertEquals([replaceEntry, loseEntry].map(causeWith), [
    "lacks-entry",
    "lacks-entry",
  ]);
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
