/** Turns the snapshot of a node into the data that the page needs to draw it. */
import type { NodeSnapshot, Snapshot } from "../../lib/testing/sim/mod.ts";
import {
  COUNTERS,
  MAX_RINGS,
  type NodeCounts,
  type NodeState,
  type NodeView,
} from "../frame.ts";
import { unreadyState } from "./replica.ts";
import { readShown, toSimulatedMs } from "./shown.ts";

/** The properties of a run that decide how its nodes are shown. */
export interface ReplicaOptions {
  /** Whether the nodes are Raft replicas. */
  isReplicated?: boolean;
  /** Whether replicas keep their state in a crash, so that they need not join again. */
  hasDisks?: boolean;
}

/** Returns a node of a snapshot as the page shows it. */
export function toNodeView(
  node: NodeSnapshot,
  snapshot: Snapshot,
  options: ReplicaOptions,
): NodeView {
  const { pending, reapsAtMs } = node;
  const fromClock = (clockMs: number) =>
    toSimulatedMs(clockMs, node, snapshot.nowMs);
  const rings = pickRings(
    pending.toSorted((a, b) => a.deadlineMs - b.deadlineMs || a.id - b.id),
  );
  const shown = readShown(node, snapshot.nowMs, options);
  return {
    id: node.id,
    state: stateOf(node, shown.term, snapshot, options),
    rate: node.clockRate,
    unread: node.unread,
    wallAheadMs: node.wallOffsetMs,
    waiting: rings.map(({ id, dest, registeredAtMs, deadlineMs }) => ({
      id,
      dest,
      sinceMs: fromClock(registeredAtMs),
      untilMs: fromClock(deadlineMs),
    })),
    pending: pending.length,
    reaperMs: reapsAtMs === undefined ? undefined : fromClock(reapsAtMs),
    counts: countsOf(node.stats),
    ...shown,
  };
}

/** Returns the state to show. A node that has never run, or is up but not ready, is still starting. */
function stateOf(
  node: NodeSnapshot,
  term: number | undefined,
  snapshot: Snapshot,
  options: ReplicaOptions,
): NodeState {
  const lacksTerm = options.isReplicated && term === undefined;
  const isReady = snapshot.ready && node.ready !== false && !lacksTerm;
  const hasNeverRun = node.incarnation === 0;
  const isStarting = hasNeverRun || (node.state === "up" && !isReady);
  if (!isStarting) return node.state;
  return options.isReplicated ? unreadyState(node, options) : "starting";
}

/**
 * Returns the callbacks that get a ring. Of too many, it picks evenly spaced
 * ones, so that the rings show the whole range of deadlines.
 */
function pickRings<T>(byDeadline: readonly T[]): readonly T[] {
  if (byDeadline.length <= MAX_RINGS) return byDeadline;
  const stride = (byDeadline.length - 1) / (MAX_RINGS - 1);
  return Array.from({ length: MAX_RINGS }, (_, ring) => ring * stride)
    .flatMap((position) => byDeadline[Math.round(position)] ?? []);
}

/**
 * Returns the counters of a node, which are all 0 if it has no `stats` because
 * it is down.
 */
export function countsOf(stats: NodeCounts | undefined): NodeCounts {
  return Object.fromEntries(
    COUNTERS.map((name) => [name, stats?.[name] ?? 0]),
  ) as NodeCounts;
}
