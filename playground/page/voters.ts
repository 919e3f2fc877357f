/** Counts the votes in a cluster of Gyre's Raft, and finds out why it can't elect a leader. */
import type { Frame, NodeView } from "../frame.ts";
import { findLeader } from "../lessons/lesson.ts";
import { partitionOf } from "../views/links.ts";

/** A node that is out of action, and the reason. */
export interface Loss {
  node: string;
  how: "down" | "paused" | "slow" | "cut off";
}

/** An obstacle to an election that only the user can remove. */
export type Stuck =
  /**
   * So many nodes have lost their memory that only `left` voters remain. They
   * can't elect a leader, and only a leader could admit the others again.
   */
  | { step: "too few"; left: number }
  /**
   * A majority needs these nodes, which are paused or down but still have their
   * data.
   */
  | { step: "stopped"; nodes: readonly Loss[] }
  /** No group has a majority. */
  | { step: "split" }
  /** Links are cut inside a group, and no node gets enough votes. */
  | { step: "cut" };

/** The time after a change in which a new leader is usually elected, in ms. */
const ELECTION_MS = 4000;

/** Whether a node takes part in elections. */
export function canVote({ state }: NodeView): boolean {
  return state === "up" || state === "slow";
}

/** Returns the number of nodes that take part in elections. */
export function countVoters({ nodes }: Frame): number {
  return nodes.filter(canVote).length;
}

/** Returns the number of votes that a leader needs. */
export function votesNeeded({ nodes }: Frame): number {
  return Math.floor(nodes.length / 2) + 1;
}

/**
 * Returns a frame with only the nodes of the largest group, that is, the largest
 * side of a partition. No other group can elect a leader.
 */
export function largestGroup(frame: Frame): Frame {
  const [largest] = partitionOf(frame).toSorted((a, b) => b.length - a.length);
  if (largest === undefined) return frame;
  const nodes = frame.nodes.filter(({ id }) => largest.includes(id));
  return { ...frame, nodes };
}

/** Returns the reason why a node is out of action, or `undefined` if it is not. */
export function findLoss(node: string, frame: Frame): Loss | undefined {
  const state = frame.nodes.find(({ id }) => id === node)?.state;
  if (state === "down" || state === "paused") return { node, how: state };
  if (frame.cuts.length > 0 && !reachesMajority(node, frame)) {
    return { node, how: "cut off" };
  }
  return state === "slow" ? { node, how: state } : undefined;
}

/** Whether a node and the voters that it reaches in both directions are a majority. */
function reachesMajority(node: string, frame: Frame): boolean {
  const isCutFrom = (other: string) =>
    frame.cuts.some(({ src, dest }) =>
      (src === node && dest === other) || (src === other && dest === node)
    );
  const reached = frame.nodes.filter(canVote).filter(({ id }) =>
    !isCutFrom(id)
  );
  return reached.length >= votesNeeded(frame);
}

/**
 * Returns the obstacle that keeps the cluster from having a working leader, if
 * any.
 *
 * @param options.changedMs The time of the user's last change.
 * @param options.hasDisks Whether nodes keep their data when they crash.
 */
export function findObstacle(
  frame: Frame,
  { changedMs, hasDisks }: { changedMs: number; hasDisks: boolean },
): Stuck | undefined {
  const group = largestGroup(frame);
  // A node that is still starting can't vote yet, but it soon will.
  const haveStarted = frame.nodes.every(({ state }) => state !== "starting");
  if (haveStarted && countVoters(group) < votesNeeded(frame)) {
    return explainLackOfVoters(frame, group, hasDisks);
  }
  return areCutsInTheWay(frame, group, changedMs) ? { step: "cut" } : undefined;
}

/** Returns the reason why the largest group has fewer voters than a majority. */
function explainLackOfVoters(
  frame: Frame,
  group: Frame,
  hasDisks: boolean,
): Stuck {
  const needed = votesNeeded(frame);
  const stopped = group.nodes.flatMap(({ id, state }): Loss[] => {
    const keepsData = state === "paused" || (state === "down" && hasDisks);
    return keepsData ? [{ node: id, how: state }] : [];
  });
  if (countVoters(group) + stopped.length >= needed) {
    return { step: "stopped", nodes: stopped };
  }
  const left = countVoters(frame);
  const hasLostMajority = !hasDisks && left < needed;
  return hasLostMajority ? { step: "too few", left } : { step: "split" };
}

/**
 * Whether cut links inside the largest group prevent an election. Either no
 * node reaches a majority, or nobody has won for `ELECTION_MS`, which happens
 * if the well-connected nodes have outdated logs.
 */
function areCutsInTheWay(
  frame: Frame,
  group: Frame,
  changedMs: number,
): boolean {
  const voters = group.nodes.filter(canVote).map(({ id }) => id);
  const hasCuts = frame.cuts.some(({ src, dest }) =>
    voters.includes(src) && voters.includes(dest)
  );
  if (!hasCuts) return false;
  const canWin = voters.some((id) => reachesMajority(id, frame));
  const isOverdue = frame.nowMs - changedMs > ELECTION_MS &&
    findLeader(group) === undefined;
  return !canWin || isOverdue;
}
