/** Finds the first step after which a workload's checker fails. */
import type {
  Finding,
  HistoryEntry,
  Playback,
} from "../../lib/testing/sim/mod.ts";
import { explain } from "../../lib/testing/explain/explain.ts";
import type { Broken } from "../frame.ts";
import type { Point } from "../protocol.ts";
import { brokenOf } from "./result.ts";

/** The first step after which the checker fails. */
export interface FirstBreak {
  finding: Finding;
  /** Its description, with the step's time and first trace event. */
  broken: Broken;
  step: number;
}

/** Returns the first failed check. */
export function wrongIn(findings: readonly Finding[]): Finding | undefined {
  return findings.find(({ outcome }) => outcome === "fail");
}

/**
 * Goes back to the first step after which a run's checker fails. A failed check
 * stays failed, and only replies change a verdict. So a binary search in the history
 * finds the reply, and the run is repeated only once.
 *
 * @param playback The run, at a step where the checker fails. Afterwards it is at the returned step.
 * @param goTo Goes to a point of the run.
 * @param goodMs A time at which the checker is known to have passed.
 * @returns The step. If only the end of the run shows the failure, `undefined`, and the run doesn't move.
 */
export async function goToFirstBreak(
  playback: Playback,
  goTo: (to: Point) => Promise<void>,
  goodMs: number,
): Promise<FirstBreak | undefined> {
  const last = playback.simulation;
  const all = last.history;
  const times = [...new Set(all.map(({ completedAt }) => completedAt))]
    .filter((atMs) => goodMs < atMs && atMs < Infinity)
    .sort((a, b) => a - b);
  const first = firstOf(
    times.length,
    (i) => wrongIn(last.verdicts(historyUntil(all, times[i]!))) !== undefined,
  );
  if (first === times.length) return undefined;
  await goTo({ atMs: times[first]! - 0.001 });
  let finding: Finding | undefined;
  let event: number;
  do {
    const before = playback.simulation.snapshot();
    event = before.events;
    await goTo({ step: before.steps + 1 });
    const { events } = playback.simulation.snapshot();
    if (!hasReply(playback.trace.slice(event, events))) continue;
    finding = wrongIn(playback.simulation.verdicts());
  } while (finding === undefined);
  const { history, steps: step, nowMs: atMs } = playback.simulation;
  const { events } = playback.simulation.snapshot();
  const trace = playback.trace.slice(0, events); // the run may have been further
  const warning = playback.log.find((entry) =>
    entry.level === "warn" && entry.atMs <= atMs
  )?.text;
  const causes = explain({ findings: [finding], history, trace });
  const broken = brokenOf(
    { ...finding, event, atMs },
    history,
    causes,
    warning,
  );
  return { finding, broken, step };
}

/** Whether an operation ends in some lines of the trace. */
export function hasReply(lines: readonly string[]): boolean {
  return lines.some((line) => line.includes('"e":"complete"'));
}

/** Returns a history as it was at an earlier time, when later replies had not arrived. */
function historyUntil(
  history: readonly HistoryEntry[],
  atMs: number,
): HistoryEntry[] {
  return history.filter(({ invokedAt }) => invokedAt <= atMs).map((entry) => {
    const { completedAt, result: _r, error: _e, ...request } = entry;
    return completedAt <= atMs || completedAt === Infinity
      ? entry
      : { ...request, completedAt: Infinity, status: "info" };
  });
}

/** Binary search: returns the first number below a limit for which a condition holds, or the limit. */
function firstOf(limit: number, holds: (number: number) => boolean): number {
  let [low, high] = [0, limit];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
