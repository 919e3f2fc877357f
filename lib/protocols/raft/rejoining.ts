/** Lets a server that has lost its state join its cluster again. */
import type { Message } from "../../core/rpc/message.ts";
import type { AnyNode } from "../../core/node/node.ts";
import type { JournaledRaft } from "./journaled_raft.ts";
import type { Member } from "./messages.ts";
import { checkPeer, sendToPeer } from "./peers.ts";

/** The body of a `raft_hello`: a server asks the leader to add its new incarnation. */
interface Hello {
  member: Member;
  /**
   * Index of the latest configuration, from the leader's `raft_welcome`. It
   * makes a late duplicate harmless: adding a later incarnation of the same
   * server changes the configuration.
   */
  membersIndex: number | undefined;
  cluster: string | undefined;
}

/** The body of a `raft_welcome`: the leader's answer. */
interface Welcome {
  to: Member;
  membersIndex: number;
  cluster: string | undefined;
}

/**
 * Both sides of rejoining. A server without its state must not vote as the
 * member that it was, because it may have voted already. It therefore joins as a
 * new member, and the leader removes the old one.
 */
export class Rejoining {
  readonly #node: AnyNode;
  readonly #journaled: JournaledRaft;
  readonly #onAdmit: () => void;
  /** Index of the latest configuration that the leader announced; set only while rejoining. */
  #membersIndex: number | undefined;

  /**
   * Registers the handlers of `raft_hello` and `raft_welcome`.
   *
   * @param journaled The node's Raft.
   * @param onAdmit Called when the leader has continued to add a member.
   */
  constructor(node: AnyNode, journaled: JournaledRaft, onAdmit: () => void) {
    this.#node = node;
    this.#journaled = journaled;
    this.#onAdmit = onAdmit;
    node.on<Hello>("raft_hello", (message) => this.#handleHello(message));
    node.on<Welcome>("raft_welcome", (message) => this.#handleWelcome(message));
  }

  /**
   * Asks all other nodes to add this one, unless it is a member. A node that
   * starts independently also asks while it has no leader: a process without its
   * journal may have replaced it.
   */
  sayHello(): void {
    const { raft: { id, leader, commitIndex, log }, cluster } = this.#journaled;
    // The next leader may not have an uncommitted configuration.
    const isAdmitted = log.members.includes(id) &&
      log.membersIndex <= commitIndex;
    const mayBeReplaced = this.#node.startsIndependently &&
      leader === undefined;
    if (isAdmitted && !mayBeReplaced) return;
    const hello: Hello = {
      member: id,
      membersIndex: this.#membersIndex,
      cluster,
    };
    for (const server of this.#node.nodeIds) {
      if (server === this.#node.nodeId) continue;
      sendToPeer(this.#node, server, { type: "raft_hello", ...hello });
    }
  }

  #handleWelcome({ src, body }: Message<Welcome>): void {
    const { to, membersIndex, cluster } = body;
    checkPeer(this.#node, src);
    if (!this.#journaled.isFromOwnCluster({ cluster })) return;
    if (to !== this.#journaled.raft.id) return; // it is for an earlier incarnation
    if (membersIndex === this.#membersIndex) return; // it is a duplicate
    this.#membersIndex = membersIndex;
    this.sayHello();
  }

  /** Admits a server that knows the latest configuration, and tells any other about it. */
  #handleHello({ src, body: hello }: Message<Hello>): void {
    const raft = this.#journaled.ensureWritten();
    const { role, agreedIndex, log: { membersIndex } } = raft;
    checkPeer(this.#node, src);
    if (!this.#journaled.isFromOwnCluster(hello)) return;
    const isChangePending = membersIndex > agreedIndex;
    if (role !== "leader" || isChangePending) return;
    if (hello.membersIndex === membersIndex) {
      raft.admit(hello.member);
      return this.#onAdmit();
    }
    const welcome: Welcome = {
      to: hello.member,
      membersIndex,
      cluster: hello.cluster,
    };
    sendToPeer(this.#node, src, { type: "raft_welcome", ...welcome });
  }
}
