/** The reservation for a node whose slow replies have cost it most of its requests. */
import { assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../../lib/testing/checkers/history.ts";
import {
  joinPaces,
  measurePace,
  NO_REQUESTS,
  onlyIfSlow,
} from "../../../../lib/tools/diagnosis/analysis/slow_replies.ts";
import type { Summary } from "../../../../lib/tools/diagnosis/analysis/summary.ts";
import { buildCase } from "../../../../lib/tools/diagnosis/case.ts";
import { failureNotes } from "../../../../lib/tools/diagnosis/notes.ts";
import { examine } from "../../../../lib/tools/diagnosis/examine.ts";
import {
  lateLines,
  shortfallNotes,
} from "../../../../lib/tools/diagnosis/words/remarks.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { testCommand } from "../../../support/test_command.ts";
import { endedRun } from "../../../support/verdict_lines.ts";
import { finding } from "../../../support/diagnosis/scripted_result.ts";
import { historyOf, resultOf, times } from "../../../support/runner/records.ts";

const EXERCISE = ["-w", "callbacks", "--rate=20", "--time-limit=7"];

const LATE_REPLY = {
  kind: "slow",
  node: "n0",
  ms: 6000,
  messages: [{ body: { type: "echo" } }],
} as never;

/** Returns requests whose replies take `ms` each. */
function replies(count: number, ms: number): Partial<HistoryEntry>[] {
  return times(count, { invokedAt: 1000, completedAt: 1000 + ms });
}

function paceOf(
  requests: Partial<HistoryEntry>[],
  args = EXERCISE,
  changes: Partial<TestResult> = {},
) {
  const result = resultOf({ history: historyOf(...requests), ...changes });
  return measurePace(result, { ...testCommand(args).options, seed: 1 });
}

const isSlow = (...args: Parameters<typeof paceOf>) =>
  onlyIfSlow(paceOf(...args)) !== undefined;

Deno.test("slow replies: a pass says how slow they were, and how many requests they cost", () => {
  const textOf = (requests: Partial<HistoryEntry>[]) =>
    shortfallNotes({ slowReplies: onlyIfSlow(paceOf(requests)) })[0]?.text;
  assertEquals(
    textOf([...replies(2, 1000), ...replies(10, 500)]),
    "Each reply took 500 ms or more, so Gyre could send only 12 requests instead of about 140. That proves little.",
  );
  assertEquals(
    textOf([...replies(14, 1), ...replies(13, 500)]),
    "13 replies took 500 ms or more, so Gyre could send only 27 requests instead of about 140. That proves little.",
  );
});

Deno.test("slow replies: they don't count if most requests were sent, also at a low rate", () => {
  assertEquals(isSlow([...replies(120, 1), ...replies(5, 200)]), false);
  assertEquals(isSlow(replies(7, 500), ["-w", "callbacks", "--rate=1"]), false);
});

Deno.test("slow replies: a quick node is not slow because of its start, or of missing replies", () => {
  assertEquals(isSlow(replies(12, 5)), false);
  assertEquals(isSlow([...replies(2, 800), ...replies(10, 5)]), false);
  assertEquals(isSlow(replies(12, Infinity)), false);
});

Deno.test("slow replies: a busy machine explains those that are not much longer than Gyre's delays", () => {
  const isSlowWithLag = (longestMs: number) =>
    isSlow(replies(12, 500), EXERCISE, { lag: { share: 0.5, longestMs } });
  assertEquals([isSlowWithLag(400), isSlowWithLag(50)], [false, true]);
});

Deno.test("slow replies: Gyre's own delays are not blamed for the requests that they cost", () => {
  const late = { share: 0.2, longestMs: 40, sent: 9, planned: 140 };
  const slowReplies = paceOf(replies(10, 500));
  assertEquals(
    lateLines({ late, slowReplies } as Summary)[0],
    "Gyre lacked CPU time: its timers were up to 40 ms late. That changes the figures.",
  );
});

Deno.test("slow replies: in other workloads, a node may wait for its peers", () => {
  assertEquals(isSlow(replies(12, 500), ["3b"]), false);
});

Deno.test("slow replies: a failure mentions them only if each reply was slow", () => {
  const notesOn = (requests: Partial<HistoryEntry>[], args = EXERCISE) => {
    const result = resultOf({
      outcome: "invalid",
      findings: [finding()],
      history: historyOf(...requests),
    });
    const options = { ...testCommand(args).options, seed: 1 };
    return examine(endedRun(result, options)).notes.map(({ kind }) => kind);
  };
  assertEquals(notesOn(replies(5, 500)), ["slow-replies", "needless-wait"]);
  assertEquals(notesOn([...replies(5, 500), ...replies(1, 5)]), []);
  assertEquals(notesOn(replies(1, 500)), []);
  assertEquals(notesOn(replies(5, 500), ["1"]), []);
});

Deno.test("slow replies: one that came too late gets the advice, but only in the exercise", () => {
  const run = { ...buildCase(resultOf()), causes: [LATE_REPLY] };
  const hasAdvice = (args: string[]) =>
    failureNotes(run, { ...testCommand(args).options, seed: 1 })
      .some(({ kind }) => kind === "needless-wait");
  assertEquals([hasAdvice(EXERCISE), hasAdvice(["1"])], [true, false]);
});

Deno.test("slow replies: a search adds up its seeds", () => {
  const paces = [paceOf(replies(3, 500)), paceOf(replies(2, 700))];
  assertEquals(paces.reduce(joinPaces, NO_REQUESTS), {
    planned: 280,
    sent: 5,
    slow: 5,
    atLeastMs: 500,
  });
});
