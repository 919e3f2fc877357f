/** The limits, the lag and the endings of a test. */
import { assertEquals } from "@std/assert";
import {
  checkEnding,
  endingOf,
  plainEnding,
  weakerPass,
} from "../../../../lib/tools/diagnosis/analysis/ending.ts";
import { isClearMiss } from "../../../../lib/tools/diagnosis/analysis/lag.ts";
import type { Reservation } from "../../../../lib/tools/diagnosis/analysis/reservations.ts";
import { gradeOf } from "../../../../lib/tools/diagnosis/analysis/summary.ts";
import { findApplicableLimits } from "../../../../lib/tools/diagnosis/analysis/summarize.ts";
import { examine } from "../../../../lib/tools/diagnosis/examine.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { testCommand } from "../../../support/test_command.ts";
import { endedRun } from "../../../support/verdict_lines.ts";
import { historyOf } from "../../../support/checkers/history.ts";
import { examined } from "../../../support/diagnosis/diagnosed.ts";
import { resultOf } from "../../../support/diagnosis/scripted_result.ts";

const options = { ...testCommand(["3d"]).options, seed: 1 };
const challenge = { id: "3d", changed: [] };

/** Summarizes a run of challenge 3d with one request, and no measured latencies. */
function summarize(
  changes: Partial<TestResult>,
  changedOptions: object = {},
  wasFree = false,
) {
  const result = resultOf(
    (run) => run.operation({ f: "read", result: [] }),
    changes,
  );
  return examine(
    endedRun(result, { ...options, ...changedOptions }, { challenge, wasFree }),
  ).summary;
}

Deno.test("limits: a figure must be below its limit", () => {
  const limitWith = (messagesBetweenNodes: number) =>
    summarize({ messagesBetweenNodes }).limits[0];
  const limit = { figure: "messagesPerOperation", limit: 30 } as const;
  assertEquals(limitWith(29), { ...limit, value: 29, met: true });
  assertEquals(limitWith(30), { ...limit, value: 30, met: false });
});

Deno.test("limits: they don't apply to a short or an invalid run, or with faults", () => {
  assertEquals(summarize({ isShort: true }).limits, []);
  assertEquals(summarize({ outcome: "invalid" }).limits, []);
  assertEquals(
    findApplicableLimits(challenge, { nemesis: ["partition"] }),
    undefined,
  );
});

Deno.test("limits: fewer requests or a longer recovery inflate the messages per operation", () => {
  const isInflated = (changed: object, messagesBetweenNodes = 30) =>
    summarize({ messagesBetweenNodes }, changed).inflated !== undefined;
  const { timeLimitMs, rate, recoveryMs } = options;
  assertEquals(
    [
      {},
      { timeLimitMs: timeLimitMs - 1 },
      { rate: rate - 1 },
      { recoveryMs: recoveryMs + 1 },
    ].map((changed) => isInflated(changed)),
    [false, true, true, true],
  );
  assertEquals(isInflated({ rate: 1 }, 29), false);
});

Deno.test("limits: after Gyre's own lag, only a clear miss on a free machine fails a test", () => {
  const lag = { share: 0.5, longestMs: 100 };
  const gradeWith = (messagesBetweenNodes: number, wasFree: boolean) =>
    gradeOf(summarize({ messagesBetweenNodes, lag }, {}, wasFree));
  assertEquals(
    [gradeWith(90, true), gradeWith(89, true), gradeWith(90, false)],
    ["invalid", "unknown", "unknown"],
  );
});

Deno.test("lag: the longest delay is deducted from a latency", () => {
  const late = { share: 0, longestMs: 50, sent: 1, planned: 1, wasFree: true };
  assertEquals(
    [200, 199].map((ms) => isClearMiss("medianLatencyMs", ms, 100, late)),
    [true, false],
  );
});

Deno.test("lag: latencies tolerate less of it than counts do", () => {
  const isLate = (
    share: number,
    longestMs: number,
    outcome: TestResult["outcome"] = "valid",
  ) => summarize({ lag: { share, longestMs }, outcome }).late !== undefined;
  assertEquals(
    [isLate(0.03, 60), isLate(0.031, 0), isLate(0, 61)],
    [false, true, true],
  );
  assertEquals(
    [isLate(0.1, 9999, "invalid"), isLate(0.11, 0, "invalid")],
    [false, true],
  );
  const lag = { share: 1, longestMs: 0 };
  assertEquals(summarize({ lag }).late, {
    ...lag,
    sent: 1,
    planned: 2000,
    wasFree: false,
  });
  assertEquals(
    [
      summarize({ lag, isShort: true }).late,
      summarize({ lag, stoppedEarly: true }).late,
    ],
    [undefined, undefined],
  );
});

Deno.test("figures: operations are counted by status, and only successes have a latency", () => {
  const history = historyOf([
    { f: "a", completedAt: 0.1234 },
    { f: "a", status: "fail" },
    { f: "a", status: "info" },
    { f: "a", status: "info" },
  ]);
  const { ok, fail, info, latenciesMs } =
    examined(resultOf(undefined, { history })).summary.figures;
  assertEquals([ok, fail, info, latenciesMs?.[1]], [1, 1, 2, 0.123]);
});

Deno.test("ending: a run stored without reservations gets them from its facts", () => {
  const { reservations: _, ...stored } = {
    ...examined(resultOf()).summary,
    gap: undefined,
    hints: ["a"],
  };
  assertEquals(endingOf(stored).reservations, [{ kind: "mistake", hints: 1 }]);
  assertEquals(endingOf({ ...stored, passed: false }), plainEnding("invalid"));
});

Deno.test("ending: the weaker pass is the later one, unless the earlier has a more important reservation", () => {
  const pass = (...reservations: Reservation[]) => ({
    ending: checkEnding("valid", {}, reservations),
  });
  const prefersEarlier = (earlier: Reservation[], later: Reservation[]) => {
    const first = pass(...earlier);
    return weakerPass(first, pass(...later)) === first;
  };
  const major = [{ kind: "unconfirmed" } as const];
  const minor = [{ kind: "few-seeds" } as const];
  assertEquals(
    [prefersEarlier(major, minor), prefersEarlier(minor, [])],
    [true, true],
  );
  assertEquals(
    [
      prefersEarlier(minor, major),
      prefersEarlier(minor, minor),
      prefersEarlier([], []),
    ],
    [false, false, false],
  );
  assertEquals(checkEnding("invalid", {}, major), plainEnding("invalid"));
});
