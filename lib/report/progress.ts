/** Shows on a terminal how far a test is. */
import process from "node:process";
import type { TestProgress } from "../runner/run.ts";
import { plural } from "../util/plural.ts";

const FAULTS: Readonly<Record<string, string>> = {
  partition: "network partitioned",
  kill: "nodes killed",
  pause: "nodes paused",
};
/** The interval between updates, in ms. */
const INTERVAL_MS = 200;
/** Moves to the start of the line, and clears it. */
const CLEAR = "\r\x1b[K";

/**
 * Shows the progress in one line of stderr, if that is a terminal.
 *
 * @param limitMs The duration of the load.
 * @param progress Returns the progress.
 * @returns Removes the line.
 */
export function showProgress(
  limitMs: number,
  progress: () => TestProgress,
): () => void {
  if (!process.stderr.isTTY) return () => {};
  const timer = setInterval(() => {
    process.stderr.write(CLEAR + progressText(progress(), limitMs));
  }, INTERVAL_MS);
  return () => {
    clearInterval(timer);
    process.stderr.write(CLEAR);
  };
}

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
