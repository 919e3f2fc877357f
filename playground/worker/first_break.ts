/**
 * Finds the "first break" of a run: the first step after which the workload's
 * checker fails.
 */
import type { Finding, HistoryEntry } from "../../lib/testing/sim/mod.ts";
import type { Playback } from "./playback.ts";
import { explain } from "../../lib/testing/causes/explain.ts";
import type { Broken } from "../frame.ts";
import type { Point } from "../protocol.ts";
import { parseEvent, TICK_MS } from "./trace_event.ts";
import { describeViolation } from "./violation.ts";

/** The first step after which the checker fails. */
export interface FirstBreak {
  finding: Finding;
  /**
   * The description of the failure, with the step's time and first trace event.
   */
  broken: Broken;
  step: number;
}

/** Returns the first failed check. */
export function findFailed(findings: readonly Finding[]): Finding | undefined {
  return findings.find(({ outcome }) => outcome === "fail");
}

/** Whether any of these trace lines completes a client's operation. */
export function hasReply(lines: readonly string[]): boolean {
  return lines.some((line) => parseEvent(line).e === "complete");
}

/**
 * Moves a run back to the first step after which its checker fails. A failed
 * check stays failed, and only replies change a verdict. So a binary search in
 * the history finds the reply, and the run is repeated only once.
 *
 * @param playback The run, at a step where the checker fails.
 * @param goTo Goes to a point of the run.
 * @param passedMs A time at which the checker is known to have passed.
 * @returns The first break. If only the end of the run shows the failure, the
 * result is `undefined` and the run doesn't move. It is also `undefined` if the
 * repeated run ends without a reply at which the checker fails.
 */
export async function goToFirstBreak(
  playback: Playback,
  goTo: (to: Point) => Promise<void>,
  passedMs: number,
): Promise<FirstBreak | undefined> {
  const replyMs = findFirstWrongReplyMs(playback, passedMs);
  if (replyMs === undefined) return undefined;
  // Several steps may happen at that time, so they are tried one by one.
  await goTo({ atMs: replyMs - TICK_MS });
  while (!hasEnded(playback)) {
    const firstEventIndex = countPastEvents(playback);
    await goTo({ step: playback.simulation.steps + 1 });
    const eventCount = countPastEvents(playback);
    if (!hasReply(playback.trace.slice(firstEventIndex, eventCount))) continue;
    const finding = findFailed(playback.simulation.verdicts());
    if (finding) return describeBreak(playback, finding, firstEventIndex);
  }
  return undefined;
}

function hasEnded({ simulation }: Playback): boolean {
  return simulation.result !== undefined;
}

/** Counts the trace events up to and including the current step. */
function countPastEvents({ simulation }: Playback): number {
  return simulation.snapshot().events;
}

function findFirstWrongReplyMs(
  { simulation }: Playback,
  passedMs: number,
): number | undefined {
  const { history } = simulation;
  const times = [...new Set(history.map(({ completedAt }) => completedAt))]
    .filter((atMs) => passedMs < atMs && atMs < Infinity)
    .sort((a, b) => a - b);
  return bisect(times, (atMs) => {
    const findings = simulation.verdicts(historyUntil(history, atMs));
    return findFailed(findings) !== undefined;
  });
}

/**
 * Describes a check that has failed in the current step.
 *
 * @param firstEventIndex The index of the step's first event in the trace.
 */
function describeBreak(
  playback: Playback,
  finding: Finding,
  firstEventIndex: number,
): FirstBreak {
  const { simulation, trace, log } = playback;
  const { history, steps: step, nowMs: atMs } = simulation;
  // The trace and the log keep later entries when a run goes back.
  const pastTrace = trace.slice(0, countPastEvents(playback));
  const warning = log.find((entry) =>
    entry.level === "warn" && entry.atMs <= atMs
  );
  const causes = explain({ findings: [finding], history, trace: pastTrace });
  const violation = { ...finding, event: firstEventIndex, atMs };
  const broken = describeViolation(violation, history, causes, warning?.text);
  return { finding, broken, step };
}

/** Returns a history as it was at an earlier time, when later replies had not arrived. */
function historyUntil(
  history: readonly HistoryEntry[],
  atMs: number,
): HistoryEntry[] {
  return history.filter(({ invokedAt }) => invokedAt <= atMs).map((entry) => {
    const { completedAt, result: _result, error: _error, ...request } = entry;
    return completedAt <= atMs || completedAt === Infinity
      ? entry
      : { ...request, completedAt: Infinity, status: "info" };
  });
}

/** Returns the first item that meets a condition. All later items must meet it, too. */
function bisect<T>(
  items: readonly T[],
  holds: (item: T) => boolean,
): T | undefined {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (holds(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return items[low];
}
