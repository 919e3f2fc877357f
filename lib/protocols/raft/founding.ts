/**
 * Cluster bootstrap for nodes that start independently. The nodes exchange
 * introductions to agree on the founders: the members of the initial
 * configuration. `README.md` has the safety argument.
 */
import type { AnyNode } from "../../core/node/node.ts";
import { isSameList } from "../../util/is_same_list.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { clusterIdOf } from "./identity.ts";
import type { JournaledRaft } from "./journaled_raft.ts";
import { type Member, memberOf, serverOf } from "./messages.ts";
import { checkPeer, sendToPeer } from "./peers.ts";
import { findDifference } from "./settings.ts";
import type { Launch } from "./status.ts";

/** A node counts as silent after this many election timeouts. */
const ELECTION_TIMEOUTS_UNTIL_SILENT = 5;

/**
 * The placeholder incarnation for a node that missed the founding. That node joins
 * later as a new member.
 */
const ABSENT_INCARNATION = "absent";

/** The body of a `raft_introduction`. */
interface Introduction extends Launch {
  member: Member;
  /** The sorted ids of all nodes. */
  nodeIds: readonly string[];
  /** The founders of the sender's cluster; absent if the sender is blank. */
  founders?: readonly Member[] | undefined;
  /**
   * The proposed founders: all blank members that the sender knows, including
   * itself. Empty unless the sender is blank.
   */
  candidates: readonly Member[];
  /** Whether the sender knows that it has restarted and lost its state. */
  hasLostState: boolean;
  hasLeader: boolean;
  /** Whether this introduction is a reply, and therefore needs no reply itself. */
  isAnswer: boolean;
}

/** The latest introduction of another node. */
interface Peer extends Introduction {
  nodeId: string;
  heardAtMs: number;
}

/**
 * Finds a cluster for a blank node: a node without state, which is either new or
 * has lost its disk. A blank node takes no part in Raft. It joins an existing
 * cluster that has a leader. It founds a new cluster only in two cases:
 *
 * - All nodes are blank, and a majority is not known to have lost its state.
 * - Some nodes are absent, the others are blank, and a majority of all nodes was
 *   started with `--new`.
 *
 * A peer that has never been heard from is not assumed to be blank.
 */
export class Founding {
  /** The launcher's settings. Holds defaults until the `raft_launch` message arrives. */
  launch: Launch = { isNew: false };
  readonly #node: AnyNode;
  readonly #journaled: JournaledRaft;
  readonly #silentAfterMs: number;
  #peers: Map<string, Peer> = new Map();

