/**
 * Exposes a replica's Raft state to invariant checks and visualizations, which
 * only have a reference to the node.
 */
import type { AnyNode } from "../../core/node/node.ts";
import type { Raft } from "./raft.ts";

const rafts = new WeakMap<
  AnyNode,
  { raft: Raft; clusterId: string | undefined }
>();

/**
 * Returns the Raft instance of a node's replica.
 *
 * @returns `undefined` for a node without a replica, and until the replica has
 * joined a cluster.
 */
export function raftOf(node: AnyNode): Raft | undefined {
  return rafts.get(node)?.raft;
}

/** Returns the cluster id of a node's replica; `undefined` without a replica or an id. */
export function clusterOf(node: AnyNode): string | undefined {
  return rafts.get(node)?.clusterId;
}

const tickListeners = new WeakMap<AnyNode, () => void>();

/**
 * Sets the listener that runs before each tick of a node's replica, replacing any
 * previous listener. The simulator uses this to show the time left until an
 * election.
 */
export function onReplicaTick(node: AnyNode, listener: () => void): void {
  tickListeners.set(node, listener);
}

/**
 * Records a node's current Raft instance. A replica calls this for each instance
 * that it creates.
 */
export function registerRaft(
  node: AnyNode,
  raft: Raft,
  clusterId: string | undefined,
): void {
  rafts.set(node, { raft, clusterId });
}

/** Runs the node's tick listener, if any. A replica calls this before each tick. */
export function notifyOfTick(node: AnyNode): void {
  tickListeners.get(node)?.();
}
