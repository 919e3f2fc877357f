/** Connects a replica to the program that has started its process, such as `gyre up`. */
import type { AnyNode } from "../../core/node/node.ts";
import type { Founding } from "./founding.ts";
import type { JournaledRaft } from "./journaled_raft.ts";
import { sendToPeer } from "./peers.ts";
import { type Launch, LAUNCHER, type ReplicaStatus } from "./status.ts";

/** The longest time between two reports, in ms. */
const REPORT_MS = 250;

/**
 * Reports a replica's status to its launcher. The replica speaks first, as other
 * programs may end at a message that they don't know. A launcher that doesn't
 * answer gets no further report.
 */
export class LauncherLink {
  readonly #node: AnyNode;
  readonly #journaled: JournaledRaft;
  readonly #founding: Founding;
  #isAnswered = false;
  #leader: string | undefined;
  #last: { summary: string; atMs: number } | undefined;

  /** Registers the handler of `raft_launch`. */
  constructor(node: AnyNode, journaled: JournaledRaft, founding: Founding) {
    this.#node = node;
    this.#journaled = journaled;
    this.#founding = founding;
    node.on<Launch>("raft_launch", ({ src, body }) => {
      if (src !== LAUNCHER) return;
      const { isNew, workload } = body;
      founding.launch = { isNew, workload };
      this.#isAnswered = true;
    });
  }

  /**
   * Reports a new leader at once. Call it before sending Raft's messages: the
   * launcher must mark its value of `--recover` as used before a write is
   * acknowledged, or a restart with the same value could discard that write.
   */
  reportLeader(): void {
    const { leader } = this.#journaled.raft;
    if (!this.#isAnswered || leader === this.#leader) return;
    this.#leader = leader;
    this.report();
  }

  /** Sends the status if it has changed, or if the last report is old. */
  report(): void {
    if (this.#last !== undefined && !this.#isAnswered) return;
    const status = this.#status();
    const summary = summarize(status);
    const atMs = this.#node.now();
    const last = this.#last;
    if (last?.summary === summary && atMs < last.atMs + REPORT_MS) return;
    this.#last = { summary, atMs };
    sendToPeer(this.#node, LAUNCHER, { type: "raft_status", ...status });
  }

  #status(): ReplicaStatus {
    const pendingRpcs = this.#node.pendingCount;
    const { journalError } = this.#journaled;
    if (journalError !== undefined) return { journalError, pendingRpcs };
    const { waiting, refusal } = this.#founding;
    if (waiting !== undefined) return { waiting, pendingRpcs };
    const { founders, raft, cluster, hasJournal } = this.#journaled;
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
        hasJournal,
        log: { members, lastTerm, lastIndex },
        isMember: members.includes(member),
        hasData: raft.log.hasData,
        founders,
      },
      refusal,
      pendingRpcs,
    };
  }
}

/** Returns a text for comparisons, without the figures that change with every request. */
function summarize(status: ReplicaStatus): string {
  const raft = { ...status.raft, commitIndex: undefined, log: undefined };
  return JSON.stringify({ ...status, raft, pendingRpcs: undefined });
}
