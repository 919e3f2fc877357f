/** Finds the nodes that have stopped answering, which Maelstrom's checks accept. */
import { isNeverAnswered } from "../../runner/resend.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Stacks } from "../../runner/threads/stacks.ts";
import { unansweredOf } from "../../runner/unanswered.ts";
import { problemsOf } from "./problems.ts";

export interface Stuck {
  nodes: readonly string[];
  /** Whether their stacks show threads that wait for a lock. Otherwise they may only be very slow. */
  waitsForLock: boolean;
}

/** Whether Maelstrom ignores a node's output. That node then only seems to be stuck, and so may its peers. */
export function hasIgnoredNode({ rejections }: TestResult): boolean {
  return rejections.some(({ kind }) => kind === "invalid-output");
}

/** Returns the stacks of a node if one of its threads waits for a lock. */
export function lockWaitsOf(
  { stacks = [] }: TestResult,
  node: string | undefined,
): Stacks | undefined {
  return stacks.find((one) =>
    one.node === node && one.waits.some(({ isLock }) => isLock)
  );
}

/**
 * A node is stuck if it never answered its final request, or its last requests of
 * one type although no fault explains that. A single one may just have been
 * dropped, so it counts only if a thread waits for a lock.
 */
export function stuckOf(result: TestResult): Stuck | undefined {
  const { history } = result;
  if (hasIgnoredNode(result)) return undefined;
  const waitsForLock = (id: string) => lockWaitsOf(result, id) !== undefined;
  const last = unansweredOf(result).filter(({ entries, isStuck, isExcused }) =>
    isStuck && !isExcused &&
    (entries.length > 1 || waitsForLock(entries[0]!.node))
  ).flatMap(({ entries }) => entries);
  const final = history.filter((one) => one.final && isNeverAnswered(one));
  const nodes = [...new Set([...last, ...final].map(({ node }) => node))]
    .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const stuck = { nodes, waitsForLock: nodes.some(waitsForLock) };
  // Another failure matters more, unless a deadlock has left nothing to check.
  const leads = result.outcome === "valid" ||
    stuck.waitsForLock && final.length > 0 &&
      !history.some((one) => one.final && one.status === "ok");
  return nodes.length > 0 && leads ? stuck : undefined;
}

/** Returns the stacks that say most about a run that did not pass. */
export function firstStuck(result: TestResult): Stacks | undefined {
  const stuck = hasIgnoredNode(result) && !result.looping
    ? []
    : stuckNodes(result);
  return stuck.find(({ node }) => node === result.looping) ??
    stuck.find(({ waits }) => waits.length > 0) ?? stuck[0];
}

/**
 * Returns the stacks of the nodes that seem stuck, starting with the node whose
 * missing reply is the first problem. In a completed run with faults, other
 * nodes count only if they missed a final request, since they may just have
 * been waiting for a fault to end.
 */
export function stuckNodes(result: TestResult): Stacks[] {
  const { stacks = [], history, causedFaults, failure } = result;
  const silent = history.filter(({ unanswered }) => unanswered);
  const [operation] = problemsOf(result)[0]?.operations ?? [];
  const first = silent.find(({ index }) => index === operation)?.node;
  const isStuck = (id: string) =>
    causedFaults.length === 0 || failure !== undefined ||
    silent.some(({ node, final }) => node === id && final);
  return [
    ...stacks.filter(({ node }) => node === first),
    ...stacks.filter(({ node }) => node !== first && isStuck(node)),
  ];
}
