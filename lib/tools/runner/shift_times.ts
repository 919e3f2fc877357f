/** Converts the times that a test has recorded on the machine's clock. */
import type { TestResult } from "./result.ts";

/**
 * Makes the times of a result count from its first request. It changes them in
 * place, because a test may have half a million messages, so call it only once.
 *
 * @param startUs The time of the first request on the machine's clock.
 */
export function shiftTimes(result: TestResult, startUs: number): void {
  const { history, setUp = [], messages, rejections, causedFaults } = result;
  const startMs = startUs / 1000;
  for (const entry of history) {
    entry.invokedAt -= startMs;
    entry.completedAt -= startMs;
  }
  for (const message of setUp.concat(messages)) {
    message.sentUs -= startUs;
    if (message.arrivedUs !== undefined) message.arrivedUs -= startUs;
    if (message.againUs !== undefined) message.againUs -= startUs;
  }
  for (const warning of Object.values(result.warnings)) warning.atMs -= startMs;
  for (const rejection of rejections) {
    if (rejection.atUs !== undefined) rejection.atUs -= startUs;
  }
  for (const takeover of result.leadership?.takeovers ?? []) {
    takeover.atUs -= startUs;
  }
  for (const { period } of result.findings) {
    if (period === undefined) continue;
    period.fromMs -= startMs;
    period.untilMs -= startMs;
  }
  for (const fault of causedFaults) {
    fault.fromUs -= startUs;
    fault.untilUs -= startUs;
  }
}
