/**
 * Finds the nodes that have stopped answering. Maelstrom's checks may accept
 * such a run, so Gyre points the nodes out itself.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { isNeverAnswered } from "../../runner/resend.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Stacks } from "../../runner/threads/stacks.ts";
import { findUnanswered } from "../../runner/unanswered.ts";
import { listProblems } from "./problems.ts";

/** The nodes that have stopped answering. */
export interface Stuck {
  nodes: readonly string[];
  /** Whether their stacks show threads that wait for a lock. Otherwise they may only be very slow. */
  waitsForLock: boolean;
}

/**
 * Whether a node printed an invalid line, after which Maelstrom ignores its
 * output. Such a node only seems to be stuck, and so may its peers.
 */
export function hasIgnoredNode({ rejections }: TestResult): boolean {
  return rejections.some(({ kind }) => kind === "invalid-output");
}

/** Returns the stacks of a node if one of its threads waits for a lock. */
export function findLockWaits(
  { stacks = [] }: TestResult,
  node: string | undefined,
): Stacks | undefined {
  return stacks.find((dump) =>
    dump.node === node && dump.waits.some(({ isLock }) => isLock)
  );
}

/** Returns the stuck nodes of a run, if its verdict should lead with them. */
export function findStuckNodes(result: TestResult): Stuck | undefined {
  if (hasIgnoredNode(result)) return undefined;
  const finals = result.history.filter(({ final }) => final);
  const unansweredFinals = finals.filter(isNeverAnswered);
  const requests = [...findAbandonedRequests(result), ...unansweredFinals];
  if (requests.length === 0) return undefined;
  const nodes = [...new Set(requests.map(({ node }) => node))]
    .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const waitsForLock = nodes.some((node) => findLockWaits(result, node));
  // Another failure matters more, unless a deadlock has left nothing to check.
  const lacksFinalState = unansweredFinals.length > 0 &&
    finals.every(({ status }) => status !== "ok");
  const isTotalDeadlock = waitsForLock && lacksFinalState;
  const leadsVerdict = result.outcome === "valid" || isTotalDeadlock;
  return leadsVerdict ? { nodes, waitsForLock } : undefined;
}

/**
 * Returns the last requests of one type that a node never answered, although no
 * fault explains that. A single unanswered request may just have been dropped,
 * so it counts only if a thread waits for a lock.
 */
function findAbandonedRequests(result: TestResult): HistoryEntry[] {
  return findUnanswered(result)
    .filter(({ isStuck, isExcused }) => isStuck && !isExcused)
    .flatMap(({ entries }) =>
      entries.length > 1
        ? entries
        : entries.filter(({ node }) => findLockWaits(result, node))
    );
}

/**
 * Returns the most telling stacks of a run that did not pass: those of a node
 * in an endless loop, else of a node with blocked threads, else of any stuck
 * node.
 */
export function findTellingStacks(result: TestResult): Stacks | undefined {
  // An ignored node only seems to be stuck, whereas an endless loop is real.
  if (hasIgnoredNode(result) && !result.looping) return undefined;
  const stuck = listStuckStacks(result);
  const looping = stuck.find(({ node }) => node === result.looping);
  const blocked = stuck.find(({ waits }) => waits.length > 0);
  return looping ?? blocked ?? stuck[0];
}

/**
 * Returns the stacks of the nodes that seem stuck, starting with the node whose
 * missing reply is the first problem. In a completed run with faults, other
 * nodes count only if they missed a final request, since they may just have
 * been waiting for a fault to end.
 */
export function listStuckStacks(result: TestResult): Stacks[] {
  const { stacks = [], history, causedFaults, failure } = result;
  const firstNode = findFirstProblemNode(result);
  const completedWithFaults = causedFaults.length > 0 && failure === undefined;
  const isStuck = (node: string) =>
    !completedWithFaults || missedFinalRequest(history, node);
  return [
    ...stacks.filter(({ node }) => node === firstNode),
    ...stacks.filter(({ node }) => node !== firstNode && isStuck(node)),
  ];
}

/** Returns the node of the first problem, if that node gave no reply, or its cluster has stopped serving. */
function findFirstProblemNode(result: TestResult): string | undefined {
  const [problem] = listProblems(result);
  if (problem?.kind === "no-recovery") return problem.nodes?.[0];
  const operation = problem?.operations?.[0];
  return result.history.find(({ index, unanswered }) =>
    unanswered && index === operation
  )?.node;
}

/** Whether a node has left one of the requests at the end of a test unanswered. */
export function missedFinalRequest(
  history: readonly HistoryEntry[],
  node: string,
): boolean {
  return history.some((entry) =>
    entry.node === node && entry.final && entry.unanswered
  );
}
