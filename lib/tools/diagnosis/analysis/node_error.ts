/** Finds the crash or uncaught error of a node. */
import { lookUpOperations } from "../../../testing/causes/messages/subject.ts";
import { traitsOf } from "../../../testing/checkers/traits.ts";
import type { TraceEvent } from "../../../testing/trace/event.ts";
import { shortenMiddle } from "../../../testing/util/shorten.ts";
import type {
  LoggedError,
  ThreadError,
  TimedError,
} from "../../runner/log_errors.ts";
import type { NodeCrash, NodeErrors, TestResult } from "../../runner/result.ts";
import { findSilentNode, listProblems } from "./problems.ts";

/** An exception or a panic, as a verdict quotes it. */
export interface NodeError {
  text: string;
  /** Whether the error ended the whole process, and not only a thread. */
  isCrash: boolean;
}

/** The event in which a node's process ended. Its `text` is the node's error. */
export interface ExitEvent extends TraceEvent {
  node: string;
  text: string;
}

/** The number of characters to keep at each end of a long error. */
const KEPT_LENGTH = 300;

/** Returns the event in which the first process ended. */
export function findExit({ pipeEvents }: NodeErrors): ExitEvent | undefined {
  return pipeEvents.find((event): event is ExitEvent => event.e === "exit");
}

/**
 * Returns the error that ended a node's process, or else the error that ended a
 * thread.
 */
export function findNodeError(
  errors: NodeErrors,
): NodeError | undefined {
  const { threadError } = errors;
  const crash = findExit(errors)?.text;
  if (crash) return { text: crash, isCrash: true };
  if (!threadError) return undefined;
  return { text: shortened(threadError.text), isCrash: false };
}

/**
 * Returns a node's crash, unless Gyre caused it. Gyre kills a node that loops
 * forever. It also refuses some system calls, and the outcome is then
 * "unknown".
 */
export function findCrash(
  { crash, looping, outcome }: TestResult,
): NodeCrash | undefined {
  return looping === undefined && outcome !== "unknown" ? crash : undefined;
}

/**
 * Returns the error that ended a thread in a failed run of a search, or in a node that then kept its
 * callbacks. The failed checks may be only its effect, but the error may also be harmless.
 */
export function findSuspectThread(result: TestResult): ThreadError | undefined {
  const { threadError, isShort } = result;
  if (!threadError || !hasFailedCheck(result)) return undefined;
  if (isShort && threadError.endsThread) return threadError;
  return keepsCallbacksAfter(threadError, result) ? threadError : undefined;
}

/**
 * Returns the suspect error of a thread if the run ties it to the first problem: its node then
 * stopped answering, passing on values or reaping. The verdict leads with that error.
 */
export function findDeadThread(result: TestResult): ThreadError | undefined {
  const error = findSuspectThread(result);
  if (error === undefined) return undefined;
  const ties = [explainsSilence, withholdsAdditionAfter, keepsCallbacksAfter];
  return ties.some((isTied) => isTied(error, result)) ? error : undefined;
}

/**
 * Returns the error, caught or not, that a node logged just as it stopped answering in a
 * search. Python reports the end of its main thread like a caught error.
 */
export function findSilencingError(result: TestResult): TimedError | undefined {
  if (!result.isShort || !hasFailedCheck(result)) return undefined;
  const error = findLoggedError(result);
  return error && hasStack(error) && explainsSilence(error, result)
    ? error
    : undefined;
}

/**
 * Returns an error that a node caught and logged, if the run's first problem is
 * a missing reply. An error from the node that the problem names is preferred.
 */
export function findLoggedError(result: TestResult): TimedError | undefined {
  const { threadError, warnings } = result;
  const [problem] = listProblems(result);
  // A final read may be missing although no request in the history timed out.
  const lacksReply = problem?.kind === "no-final-read" ||
    findSilentNode(result) !== undefined;
  if (!lacksReply) return undefined;
  const error = warnings[problem?.nodes?.[0] ?? ""] ??
    Object.values(warnings)[0];
  if (error === undefined || threadError === undefined) return error;
  // An uncaught error explains a missing reply better, unless only this one came in time.
  const isOnlyOneInTime = explainsSilence(error, result) &&
    !explainsSilence(threadError, result);
  return isOnlyOneInTime ? error : undefined;
}

/** Whether a run's first problem is a failed check, and not a crash or a rejected line. */
function hasFailedCheck({ outcome, rejections }: TestResult): boolean {
  return outcome === "invalid" && rejections.length === 0;
}

/** Whether the first problem is a missing reply of a node that stopped answering at its error. */
function explainsSilence(
  { node, silences }: TimedError,
  result: TestResult,
): boolean {
  return silences === true && node === findSilentNode(result);
}

/** Returns the error that the first line of a verdict names. */
export function findNamedError(result: TestResult): TimedError | undefined {
  return findLeadingError(result) ?? findSilencingError(result);
}

/** Returns the crash or the dead thread with which a verdict begins. */
export function findLeadingError(result: TestResult): ThreadError | undefined {
  return findCrash(result) ?? findDeadThread(result);
}

/** Whether the first problem is a missing addition, and a node stopped passing them on at its error. */
function withholdsAdditionAfter(
  error: ThreadError,
  result: TestResult,
): boolean {
  const [problem] = listProblems(result);
  return traitsOf(problem).lacks === "addition" && error.withholds === true;
}

/** Whether the first problem is that a node kept callbacks after its error, as it does if its reaper has died. */
function keepsCallbacksAfter(
  { node, atMs }: ThreadError,
  { findings, history }: TestResult,
): boolean {
  const problem = findings.find(({ outcome }) => outcome === "fail");
  if (problem?.kind !== "kept-callback") return false;
  const [count] = lookUpOperations(history, problem.operations);
  return count?.node === node && atMs < count.completedAt;
}

/** Whether an error's stack has a line of the user's code. */
export function hasStack(error: LoggedError | undefined): boolean {
  return error?.stack !== undefined && error.stack.length > 0;
}

/** Like {@linkcode findNodeError}, but ignores an exit that Gyre has caused. */
export function findOwnError(result: TestResult): NodeError | undefined {
  if (findCrash(result)) return findNodeError(result);
  const withoutExits = { ...result, pipeEvents: [] };
  return findNodeError(withoutExits);
}

/**
 * Cuts out the middle of a long error. Both ends stay, because either may
 * contain the source location.
 */
export function shortened(text: string): string {
  return shortenMiddle(text, KEPT_LENGTH);
}
