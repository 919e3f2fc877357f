/** Nodes that start independently agree on their cluster. `README.md` explains why that is safe. */
import type { AnyNode } from "../../core/node/node.ts";
import { isSameList } from "../../util/is_same_list.ts";
import { listed } from "../../util/listed.ts";
import { clusterIdOf, firstMemberOf } from "./identity.ts";
import type { JournaledRaft } from "./journaled_raft.ts";
import {
  type Member,
  memberOf,
  type RaftMessage,
  serverOf,
} from "./messages.ts";
import { checkPeer, sendToPeer } from "./peers.ts";
import { findDifference } from "./settings.ts";
import type { Launch } from "./status.ts";

/** A node counts as silent after this many election timeouts. */
const SILENT_TIMEOUTS = 5;

/** The incarnation of a founder whose node took no part. It joins later, as a new member. */
const ABSENT = "absent";

/** The body of a `raft_introduction`. */
interface Introduction extends Launch {
  member: Member;
  /** The sorted ids of all nodes. */
  nodeIds: readonly string[];
  /** The founders of the sender's cluster; absent if the sender is blank. */
  founders?: readonly Member[] | undefined;
  /** The blank members that a blank sender knows, including itself. */
  candidates: readonly Member[];
  /** Whether the sender knows that an earlier process had state, which is lost. */
  hasLostState: boolean;
  hasLeader: boolean;
  /** Whether it answers another introduction, and needs no answer. */
  isAnswer: boolean;
}

/** The latest introduction of another node. */
interface Peer extends Introduction {
  nodeId: string;
  heardAtMs: number;
}

/**
 * Finds the cluster of a blank node: one without state, which may be new or may
 * have lost its disk. Such a node takes no part in Raft. It joins a cluster that
 * has a leader. It founds one only if all nodes are blank, or if a majority was
 * told to start a new cluster. A silent peer never counts as blank.
 */
export class Founding {
  /** The launcher's settings, once it has sent them. */
  launch: Launch = { isNew: false };
  readonly #node: AnyNode;
  readonly #journaled: JournaledRaft;
  readonly #silentMs: number;
  #peers: Map<string, Peer> = new Map();

