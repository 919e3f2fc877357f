/** Formats the progress line of a running test. */
import type { TestProgress } from "../../runner/run.ts";
import { plural } from "../../util/plural.ts";

const FAULTS: Readonly<Record<string, string>> = {
  partition: "network partitioned",
  kill: "nodes killed",
  pause: "nodes paused",
};

/** Describes the phase of a test, and its active faults. */
export function progressText(
  { nowMs, requests, faults, recoveryLeftMs }: Omit<TestProgress, "messages">,
  limitMs: number,
): string {
  if (nowMs === 0 && requests === 0) return "starting the nodes";
  const count = plural(requests, "request");
  const phase = recoveryLeftMs !== undefined
    ? `${count}, final reads in ${Math.ceil(recoveryLeftMs / 1000)} s`
    : nowMs > limitMs
    ? `${count}, waiting for the last replies`
    : `${Math.floor(nowMs / 1000)} of ${limitMs / 1000} s, ${count}`;
  return [phase, ...faults.map((kind) => FAULTS[kind] ?? kind)].join(", ");
}
