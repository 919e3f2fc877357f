/**
 * Connects a replica to its launcher: the program that started its process, such
 * as `gyre up`.
 */
import type { AnyNode } from "../../core/node/node.ts";
import type { Founding } from "./founding.ts";
import type { JournaledRaft } from "./journaled_raft.ts";
import { sendToPeer } from "./peers.ts";
import { type Launch, LAUNCHER, type ReplicaStatus } from "./status.ts";

/** The interval at which an unchanged status is sent again, in ms. */
const REPORT_INTERVAL_MS = 250;

/**
 * Reports a replica's status to its launcher. The replica sends the first message,
 * because a launcher also runs programs that may crash on an unknown message type.
 * Further reports are sent only after the launcher has replied.
 */
export class LauncherLink {
  readonly #node: AnyNode;
  readonly #journaled: JournaledRaft;
  readonly #founding: Founding;
  #hasLauncherReplied = false;
  #reportedLeader: string | undefined;
  #lastReport: { changeKey: string; atMs: number } | undefined;

  /** Registers the handler of `raft_launch`. */
  constructor(node: AnyNode, journaled: JournaledRaft, founding: Founding) {
    this.#node = node;
    this.#journaled = journaled;
    this.#founding = founding;
    node.on<Launch>("raft_launch", ({ src, body }) => {
      if (src !== LAUNCHER) return;
      const { isNew, workload } = body;
      founding.launch = { isNew, workload };
      this.#hasLauncherReplied = true;
    });
  }

  /**
   * Reports the status immediately if the leader has changed. Call this before
   * sending Raft's messages: the launcher must learn that a recovery has finished
   * before any write is acknowledged. Otherwise a restart with the same `--recover`
   * value could repeat the recovery and discard the write.
   *
   * Does nothing until the launcher has replied.
   */
  reportLeader(): void {
    const { leader } = this.#journaled.ensureOpen().raft;
    if (!this.#hasLauncherReplied || leader === this.#reportedLeader) return;
    this.#reportedLeader = leader;
    this.report();
  }

  /**
   * Sends the status if it has changed or the report interval has elapsed. Does
   * nothing while the first report is unanswered.
   */
  report(): void {
    const isAwaitingReply = this.#lastReport !== undefined &&
      !this.#hasLauncherReplied;
    if (isAwaitingReply) return;
    const status = this.#buildStatus();
    const changeKey = toChangeKey(status);
    const nowMs = this.#node.now();
    if (!this.#isReportDue(changeKey, nowMs)) return;
    this.#lastReport = { changeKey, atMs: nowMs };
    sendToPeer(this.#node, LAUNCHER, { type: "raft_status", ...status });
  }

  #isReportDue(changeKey: string, nowMs: number): boolean {
    const last = this.#lastReport;
    if (last === undefined || last.changeKey !== changeKey) return true;
    return nowMs >= last.atMs + REPORT_INTERVAL_MS;
  }

  /** Omits the Raft state while the journal fails or the replica waits for a cluster. */
  #buildStatus(): ReplicaStatus {
    const pendingRpcs = this.#node.pendingCount;
    const { journalError } = this.#journaled;
    if (journalError !== undefined) return { journalError, pendingRpcs };
    const { waitReason, refusalReason } = this.#founding;
    if (waitReason !== undefined) return { waiting: waitReason, pendingRpcs };
    const { founders, raft, cluster, storage } = this.#journaled.ensureOpen();
    const { id: member, role, currentTerm: term, leader, commitIndex } = raft;
    const { members, lastTerm, lastIndex } = raft.log;
    return {
      raft: {
        member,
        role,
        term,
        leader,
        commitIndex,
        cluster,
        hasJournal: storage !== undefined,
        log: { members, lastTerm, lastIndex },
        isMember: members.includes(member),
        hasData: raft.log.hasData,
        founders,
      },
      refusal: refusalReason,
      pendingRpcs,
    };
  }
}

/**
 * Returns a key for detecting status changes. It omits the fields that change with
 * every request.
 */
function toChangeKey(status: ReplicaStatus): string {
  const raft = { ...status.raft, commitIndex: undefined, log: undefined };
  return JSON.stringify({ ...status, raft, pendingRpcs: undefined });
}
