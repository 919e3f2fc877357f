/** Shows on a terminal how far a test is. */
import process from "node:process";
import type { TestProgress } from "../runner/run.ts";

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
    const { nowMs, requests } = progress();
    const phase = requests === 0
      ? "starting the nodes"
      : nowMs > limitMs
      ? `${requests} requests, waiting for the nodes to agree`
      : `${Math.floor(nowMs / 1000)} of ${
        limitMs / 1000
      } s, ${requests} requests`;
    process.stderr.write(CLEAR + phase);
  }, INTERVAL_MS);
  return () => {
    clearInterval(timer);
    process.stderr.write(CLEAR);
  };
}
