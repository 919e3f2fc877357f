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
   * The log index of the latest configuration, echoed from the leader's
   * `raft_welcome`. A delayed hello can't displace a newer incarnation of the
   * server, because adding that incarnation has changed the index.
   */
  membersIndex: number | undefined;
  cluster: string | undefined;
}

/**
 * The body of a `raft_welcome`: the leader tells a joining server which index
 * to echo.
 */
interface Welcome {
  to: Member;
  membersIndex: number;
  cluster: string | undefined;
}

/**
 * Implements rejoining for both the joining server and the leader. A server that
 * has lost its state must not vote under its old member id, because it may have
 * voted already. It joins as a new member instead, and the leader removes the old
 * member.
 */
export class Rejoining {
  readonly #node: AnyNode;
  readonly #journaled: JournaledRaft;
  readonly #onAdmissionStep: () => void;
  /** The configuration index from the latest `raft_welcome`, if any has arrived. */
  #welcomeMembersIndex: number | undefined;

  /**
   * Registers the handlers of `raft_hello` and `raft_welcome`.
   *
   * @param onAdmissionStep Called on the leader after each step of an admission,
   * so that Raft's output can be flushed.
   */
  constructor(
    node: AnyNode,
    journaled: JournaledRaft,
    onAdmissionStep: () => void,
  ) {
    this.#node = node;
    this.#journaled = journaled;
    this.#onAdmissionStep = onAdmissionStep;
    node.on<Hello>("raft_hello", (message) => this.#handleHello(message));
    node.on<Welcome>("raft_welcome", (message) => this.#handleWelcome(message));
  }

  /**
   * Broadcasts a request to join, unless this node is a committed member. Outside
   * tests, a node also asks whenever it has no leader, because another
   * incarnation may have replaced it in the configuration.
   */
  requestAdmissionIfNeeded(): void {
    const { raft, cluster } = this.#journaled.ensureOpen();
    const { id, leader, commitIndex, log } = raft;
    // An uncommitted configuration can be lost when the leader changes.
    const isAdmitted = log.members.includes(id) &&
      log.membersIndex <= commitIndex;
    const mayHaveBeenReplaced = !this.#node.isToldOfRestarts &&
      leader === undefined;
    if (isAdmitted && !mayHaveBeenReplaced) return;
    const hello: Hello = {
      member: id,
      membersIndex: this.#welcomeMembersIndex,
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
    if (to !== this.#journaled.ensureOpen().raft.id) return; // it is for an earlier incarnation
    if (membersIndex === this.#welcomeMembersIndex) return; // it is a duplicate
    this.#welcomeMembersIndex = membersIndex;
    this.requestAdmissionIfNeeded();
  }

  /**
   * On the leader, advances the sender's admission if the hello names the latest
   * configuration index. Otherwise replies with that index. A hello is ignored
   * during a membership change, because Raft allows only one change at a time.
   */
  #handleHello({ src, body: hello }: Message<Hello>): void {
    const raft = this.#journaled.ensureWritten();
    const { role, agreedIndex, log: { membersIndex } } = raft;
    checkPeer(this.#node, src);
    if (!this.#journaled.isFromOwnCluster(hello)) return;
    const isChangePending = membersIndex > agreedIndex;
    if (role !== "leader" || isChangePending) return;
    if (hello.membersIndex === membersIndex) {
      raft.admit(hello.member);
      this.#onAdmissionStep();
      return;
    }
    const welcome: Welcome = {
      to: hello.member,
      membersIndex,
      cluster: hello.cluster,
    };
    sendToPeer(this.#node, src, { type: "raft_welcome", ...welcome });
  }
}
