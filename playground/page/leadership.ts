/**
 * Works out what the user's last change, such as a crash or a partition, has
 * done to the leader of a Raft cluster. The page turns the result into a
 * sentence.
 */
import type { Intervention } from "../../lib/testing/sim/mod.ts";
import type { Elected, Frame, NodeView } from "../frame.ts";
import { findLeader } from "../lessons/lesson.ts";
import {
  canVote,
  findLoss,
  findObstacle,
  largestGroup,
  type Loss,
  type Stuck,
} from "./voters.ts";

/** The effect of the last change. */
export type Leadership =
  | Stuck
  /** The change has cut links or hindered a follower, but the leader stays. */
  | {
    step: "majority";
    leader: string;
    /** The hindered follower and its problem. */
    lost: Loss | undefined;
    /** The nodes that have begun later terms, but can't reach the leader. */
    ahead?: readonly string[];
  }
  /**
   * A node has come back with a later term, which ends the term of a healthy
   * leader. `hasHeard` says whether the leader has noticed.
   */
  | { step: "deposed"; leader: string; hasHeard: boolean }
  /** The last leader no longer leads, and no other has been elected yet. */
  | {
    step: "election";
    /** The old leader and its problem, unless it is healthy. */
    lost: Loss | undefined;
    /** The nodes that ask whether the others would vote for them. */
    preCandidates: readonly string[];
    candidates: readonly string[];
  }
  /** The leader was elected after the change. `lost` is about the old leader. */
  | { step: "elected"; leader: string; term: number; lost: Loss | undefined }
  /** Nodes that were out of reach are back. */
  | {
    step: "healed";
    leader: string;
    term: number;
    /** Whether the leader was elected while those nodes were away. */
    isNew: boolean;
    /** A leader of an earlier term that hasn't heard of the new one. */
    old: string | undefined;
  }
  /** A follower's clock is fast, so that its timeouts are short. */
  | { step: "hasty"; leader: string; node: string }
  /** A node was restarted, and the leader stays. */
  | { step: "restarted"; leader: string; node: string };

/** The facts from which the effect of the last change follows. */
interface Situation {
  frame: Frame;
  /** The user's last change. */
  change: Intervention;
  changedMs: number;
  /**
   * If the last change has brought nodes back, the time at which they went
   * away.
   */
  awaySinceMs: number | undefined;
  /** The last leader that was elected. It may have stopped leading. */
  latest: Elected;
  /** The leader before `latest`. */
  previous: Elected | undefined;
}

/**
 * Returns the effect of the last change; `undefined` if there is nothing to say.
 *
 * @param interventions The changes so far. Requests and changes to single messages are ignored.
 * @param hasDisks Whether nodes keep their memory when they crash.
 */
export function findLeadership(
  frame: Frame,
  interventions: readonly Intervention[],
  hasDisks: boolean,
): Leadership | undefined {
  const changes = interventions.filter(changesCluster);
  const change = changes.at(-1);
  if (change === undefined) return undefined;
  const changedMs = change.atMs ?? 0;
  const obstacle = findObstacle(frame, { changedMs, hasDisks });
  if (obstacle !== undefined) return obstacle;
  const [latest, previous] = frame.elected?.toReversed() ?? [];
  if (latest === undefined) return undefined;
  const awaySinceMs = findAbsence(change, changes.slice(0, -1))?.atMs;
  const situation = { frame, change, changedMs, awaySinceMs, latest, previous };
  // The order matters: each function assumes that the earlier ones don't apply.
  return findDeposition(situation) ?? findElection(situation) ??
    findNewLeader(situation) ?? findEffectOnFollowers(situation) ??
    findHealing(situation);
}

/**
 * Whether an intervention affects nodes or links, rather than a single request
 * or message.
 */
function changesCluster(change: Intervention): boolean {
  return change.kind !== "ask" && change.kind !== "send" &&
    !("message" in change);
}

