/**
 * Decides whether a busy machine could be the reason why a run in real time did
 * not pass. A busy machine delays the nodes, which can cause timeouts and stale
 * reads, but never a mistake such as a duplicate id.
 */
import type { Facts } from "../../testing/checkers/facts.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { traitsOf } from "../../testing/checkers/traits.ts";
import { findNodeError } from "../diagnosis/analysis/node_error.ts";
import { listProblems } from "../diagnosis/analysis/problems.ts";
import { ALL_RULES } from "../../testing/causes/rules/programs.ts";
import { findDisruptions } from "../runner/disruptions.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { ErrorCode } from "../../util/errors.ts";
import { listCauses } from "../diagnosis/case.ts";

/**
 * The machine counts as busy if one of Gyre's own timers fires this late, in
 * ms. Nodes rarely have shorter timeouts.
 */
const LATE_TIMER_MS = 100;
/** A request shows a delay if it takes this long, in ms. */
const SLOW_REQUEST_MS = 1000;
/**
 * A recovery period of this length, in ms, lets even a delayed node resend its
 * messages, provided that it answers all its requests.
 */
const AMPLE_RECOVERY_MS = 10_000;

/**
 * Whether a run has evidence of a delay, and none of a mistake that is
 * independent of delays.
 */
export function mayBeDelay(
  result: TestResult,
  options: Pick<TestOptions, "recoveryMs">,
): boolean {
  return showsDelay(result, options) && !provesMistake(result, options);
}

/** Whether Gyre's own timers were late, or the nodes were slow without a known reason. */
function showsDelay(
  result: TestResult,
  { recoveryMs }: Pick<TestOptions, "recoveryMs">,
): boolean {
  const { longestLagMs = 0, history, findings } = result;
  const lateMs = failsOnlyAfterRecovery(result, recoveryMs)
    ? SLOW_REQUEST_MS
    : LATE_TIMER_MS;
  if (longestLagMs >= lateMs) return true;
  // Slow requests are no sign of a busy machine if the node has had an error,
  // or if they overlap a fault.
  if (findNodeError(result)) return false;
  const disruptions = findDisruptions(result);
  // A fault explains a request if it begins before the request counts as slow.
  const isDisrupted = ({ invokedAt }: HistoryEntry) =>
    disruptions.some(({ fromMs, untilMs }) =>
      fromMs < invokedAt + SLOW_REQUEST_MS && invokedAt < untilMs
    );
  const hasMissedSetUp = findings.some(({ kind }) => kind === "no-set-up");
  return hasMissedSetUp ||
    history.some((entry) => isSlow(entry) && !isDisrupted(entry));
}

/**
 * Whether a short run has only wrong final reads of a counter or a set. Its nodes
 * had few requests and ample time to agree, so a brief delay explains nothing.
 */
function failsOnlyAfterRecovery(
  result: TestResult,
  recoveryMs: number,
): boolean {
  const { isShort, dataKind, history } = result;
  const converges = dataKind === "counter" || dataKind === "set";
  if (!isShort || !converges || recoveryMs < AMPLE_RECOVERY_MS) return false;
  const problems = listProblems(result);
  return problems.length > 0 &&
    problems.every((problem) =>
      traitsOf(problem).lacks === "addition" &&
      history[problem.operations?.[0] ?? -1]?.final
    );
}

function isSlow(
  { unanswered, code, invokedAt, completedAt }: HistoryEntry,
): boolean {
  if (unanswered !== undefined || code === ErrorCode.timeout) return true;
  const hasCompleted = completedAt < Infinity;
  return hasCompleted && completedAt - invokedAt >= SLOW_REQUEST_MS;
}

/** Whether a run has a problem, or a diagnosed cause, that no delay excuses. */
function provesMistake(
  result: TestResult,
  { recoveryMs }: Pick<TestOptions, "recoveryMs">,
): boolean {
  const { outcome, hints, rejections } = result;
  // A reply to a client that is gone was only late.
  const hasWrongOutput = rejections.some(({ kind, goneClient }) =>
    kind === "invalid-output" && !goneClient
  );
  if (hasWrongOutput) return true;

  // A valid run fails only with --strict, for its hints.
  const problems = outcome === "valid" ? hints : listProblems(result);
  if ([...problems, ...rejections].some(isCertain)) return true;
  return hasCertainCause(result, recoveryMs);
}

/** Whether a run's messages show a cause that no delay excuses. */
function hasCertainCause(result: TestResult, recoveryMs: number): boolean {
  const { outcome, history } = result;
  const hadTimeToRecover = recoveryMs >= AMPLE_RECOVERY_MS &&
    !history.some(({ unanswered }) => unanswered);
  return listCauses(result).some(({ kind, isUnrelated }) => {
    const { label, holdsDespiteDelays } = ALL_RULES[kind];
    // With --strict, a hint fails a valid run, however long the delays were.
    if (outcome === "valid" && label === "Hint") return true;
    if (holdsDespiteDelays === "always") return !isUnrelated;
    return holdsDespiteDelays === "after-recovery" && hadTimeToRecover;
  });
}

function isCertain(problem: Facts & { check?: string }): boolean {
  // A delay can make a message late, but it can't make a poll skip one.
  return traitsOf(problem).holdsDespiteDelays || problem.check === "skipped";
}
