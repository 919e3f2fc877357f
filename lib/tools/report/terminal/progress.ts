/** Formats the progress line of a running test. */
import type { TestProgress } from "../../runner/run.ts";
import { plural } from "../../../util/plural.ts";

const FAULTS: Readonly<Record<string, string>> = {
  partition: "network partitioned",
  kill: "nodes killed",
  pause: "nodes paused",
};

/** Describes the phase of a test, and a malformed reply or else its active faults. */
export function progressText(
  progress: Omit<TestProgress, "messages">,
  limitMs: number,
): string {
  const { nowMs, requests, faults, recoveryLeftMs, malformed } = progress;
  if (nowMs === 0 && requests === 0) return "starting the nodes";
  const count = plural(requests, "request");
  const phase = recoveryLeftMs !== undefined
    ? `${count}, final reads in ${Math.ceil(recoveryLeftMs / 1000)} s`
    : nowMs > limitMs
    ? `${count}, waiting for the last replies`
    : `${Math.floor(nowMs / 1000)} of ${
      Math.round(limitMs) / 1000
    } s, ${count}`;
  // Such a reply rarely stops a test, as enough others may be right. The user needn't wait, though.
  if (malformed) {
    return `${phase}, malformed reply to "${malformed.type}": ${malformed.detail}`;
  }
  return [phase, ...faults.map((kind) => FAULTS[kind] ?? kind)].join(", ");
}
