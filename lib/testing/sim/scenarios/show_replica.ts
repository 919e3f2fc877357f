/** Adds the state of a Raft replica to a simulation's snapshots. */
import type { AnyNode } from "../../../core/node/node.ts";
import { serverOf } from "../../../protocols/raft/messages.ts";
import type { Raft } from "../../../protocols/raft/raft.ts";
import { lastTickOf, raftOf } from "../../../protocols/raft/inspection.ts";
import type { SimulatedProcess } from "../../unit/simulated_process.ts";
import {
  type IndexedEntry,
  MAX_SNAPSHOT_ENTRIES,
  type ReplicaSnapshot,
} from "./replica_snapshot.ts";

/**
 * Includes the state of a node's replica in each snapshot, once the replica has
 * started.
 *
 * @param tickMs The time between two ticks, the unit in which Raft counts time.
 */
export function showReplica(
  node: AnyNode,
  process: SimulatedProcess,
  tickMs: number,
): void {
  const startedAtMs = node.now();
  process.show(() => {
    const raft = raftOf(node);
    if (raft === undefined) return undefined;
    const lastTickAtMs = lastTickOf(node) ?? startedAtMs;
    return snapshotReplica(raft, tickMs, node.now() - lastTickAtMs);
  });
}

function snapshotReplica(
  raft: Raft,
  tickMs: number,
  sinceTickMs: number,
): ReplicaSnapshot {
  const { role, log, votedFor } = raft;
  const snapshot: ReplicaSnapshot = {
    role,
    term: raft.currentTerm,
    commitIndex: raft.commitIndex,
    lastIndex: log.lastIndex,
    snapshotIndex: log.snapshot.index, // Raft's snapshot: the compacted entries
    entries: lastEntries(raft),
  };
  if (votedFor !== undefined) snapshot.votedFor = serverOf(votedFor);
  if (role === "leader") {
    snapshot.followers = [...raft.progress].map(([member, progress]) => ({
      node: serverOf(member),
      nextIndex: progress.nextIndex,
      matchIndex: progress.matchIndex,
    }));
  } else {
    snapshot.election = {
      // Raft counts whole ticks, so subtract the elapsed part of the current one.
      leftMs: Math.max(0, raft.electionTicksLeft * tickMs - sinceTickMs),
      ofMs: raft.electionTimeoutTicks * tickMs,
    };
  }
  if (role === "candidate" || role === "preCandidate") {
    const granted = [...raft.votes.values()].filter((isGranted) => isGranted);
    snapshot.votes = granted.length;
  }
  return snapshot;
}

function lastEntries({ log }: Raft): IndexedEntry[] {
  const { firstIndex, lastIndex } = log;
  const start = Math.max(firstIndex, lastIndex - MAX_SNAPSHOT_ENTRIES + 1);
  return log.slice(start).map((entry, i) => ({ index: start + i, entry }));
}
