/** Formats the progress line of a running test. */
import { plural } from "../../../util/plural.ts";
import type { TestProgress } from "../../runner/run.ts";

/** The words for each kind of active fault. */
const FAULTS: ReadonlyMap<string, string> = new Map([
  ["partition", "network partitioned"],
  ["kill", "nodes killed"],
  ["pause", "nodes paused"],
]);

type Progress = Omit<TestProgress, "messages">;

/** Describes the phase of a test, and a malformed reply or else its active faults. */
export function progressText(progress: Progress, limitMs: number): string {
  const { nowMs, requests, faults, malformed } = progress;
  if (nowMs === 0 && requests === 0) return "starting the nodes";
  const phase = describePhase(progress, limitMs);
  // A malformed reply rarely stops a test, because enough other replies may be
  // right. Show it at once, so that the user needn't wait for the verdict.
  if (malformed) {
    return `${phase}, malformed reply to "${malformed.type}": ${malformed.detail}`;
  }
  return [phase, ...faults.map((kind) => FAULTS.get(kind) ?? kind)].join(", ");
}

function describePhase(
  { nowMs, requests, recoveryLeftMs }: Progress,
  limitMs: number,
): string {
  const count = plural(requests, "request");
  if (recoveryLeftMs !== undefined) {
    return `${count}, final reads in ${Math.ceil(recoveryLeftMs / 1000)} s`;
  }
  if (nowMs > limitMs) return `${count}, waiting for the last replies`;
  const seconds = Math.floor(nowMs / 1000);
  return `${seconds} of ${Math.round(limitMs) / 1000} s, ${count}`;
}