  /** Registers the handler of `raft_introduction`. */
  constructor(
    node: AnyNode,
    journaled: JournaledRaft,
    electionTimeoutMs: number,
  ) {
    this.#node = node;
    this.#journaled = journaled;
    this.#silentMs = SILENT_TIMEOUTS * electionTimeoutMs;
    node.on<Introduction>("raft_introduction", ({ src, body }) => {
      checkPeer(node, src);
      journaled.ignoreJournalErrors(() => this.#handle(src, body));
    });
  }

  /** The reason why a blank node has no cluster yet. */
  get waiting(): string | undefined {
    if (!this.#journaled.isBlank) return undefined;
    const { nodeId, nodeIds } = this.#node;
    const peers = this.#recentPeers;
    for (const peer of peers) {
      const difference = this.#describeMismatch(peer);
      if (difference) {
        return `${peer.nodeId} ${difference}: start all nodes alike`;
      }
    }
    const blankIds = new Set([nodeId]);
    const clusters = new Set<string>();
    for (const peer of peers) {
      if (peer.founders) clusters.add(peer.founders.join());
      else blankIds.add(peer.nodeId);
    }
    const awaited = listed(nodeIds.filter((id) => !blankIds.has(id)));
    if (clusters.size > 1) {
      return `${nodeId} has no data, and ${awaited} are not in one cluster`;
    }
    if (clusters.size === 1) {
      return `${nodeId} has no data, and waits for ${awaited} to elect a leader`;
    }
    if (awaited) {
      return `${nodeId} has no data, and waits for ${awaited}: a new cluster needs all nodes once, or --new on a majority, without the data of ${awaited}`;
    }
    return this.#mayFound
      ? `${nodeId} is founding a cluster`
      : "most nodes have lost their data: start all with --new for an empty cluster";
  }

  /** The reason why this node can't take part: a majority is in another cluster. */
  get refusal(): string | undefined {
    const { cluster, isBlank, raft } = this.#journaled;
    if (isBlank || raft.leader !== undefined) return undefined;
    const isStranger = (peer: Peer) =>
      peer.founders && peer.hasLeader && !this.#describeMismatch(peer) &&
      clusterIdOf(peer.founders) !== cluster;
    const strangers = this.#recentPeers.filter(isStranger);
    if (!this.#isMajority(strangers)) return undefined;
    const ids = listed(strangers.map(({ nodeId }) => nodeId).sort());
    return `${this.#node.nodeId} has the data of another cluster than ${ids}`;
  }

  /** Introduces a node without a leader to all others. Call it regularly. */
  tick(): void {
    // Only `--new` lets nodes go on without those that have fallen silent.
    if (this.#blankNodes.some(({ isNew }) => isNew)) {
      this.#peers = new Map(
        this.#recentPeers.map((peer) => [peer.nodeId, peer]),
      );
    }
    if (this.#journaled.isBlank) this.#tryToFound();
    if (this.#journaled.raft.leader === undefined) this.#introduceToAll();
  }

  /** Joins a cluster whose leader runs an earlier version, which has no introductions. */
  joinLegacyCluster({ type, cluster }: RaftMessage): void {
    const isFromLeader = type === "appendEntries" || type === "installSnapshot";
    if (!this.#journaled.isBlank || cluster !== undefined || !isFromLeader) {
      return;
    }
    this.#journaled.enter(this.#node.nodeIds.map(firstMemberOf));
  }

  #handle(src: string, peer: Introduction): void {
    const candidatesBefore = this.#ownIntroduction.candidates;
    this.#peers.set(src, { ...peer, nodeId: src, heardAtMs: this.#node.now() });
    if (!this.#describeMismatch(peer)) {
      if (peer.founders) this.#joinIfSafe(peer.founders, peer.hasLeader);
      else if (this.#journaled.isBlank) this.#tryToFound();
    }
    // The others wait until this node knows all candidates, and until it has entered
    // the cluster. They hear of both at once.
    const { candidates } = this.#ownIntroduction;
    const knowsAll = candidates.length === this.#node.nodeIds.length;
    const hasEntered = candidates.length === 0;
    const hasChanged = !isSameList(candidates, candidatesBefore);
    if (hasChanged && (knowsAll || hasEntered)) this.#introduceToAll();
    else if (!peer.isAnswer) this.#introduce(src, { isAnswer: true });
  }

  /** Enters the cluster of another node, if that is safe. */
  #joinIfSafe(founders: readonly Member[], hasLeader: boolean): void {
    const { isBlank, cluster, raft } = this.#journaled;
    if (isBlank) {
      if (hasLeader || founders.includes(raft.id)) {
        this.#journaled.enter(founders);
      }
      return;
    }
    const isUnused = raft.log.lastIndex === 0 && raft.leader === undefined;
    if (isUnused && hasLeader && clusterIdOf(founders) !== cluster) {
      // Two foundings have overlapped, and the other one got the majority.
      this.#journaled.enterAsNewMember(founders);
    }
  }

  /**
   * Founds a cluster if all candidates know exactly each other. Equal lists prove
   * that all were blank at the same time, which delayed introductions can't fake.
   */
  #tryToFound(): void {
    const { candidates } = this.#ownIntroduction;
    const agrees = (other: Introduction) =>
      isSameList(other.candidates, candidates);
    if (!this.#mayFound || !this.#blankNodes.every(agrees)) return;
    const founders = this.#sortedNodeIds.map((nodeId) => {
      const candidate = candidates.find((member) =>
        serverOf(member) === nodeId
      );
      return candidate ?? memberOf(nodeId, ABSENT);
    });
    this.#journaled.enter(founders);
  }

  get #mayFound(): boolean {
    const blank = this.#blankNodes;
    if (blank.length === this.#sortedNodeIds.length) {
      // If most nodes have lost data, an empty cluster would hide that loss.
      return this.#isMajority(blank.filter((node) => !node.hasLostState));
    }
    const areAllPeersBlank = this.#blankPeers.length === this.#peers.size;
    return areAllPeersBlank &&
      this.#isMajority(blank.filter((node) => node.isNew));
  }

  #isMajority(nodes: readonly Introduction[]): boolean {
    return 2 * nodes.length > this.#node.nodeIds.length;
  }

  /** The introductions of all blank nodes, including this one. */
  get #blankNodes(): Introduction[] {
    return [this.#ownIntroduction, ...this.#blankPeers];
  }

  get #recentPeers(): Peer[] {
    const sinceMs = this.#node.now() - this.#silentMs;
    return [...this.#peers.values()].filter((peer) =>
      peer.heardAtMs >= sinceMs
    );
  }

  get #blankPeers(): Introduction[] {
    return [...this.#peers.values()].filter((peer) =>
      !peer.founders && !this.#describeMismatch(peer)
    );
  }

  get #sortedNodeIds(): string[] {
    return [...this.#node.nodeIds].sort();
  }

  /** Says how a peer's node ids or workload differ from this node's, if they do. */
  #describeMismatch(peer: Introduction): string | undefined {
    return findDifference(
      { ...this.launch, nodeIds: this.#sortedNodeIds },
      peer,
    )
      ?.text;
  }

  get #ownIntroduction(): Introduction {
    const { id, leader } = this.#journaled.ensureWritten();
    const { isBlank, founders, starts } = this.#journaled;
    const others = this.#blankPeers.map(({ member }) => member);
    return {
      ...this.launch,
      member: id,
      nodeIds: this.#sortedNodeIds,
      founders: isBlank ? undefined : founders,
      candidates: isBlank ? [id, ...others].sort() : [],
      hasLostState: this.#node.isRestarted && starts === 1,
      hasLeader: leader !== undefined,
      isAnswer: false,
    };
  }

  #introduceToAll(): void {
    for (const id of this.#node.nodeIds) {
      if (id !== this.#node.nodeId) this.#introduce(id, { isAnswer: false });
    }
  }

  #introduce(id: string, { isAnswer }: Pick<Introduction, "isAnswer">): void {
    const body = {
      type: "raft_introduction",
      ...this.#ownIntroduction,
      isAnswer,
    };
    sendToPeer(this.#node, id, body);
  }
}
