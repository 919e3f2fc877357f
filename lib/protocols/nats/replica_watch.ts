/** Receives the reports that a Raft replica sends to its launcher. */
import { serverOf } from "../raft/messages.ts";
import {
  type Launch,
  LAUNCHER,
  type RaftState,
  type ReplicaStatus,
} from "../raft/status.ts";
import type { Body } from "../../core/rpc/message.ts";
import type { NodeState } from "./presence.ts";

/**
 * A wait for a cluster is logged only after this many ms, because short waits are
 * normal.
 */
const LOG_WAIT_AFTER_MS = 1000;

/** The launch settings and callbacks of a {@linkcode ReplicaWatch}. */
export interface ReplicaWatchOptions extends Launch {
  /** The node's id. */
  id: string;
  /** Sends a JSON message to the node. */
  send(line: string): void;
  /** Logs a message about the node. */
  print(text: string): void;
  /**
   * Called when the replica reports a change of cluster or leader, or the loss
   * of either.
   */
  onChange(): void;
}

/** Keeps the latest status of the replica of one process, and logs its changes. */
export class ReplicaWatch {
  readonly #options: ReplicaWatchOptions;
  #latestReport: { status: ReplicaStatus; atMs: number } | undefined;
  /** The replica's current wait for a cluster, if it is waiting. */
  #wait: { reason: string; sinceMs: number; isLogged: boolean } | undefined;
  /** The last member id seen as admitted, so that each rejoin is logged only once. */
  #admittedMember: string | undefined;

  constructor(options: ReplicaWatchOptions) {
    this.#options = options;
  }

  /** The replica's part of the node's announcement; empty until the first report. */
  get state(): Pick<NodeState, "replica" | "pendingRpcs"> {
    if (this.#latestReport === undefined) return {};
    const { status, atMs } = this.#latestReport;
    const ageMs = Math.round(performance.now() - atMs);
    return { replica: { ...status, ageMs }, pendingRpcs: status.pendingRpcs };
  }

  /**
   * Stores a `raft_status` report and logs what changed. Replies to the first
   * report with `raft_launch`.
   */
  handleStatus(body: Body): void {
    const { id, isNew, workload, send, print, onChange } = this.#options;
    // Only Gyre's own replica sends this type, so its fields need no check.
    const status = body as unknown as ReplicaStatus;
    const previous = this.#latestReport?.status;
    this.#latestReport = { status, atMs: performance.now() };
    if (previous === undefined) {
      const launch = { type: "raft_launch", isNew, workload };
      send(JSON.stringify({ src: LAUNCHER, dest: id, body: launch }));
    }
    if (hasClusterOrLeaderChanged(status.raft, previous?.raft)) onChange();
    // The node logs the journal's errors itself.
    if (previous?.journalError && !status.journalError) {
      print("can use its journal again");
    }
    if (status.waiting) this.#trackWait(status.waiting);
    else this.#wait = undefined;
    if (status.raft) {
      this.#logLeader(status.raft, previous?.raft);
      this.#logRejoining(status.raft);
    }
  }

  /** Times a wait, and logs its reason once if the wait is long. */
  #trackWait(reason: string): void {
    const nowMs = performance.now();
    if (this.#wait?.reason !== reason) {
      this.#wait = { reason, sinceMs: nowMs, isLogged: false };
    }
    const { sinceMs, isLogged } = this.#wait;
    if (isLogged || nowMs - sinceMs < LOG_WAIT_AFTER_MS) return;
    this.#wait.isLogged = true;
    this.#options.print(reason);
  }

  #logLeader(current: RaftState, previous: RaftState | undefined): void {
    const { print } = this.#options;
    const { member, leader, term } = current;
    if (leader === undefined) {
      if (previous?.leader) {
        print(`has lost the leader of term ${previous.term}`);
      }
      return;
    }
    if (leader === previous?.leader && term === previous.term) return;
    if (leader === member) print(`is elected leader in term ${term}`);
    else print(`follows ${serverOf(leader)} in term ${term}`);
  }

  #logRejoining({ member, isMember, leader, founders }: RaftState): void {
    const isAdmitted = isMember && Boolean(leader);
    if (!isAdmitted || this.#admittedMember === member) return;
    this.#admittedMember = member;
    // A node that has lost its data rejoins under a new member id.
    if (founders.includes(member)) return;
    this.#options.print(`has rejoined the cluster as ${member}`);
  }
}

function hasClusterOrLeaderChanged(
  current: RaftState | undefined,
  previous: RaftState | undefined,
): boolean {
  // The founding members identify a cluster.
  const isSameCluster = current?.founders.join() === previous?.founders.join();
  return !isSameCluster || current?.leader !== previous?.leader;
}
