/**
 * Exposes a replica's Raft state and state machine to invariant checks and visualizations, which
 * only have a reference to the node.
 */
import type { AnyNode } from "../../core/node/node.ts";
import type { Raft } from "./raft.ts";
import type { Result, SavedSessions } from "./sessions.ts";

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

/** A state machine, as a replica calls it. */
export interface InspectedMachine {
  apply(logged: LoggedCommand): Result;
  read(query: unknown): Result;
  /** Returns the data of a snapshot; `undefined` if the machine's `save` fails. */
  save(sessions: SavedSessions): string | undefined;
  restore(data: string): SavedSessions;
}

const machines = new WeakMap<AnyNode, InspectedMachine>();

/** Returns the state machine of a node's replica; `undefined` without a replica. */
export function machineOf(node: AnyNode): InspectedMachine | undefined {
  return machines.get(node);
}

/** Whether a `Replica` has been created on a node, even if it hasn't started yet. */
export function hasReplica(node: AnyNode): boolean {
  return machines.has(node);
}

/** Records that a node has a replica. */
export function registerReplica(
  node: AnyNode,
  machine: InspectedMachine,
): void {
  machines.set(node, machine);
}

const lastTicksMs = new WeakMap<AnyNode, number>();

/**
 * Returns the time of the last tick of a node's replica, in ms on the node's
 * clock; `undefined` before the first tick.
 */
export function lastTickOf(node: AnyNode): number | undefined {
  return lastTicksMs.get(node);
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

/** Records the time of a tick. A replica calls this before each tick. */
export function recordTick(node: AnyNode): void {
  lastTicksMs.set(node, node.now());
}

/** A state machine's command, and the position of its entry in the log. */
export interface LoggedCommand {
  index: number;
  term: number;
  command: unknown;
}

/** Observes a replica's state machine. */
export interface MachineObserver {
  /** Must call `apply` once, and return its result. */
  observeApply(logged: LoggedCommand, apply: () => Result): Result;
  /** Must call `restore` once. */
  observeRestore(restore: () => void): void;
  /** Called before the machine answers a query. */
  onRead(query: unknown): void;
  /** Called when the machine has failed to save or restore a snapshot. */
  onFailure(method: "save" | "restore", error: unknown): void;
}

/** Returns a state machine's state as JSON. Throws if the machine's `save` is faulty. */
export type SaveState = () => string | undefined;

const NO_OBSERVER: MachineObserver = {
  observeApply: (_logged, apply) => apply(),
  observeRestore: (restore) => restore(),
  onRead() {},
  onFailure() {},
};

/** Creates an observer for a replica with the option `compactAfter`. */
type CreateObserver = (
  saveState: SaveState,
  compactAfter: number,
) => MachineObserver;

const observerFactories = new WeakMap<AnyNode, CreateObserver>();

/** Observes the state machine of the replica that a node may create later. */
export function observeMachine(
  node: AnyNode,
  createObserver: CreateObserver,
): void {
  observerFactories.set(node, createObserver);
}

/** Creates the observer of a new replica's state machine. By default, it does nothing. */
export function createMachineObserver(
  node: AnyNode,
  saveState: SaveState,
  compactAfter: number,
): MachineObserver {
  return observerFactories.get(node)?.(saveState, compactAfter) ?? NO_OBSERVER;
}