  /** Registers the handler of `raft_introduction`. */
  constructor(
    node: AnyNode,
    journaled: JournaledRaft,
    electionTimeoutMs: number,
  ) {
    this.#node = node;
    this.#journaled = journaled;
    this.#silentAfterMs = ELECTION_TIMEOUTS_UNTIL_SILENT * electionTimeoutMs;
    node.on<Introduction>("raft_introduction", ({ src, body }) => {
      checkPeer(node, src);
      journaled.ignoreJournalErrors(() => this.#handleIntroduction(src, body));
    });
  }

  /** The reason why a blank node has no cluster yet. */
  get waitReason(): string | undefined {
    if (!this.#journaled.ensureOpen().isBlank) return undefined;
    const { nodeId, nodeIds } = this.#node;
    const peers = this.#recentPeers;
    for (const peer of peers) {
      const mismatch = this.#describeMismatch(peer);
      if (mismatch) {
        return `${peer.nodeId} ${mismatch}: start all nodes alike`;
      }
    }
    const blankIds = new Set([nodeId]);
    const founderLists = new Set<string>();
    for (const peer of peers) {
      if (peer.founders) founderLists.add(peer.founders.join());
      else blankIds.add(peer.nodeId);
    }
    const awaited = joinWithAnd(nodeIds.filter((id) => !blankIds.has(id)));
    if (founderLists.size > 1) {
      return `${nodeId} has no data, and ${awaited} are not in one cluster`;
    }
    if (founderLists.size === 1) {
      return `${nodeId} has no data, and waits for ${awaited} to elect a leader`;
    }
    if (awaited) {
      return `${nodeId} has no data, and waits for ${awaited}: a new cluster needs all nodes once, or --new on a majority, without the data of ${awaited}`;
    }
    return this.#mayFoundCluster
      ? `${nodeId} is founding a cluster`
      : "most nodes have lost their data: start all with --new for an empty cluster";
  }

  /** The reason why this node can't take part: a majority is in another cluster. */
  get refusalReason(): string | undefined {
    const { cluster, isBlank, raft } = this.#journaled.ensureOpen();
    if (isBlank || raft.leader !== undefined) return undefined;
    const isInOtherCluster = (peer: Peer): boolean => {
      if (!peer.founders || !peer.hasLeader) return false;
      return this.#isCompatible(peer) && clusterIdOf(peer.founders) !== cluster;
    };
    const foreignPeers = this.#recentPeers.filter(isInOtherCluster);
    if (!this.#isMajority(foreignPeers)) return undefined;
    const ids = joinWithAnd(foreignPeers.map(({ nodeId }) => nodeId).sort());
    return `${this.#node.nodeId} has the data of another cluster than ${ids}`;
  }

  /**
   * Tries to found a cluster if this node is blank, and introduces the node to its
   * peers while it has no leader. Call this periodically.
   */
  tick(): void {
    // Silent peers are forgotten only with `--new`, which permits founding without
    // them.
    if (this.#selfAndBlankPeers.some(({ isNew }) => isNew)) {
      this.#peers = new Map(
        this.#recentPeers.map((peer) => [peer.nodeId, peer]),
      );
    }
    if (this.#journaled.ensureOpen().isBlank) this.#tryToFoundCluster();
    if (this.#journaled.ensureOpen().raft.leader === undefined) {
      this.#introduceToAll();
    }
  }

  #handleIntroduction(src: string, peer: Introduction): void {
    const candidatesBefore = this.#buildIntroduction().candidates;
    this.#peers.set(src, { ...peer, nodeId: src, heardAtMs: this.#node.now() });
    if (this.#isCompatible(peer)) {
      if (peer.founders) this.#joinIfSafe(peer.founders, peer.hasLeader);
      else if (this.#journaled.ensureOpen().isBlank) this.#tryToFoundCluster();
    }
    // Peers wait for two events: this node learning of all candidates, and this
    // node joining the cluster. Broadcast either event without waiting for the
    // next tick.
    const { candidates, founders } = this.#buildIntroduction();
    const knowsAllCandidates = candidates.length === this.#node.nodeIds.length;
    const isInCluster = founders !== undefined;
    const hasChanged = !isSameList(candidates, candidatesBefore);
    if (hasChanged && (knowsAllCandidates || isInCluster)) {
      this.#introduceToAll();
    } else if (!peer.isAnswer) this.#introduce(src, { isAnswer: true });
  }

  /**
   * Joins a peer's cluster. A blank node joins if the cluster has a leader or
   * lists the node as a founder. Any other node switches clusters only if its
   * log is empty, it has no leader, and the peer's cluster has one.
   */
  #joinIfSafe(founders: readonly Member[], hasLeader: boolean): void {
    const { isBlank, cluster, raft } = this.#journaled.ensureOpen();
    if (isBlank) {
      if (hasLeader || founders.includes(raft.id)) {
        this.#journaled.enter(founders);
      }
      return;
    }
    const isUnused = raft.log.lastIndex === 0 && raft.leader === undefined;
    if (isUnused && hasLeader && clusterIdOf(founders) !== cluster) {
      // Two clusters were founded concurrently, and the peer's cluster won the
      // majority.
      this.#journaled.enterAsNewMember(founders);
    }
  }

  /**
   * Founds a cluster if all candidates report the same candidate list. Matching
   * lists prove that all candidates were blank at the same time, even if
   * introductions were delayed.
   */
  #tryToFoundCluster(): void {
    const { candidates } = this.#buildIntroduction();
    const agrees = (other: Introduction) =>
      isSameList(other.candidates, candidates);
    if (!this.#mayFoundCluster || !this.#selfAndBlankPeers.every(agrees)) {
      return;
    }
    const founders = this.#sortedNodeIds.map((nodeId) => {
      const candidate = candidates.find((member) =>
        serverOf(member) === nodeId
      );
      return candidate ?? memberOf(nodeId, ABSENT_INCARNATION);
    });
    this.#journaled.enter(founders);
  }

  /** Whether one of the cases in the class comment applies. This node must be blank. */
  get #mayFoundCluster(): boolean {
    const blank = this.#selfAndBlankPeers;
    const areAllNodesBlank = blank.length === this.#sortedNodeIds.length;
    if (areAllNodesBlank) {
      // If most nodes have lost data, an empty cluster would hide that loss.
      return this.#isMajority(blank.filter((node) => !node.hasLostState));
    }
    const areKnownPeersBlank = this.#blankPeers.length === this.#peers.size;
    return areKnownPeersBlank &&
      this.#isMajority(blank.filter((node) => node.isNew));
  }

  #isMajority(nodes: readonly Introduction[]): boolean {
    return 2 * nodes.length > this.#node.nodeIds.length;
  }

  /** The introductions of this node, blank or not, and of its blank peers. */
  get #selfAndBlankPeers(): Introduction[] {
    return [this.#buildIntroduction(), ...this.#blankPeers];
  }

  get #recentPeers(): Peer[] {
    const sinceMs = this.#node.now() - this.#silentAfterMs;
    return [...this.#peers.values()].filter((peer) =>
      peer.heardAtMs >= sinceMs
    );
  }

  /** The blank peers whose settings match this node's. */
  get #blankPeers(): Introduction[] {
    return [...this.#peers.values()].filter((peer) =>
      !peer.founders && this.#isCompatible(peer)
    );
  }

  get #sortedNodeIds(): string[] {
    return [...this.#node.nodeIds].sort();
  }

  #isCompatible(peer: Introduction): boolean {
    return this.#describeMismatch(peer) === undefined;
  }

  /**
   * Describes how a peer's node ids or workload differ from this node's;
   * `undefined` if they match.
   */
  #describeMismatch(peer: Introduction): string | undefined {
    const ownSettings = { ...this.launch, nodeIds: this.#sortedNodeIds };
    return findDifference(ownSettings, peer)?.text;
  }

  /** Describes this node. First retries a failed journal write, which may throw. */
  #buildIntroduction(): Introduction {
    const { id, leader } = this.#journaled.ensureWritten();
    const { isBlank, founders, startCount } = this.#journaled.ensureOpen();
    const others = this.#blankPeers.map(({ member }) => member);
    return {
      ...this.launch,
      member: id,
      nodeIds: this.#sortedNodeIds,
      founders: isBlank ? undefined : founders,
      candidates: isBlank ? [id, ...others].sort() : [],
      // A journal that had survived the restart would have counted two starts.
      hasLostState: this.#node.isRestarted && startCount === 1,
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
      ...this.#buildIntroduction(),
      isAnswer,
    };
    sendToPeer(this.#node, id, body);
  }
}
