/** Says what the user's changes have done to the leader of Gyre's Raft. */
import type { Intervention } from "../../lib/testing/sim/mod.ts";
import type { Frame, NodeView } from "../frame.ts";
import { leaderIn } from "../lessons/lesson.ts";
import { partitionOf } from "../views/links.ts";

/** A node that can't do its part, and the reason. */
export interface Loss {
  node: string;
  how: "down" | "paused" | "slow" | "cut off";
}

/** An obstacle to an election that only the user can remove. */
export type Stuck =
  /** So many nodes have lost their memory that the others can't elect a leader, and only a leader could admit them again. */
  | { step: "too few"; left: number }
  /** Nodes that can come back with their memory are missing for a majority. */
  | { step: "stopped"; nodes: readonly Loss[] }
  /** No group has a majority. */
  | { step: "split" }
  /** Lines are cut inside a group, and no node gets enough votes. */
  | { step: "cut" };

/** The effect of the last change. */
export type Leadership =
  | Stuck
  /** The change has cut lines or stopped a follower, but the leader stays. */
  | {
    step: "majority";
    leader: string;
    lost: Loss | undefined;
    /** The nodes that have begun later terms, of which the leader can't hear. */
    ahead?: readonly string[];
  }
  /** A node has come back with a later term, which ends that of a leader who is well. */
  | { step: "deposed"; leader: string; hasHeard: boolean }
  | {
    step: "election";
    /** The old leader, unless it is well. */
    lost: Loss | undefined;
    /** The nodes that ask whether the others would vote for them. */
    preCandidates: readonly string[];
    candidates: readonly string[];
  }
  /** The leader was elected after the change. */
  | { step: "elected"; leader: string; term: number; lost: Loss | undefined }
  /** Nodes that were out of reach are back. */
  | {
    step: "healed";
    leader: string;
    term: number;
    /** Whether the leader was elected while they were away. */
    isNew: boolean;
    /** A leader of an earlier term that hasn't heard of the new one. */
    old: string | undefined;
  }
  /** A follower's clock is fast, so that its timeouts are short. */
  | { step: "hasty"; leader: string; node: string }
  | { step: "restarted"; leader: string; node: string };

/** The states in which a node can't elect a leader. */
const CANNOT_VOTE: ReadonlySet<NodeView["state"]> = new Set([
  "down",
  "starting",
  "joining",
  "paused",
]);

/** Returns the number of nodes that can elect a leader. */
export function votersIn({ nodes }: Frame): number {
  return nodes.filter(({ state }) => !CANNOT_VOTE.has(state)).length;
}

/** The time after a change in which a new leader is usually elected, in ms. */
const ELECTED_MS = 4000;

/** Returns the number of votes that a leader needs. */
export function votesNeeded({ nodes }: Frame): number {
  return Math.floor(nodes.length / 2) + 1;
}

/**
 * Returns the effect of the last change; `undefined` if there is nothing to say.
 *
 * @param all The changes so far. Requests and changes to single messages are left out.
 * @param hasDisks Whether nodes keep their memory when they crash.
 */
export function leadershipIn(
  at: Frame,
  all: readonly Intervention[],
  hasDisks: boolean,
): Leadership | undefined {
  const changes = all.filter((one) =>
    one.kind !== "ask" && one.kind !== "send" && !("message" in one)
  );
  const last = changes.at(-1);
  if (last === undefined) return undefined;
  // Only the largest group can elect a leader.
  const [most] = partitionOf(at).toSorted((a, b) => b.length - a.length);
  const there = {
    ...at,
    nodes: at.nodes.filter(({ id }) => most?.includes(id) ?? true),
  };
  const stuck = stuckIn(at, there, hasDisks) ?? cutIn(at, there, last);
  if (stuck !== undefined) return stuck;
  const [latest, before] = at.elected?.toReversed() ?? [];
  if (latest === undefined) return undefined;
  const { node: leader, term, atMs } = latest;
  const lost = lossOf(leader, at);
  const { term: itsTerm = 0 } = at.nodes.find(({ id }) => id === leader)!;
  const awayMs = awaySince(changes);
  const isBack = awayMs !== undefined && atMs < (last.atMs ?? 0);
  const isAhead = (node: NodeView) =>
    node.state === "up" && (node.term ?? 0) > term;
  if (lost === undefined && isBack && there.nodes.some(isAhead)) {
    return { step: "deposed", leader, hasHeard: itsTerm > term };
  }
  if (lost !== undefined || leaderIn(there)?.id !== leader) {
    const withRole = (wanted: string) =>
      there.nodes.filter(({ role, state }) =>
        role === wanted && !CANNOT_VOTE.has(state)
      ).map(({ id }) => id);
    return {
      step: "election",
      lost,
      preCandidates: withRole("pre-candidate"),
      candidates: withRole("candidate"),
    };
  }
  if (before !== undefined && atMs > (last.atMs ?? 0)) {
    return { step: "elected", leader, term, lost: lossOf(before.node, at) };
  }
  if (last.kind === "restart") {
    return { step: "restarted", leader, node: last.node };
  }
  if (last.kind === "clock" && (last.rate ?? 1) > 1 && last.node !== leader) {
    return { step: "hasty", leader, node: last.node };
  }
  const follower = ["crash", "pause", "slow"].includes(last.kind) &&
      "node" in last
    ? lossOf(last.node, at)
    : undefined;
  if (follower !== undefined || at.cuts.length > 0) {
    const ahead = at.nodes.filter(isAhead).map(({ id }) => id);
    return {
      step: "majority",
      leader,
      lost: follower,
      ...ahead.length > 0 && { ahead },
    };
  }
  if (awayMs === undefined) return undefined;
  const old = at.nodes.find(({ id, role, state }) =>
    role === "leader" && id !== leader && state !== "paused"
  )?.id;
  const isNew = before !== undefined && atMs > awayMs;
  return { step: "healed", leader, term, isNew, old };
}

