/** Lets checks and displays look into a node's `Replica`, to which they have no reference. */
import type { AnyNode } from "../../core/node/node.ts";
import type { Raft } from "./raft.ts";

const rafts = new WeakMap<
  AnyNode,
  { raft: Raft; cluster: string | undefined }
>();

/**
 * The Raft of a node with a {@linkcode Replica}, for checks and displays.
 *
 * @returns `undefined` for a node without a replica, and before `init`.
 */
export function raftOf(node: AnyNode): Raft | undefined {
  return rafts.get(node)?.raft;
}

/** The id of the cluster of a node with a {@linkcode Replica}, if it has one. */
export function clusterOf(node: AnyNode): string | undefined {
  return rafts.get(node)?.cluster;
}

const tickListeners = new WeakMap<AnyNode, () => void>();

/**
 * Calls a function before each tick of a node's {@linkcode Replica}. The
 * simulator uses this to show the time that is left until an election.
 */
export function onReplicaTick(node: AnyNode, listener: () => void): void {
  tickListeners.set(node, listener);
}

/** A replica calls this whenever it creates a Raft. */
export function registerRaft(
  node: AnyNode,
  raft: Raft,
  cluster: string | undefined,
): void {
  rafts.set(node, { raft, cluster });
}

/** A replica calls this before each tick. */
export function notifyOfTick(node: AnyNode): void {
  tickListeners.get(node)?.();
}
