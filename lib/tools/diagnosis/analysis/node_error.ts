/** Finds the crash or uncaught error of a node. */
import { lookUpOperations } from "../../../testing/causes/messages/subject.ts";
import type { TraceEvent } from "../../../testing/trace/event.ts";
import { shortenMiddle } from "../../../util/shorten.ts";
import type { LoggedError, ThreadError } from "../../runner/log_errors.ts";
import type { NodeCrash, NodeErrors, TestResult } from "../../runner/result.ts";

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
 * Returns the error that ended a thread in a failed run of a search, or in a node that then kept its callbacks. The verdict
 * leads with that error, because the failed checks may be only its effect.
 */
export function findDeadThread(result: TestResult): ThreadError | undefined {
  const { threadError, isShort, outcome, rejections } = result;
  const isFirstProblem = outcome === "invalid" && rejections.length === 0;
  if (!threadError || !isFirstProblem) return undefined;
  if (isShort && threadError.endsThread) return threadError;
  return keepsCallbacksAfter(threadError, result) ? threadError : undefined;
}

/** Returns the crash or the dead thread with which a verdict begins. */
export function findLeadingError(result: TestResult): ThreadError | undefined {
  return findCrash(result) ?? findDeadThread(result);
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