/** Returns what keeps a node from leading; `undefined` if nothing does. */
function lossOf(node: string, at: Frame): Loss | undefined {
  const { state } = at.nodes.find(({ id }) => id === node)!;
  if (state === "down" || state === "paused") return { node, how: state };
  if (at.cuts.length > 0 && votesFor(node, at) < votesNeeded(at)) {
    return { node, how: "cut off" };
  }
  return state === "slow" ? { node, how: state } : undefined;
}

/** Returns the number of voters that a node reaches in both directions, with itself. */
function votesFor(node: string, { nodes, cuts }: Frame): number {
  return nodes.filter(({ id, state }) =>
    !CANNOT_VOTE.has(state) &&
    !cuts.some(({ src, dest }) =>
      src === node && dest === id || src === id && dest === node
    )
  ).length;
}

/** Returns the time of the change that the last one has ended, in ms; `undefined` if it has ended none. */
function awaySince(changes: readonly Intervention[]): number | undefined {
  const last = changes.at(-1)!;
  const connects = (one: Intervention) =>
    one.kind === "partition" && one.groups.length === 1;
  if (last.kind === "resume" || last.kind === "slow") {
    return changes.findLast((one) =>
      one !== last && "node" in one && one.node === last.node
    )?.atMs;
  }
  if (last.kind !== "mend" && !connects(last)) return undefined;
  const earlier = changes.slice(0, -1);
  return earlier.slice(earlier.findLastIndex(connects) + 1)
    .find(({ kind }) => kind === "partition" || kind === "cut")?.atMs;
}

/**
 * Returns why there can't be a leader, or a leader can't go on.
 *
 * @param there The largest group.
 * @param hasDisks Whether nodes keep their memory when they crash.
 */
function stuckIn(
  at: Frame,
  there: Frame,
  hasDisks: boolean,
): Stuck | undefined {
  const needed = votesNeeded(at);
  const haveStarted = at.nodes.every(({ state }) => state !== "starting");
  if (!haveStarted || votersIn(there) >= needed) return undefined;
  const stopped = there.nodes.flatMap(({ id: node, state: how }): Loss[] =>
    how === "paused" || how === "down" && hasDisks ? [{ node, how }] : []
  );
  if (votersIn(there) + stopped.length >= needed) {
    return { step: "stopped", nodes: stopped };
  }
  const left = votersIn(at);
  return left >= needed || hasDisks
    ? { step: "split" }
    : { step: "too few", left };
}

/**
 * Returns whether cut lines inside a group prevent a leader: no node reaches enough
 * others, or those that do have old logs, so that nobody has won for a while.
 *
 * @param there The largest group.
 */
function cutIn(
  at: Frame,
  there: Frame,
  last: Intervention,
): Stuck | undefined {
  const voters = there.nodes.filter(({ state }) => !CANNOT_VOTE.has(state))
    .map(({ id }) => id);
  const hasCuts = at.cuts.some(({ src, dest }) =>
    voters.includes(src) && voters.includes(dest)
  );
  if (!hasCuts) return undefined;
  const canWin = voters.some((id) => votesFor(id, at) >= votesNeeded(at));
  const isLate = at.nowMs - (last.atMs ?? 0) > ELECTED_MS &&
    leaderIn(there) === undefined;
  return canWin && !isLate ? undefined : { step: "cut" };
}