/** Returns the effect if a node has come back with a later term than a healthy leader's. */
function findDeposition(
  { frame, changedMs, awaySinceMs, latest }: Situation,
): Leadership | undefined {
  const { node: leader, term, atMs: electedMs } = latest;
  const areOthersBack = awaySinceMs !== undefined;
  const hasLedBeforeChange = electedMs < changedMs;
  if (!areOthersBack || !hasLedBeforeChange) return undefined;
  if (findLoss(leader, frame)) return undefined;
  if (listAhead(largestGroup(frame), term).length === 0) return undefined;
  const hasHeard = frame.nodes.some((node) =>
    node.id === leader && hasLaterTerm(node, term)
  );
  return { step: "deposed", leader, hasHeard };
}

/** Returns the effect if the last leader is lost, or no longer leads the largest group. */
function findElection({ frame, latest }: Situation): Leadership | undefined {
  const group = largestGroup(frame);
  const lost = findLoss(latest.node, frame);
  if (!lost && findLeader(group)?.id === latest.node) return undefined;
  const listWithRole = (wanted: string) =>
    group.nodes.filter((node) => node.role === wanted && canVote(node))
      .map(({ id }) => id);
  return {
    step: "election",
    lost,
    preCandidates: listWithRole("pre-candidate"),
    candidates: listWithRole("candidate"),
  };
}

/** Returns the effect if a leader has replaced another one since the change. */
function findNewLeader(
  { frame, changedMs, latest, previous }: Situation,
): Leadership | undefined {
  const { node: leader, term, atMs: electedMs } = latest;
  if (previous === undefined || electedMs <= changedMs) return undefined;
  return {
    step: "elected",
    leader,
    term,
    lost: findLoss(previous.node, frame),
  };
}

/** Returns the effect of a change that the leader has survived. */
function findEffectOnFollowers(
  { frame, change, latest: { node: leader, term } }: Situation,
): Leadership | undefined {
  if (change.kind === "restart") {
    return { step: "restarted", leader, node: change.node };
  }
  const speedsClockUp = change.kind === "clock" && (change.rate ?? 1) > 1;
  if (speedsClockUp && change.node !== leader) {
    return { step: "hasty", leader, node: change.node };
  }
  const hindersNode = change.kind === "crash" || change.kind === "pause" ||
    change.kind === "slow";
  const lost = hindersNode ? findLoss(change.node, frame) : undefined;
  if (lost === undefined && frame.cuts.length === 0) return undefined;
  const ahead = listAhead(frame, term);
  return ahead.length === 0
    ? { step: "majority", leader, lost }
    : { step: "majority", leader, lost, ahead };
}

/** Returns the effect if the change has brought nodes back. */
function findHealing(
  { frame, awaySinceMs, latest, previous }: Situation,
): Leadership | undefined {
  if (awaySinceMs === undefined) return undefined;
  const { node: leader, term, atMs: electedMs } = latest;
  const old = frame.nodes.find(({ id, role, state }) =>
    role === "leader" && id !== leader && state !== "paused"
  );
  const isNew = previous !== undefined && electedMs > awaySinceMs;
  return { step: "healed", leader, term, isNew, old: old?.id };
}

/** Returns the ids of the running nodes that are in a later term. */
function listAhead({ nodes }: Frame, term: number): string[] {
  return nodes.filter((node) => node.state === "up" && hasLaterTerm(node, term))
    .map(({ id }) => id);
}

function hasLaterTerm(node: NodeView, term: number): boolean {
  return node.term !== undefined && node.term > term;
}

/** Returns the earlier change that took nodes away, if `change` brings them back. */
function findAbsence(
  change: Intervention,
  earlier: readonly Intervention[],
): Intervention | undefined {
  // "slow" counts too, because the same kind of change makes a node fast again.
  if (change.kind === "resume" || change.kind === "slow") {
    return earlier.findLast((other) =>
      "node" in other && other.node === change.node
    );
  }
  if (change.kind !== "mend" && !connectsAll(change)) return undefined;
  // The absence began with the first cut since all nodes were last connected.
  const lastConnected = earlier.findLastIndex(connectsAll);
  const sinceConnected = earlier.slice(lastConnected + 1);
  return sinceConnected.find(({ kind }) =>
    kind === "partition" || kind === "cut"
  );
}

/** Whether a change heals the network, by putting all nodes into one group. */
function connectsAll(change: Intervention): boolean {
  return change.kind === "partition" && change.groups.length === 1;
}
