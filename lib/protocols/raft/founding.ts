/** Nodes that start independently agree on their cluster. `README.md` explains why that is safe. */
import type { AnyNode } from "../../core/node/node.ts";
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
import { differenceOf } from "./settings.ts";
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

/**
 * Finds the cluster of a blank node: one without state, which may be new or may
 * have lost its disk. Such a node takes no part in Raft. It joins a cluster that
 * has a leader. It founds one only if all nodes are blank, or if a majority was
 * told to start a new cluster. Silence never decides anything.
 */
export class Founding {
  /** The launcher's settings, once it has sent them. */
  launch: Launch = { isNew: false };
  readonly #node: AnyNode;
  readonly #member: JournaledRaft;
  readonly #silentMs: number;
  /** The latest introduction of each other node, and its time. */
  #peers: Map<string, Introduction & { atMs: number }> = new Map();

  /** Registers the handler of `raft_introduction`. */
  constructor(node: AnyNode, member: JournaledRaft, electionTimeoutMs: number) {
    this.#node = node;
    this.#member = member;
    this.#silentMs = SILENT_TIMEOUTS * electionTimeoutMs;
    node.on("raft_introduction", ({ src, body }) => {
      checkPeer(node, src);
      member.attempt(() => this.#handle(src, body as unknown as Introduction));
    });
  }

  /** The reason why a blank node has no cluster yet. */
  get waiting(): string | undefined {
    if (!this.#member.isBlank) return undefined;
    const { nodeId, nodeIds } = this.#node;
    const peers = this.#recentPeers;
    for (const [id, peer] of peers) {
      const difference = this.#differenceOf(peer);
      if (difference) return `${id} ${difference}: start all nodes alike`;
    }
    const blank = peers.filter(([, peer]) => !peer.founders).map(([id]) => id);
    const awaited = listed(
      nodeIds.filter((id) => id !== nodeId && !blank.includes(id)),
    );
    const clusters = new Set(
      peers.filter(([, peer]) => peer.founders).map(([, peer]) =>
        `${peer.founders}`
      ),
    ).size;
    if (clusters > 1) {
      return `${nodeId} has no data, and ${awaited} are not in one cluster`;
    }
    if (clusters > 0) {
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
    const { cluster, isBlank, raft } = this.#member;
    if (isBlank || raft.leader !== undefined) return undefined;
    const strangers = this.#recentPeers.filter(([, peer]) =>
      peer.founders && peer.hasLeader && !this.#differenceOf(peer) &&
      clusterIdOf(peer.founders) !== cluster
    ).map(([id]) => id).sort();
    const { nodeId, nodeIds } = this.#node;
    if (2 * strangers.length <= nodeIds.length) return undefined;
    return `${nodeId} has the data of another cluster than ${
      listed(strangers)
    }`;
  }

  /** Introduces a node without a leader to all others. Call it regularly. */
  tick(): void {
    // Only `--new` lets nodes go on without those that have fallen silent.
    if (this.#candidates.some(({ isNew }) => isNew)) {
      this.#peers = new Map(this.#recentPeers);
    }
    if (this.#member.isBlank) this.#tryToFound();
    if (this.#member.raft.leader === undefined) this.#introduceToAll();
  }

  /** Joins a cluster whose leader runs an earlier version, which has no introductions. */
  heard({ type, cluster }: RaftMessage): void {
    const isFromLeader = type === "appendEntries" || type === "installSnapshot";
    if (!this.#member.isBlank || cluster !== undefined || !isFromLeader) return;
    this.#member.enter(this.#node.nodeIds.map(firstMemberOf));
  }

  #handle(src: string, peer: Introduction): void {
    const before = `${this.#own.candidates}`;
    this.#peers.set(src, { ...peer, atMs: this.#node.now() });
    if (!this.#differenceOf(peer)) {
      if (peer.founders) this.#meet(peer.founders, peer.hasLeader);
      else if (this.#member.isBlank) this.#tryToFound();
    }
    // The others wait for two changes: a complete list, and the entry into a cluster.
    const { candidates } = this.#own;
    const isAwaited = [0, this.#node.nodeIds.length].includes(
      candidates.length,
    );
    if (isAwaited && before !== `${candidates}`) this.#introduceToAll();
    else if (!peer.isAnswer) this.#introduce(src, true);
  }

  /** Enters the cluster of another node, if that is safe. */
  #meet(founders: readonly Member[], hasLeader: boolean): void {
    const { isBlank, cluster, raft } = this.#member;
    if (isBlank) {
      if (hasLeader || founders.includes(raft.id)) this.#member.enter(founders);
    } else if (
      hasLeader && clusterIdOf(founders) !== cluster &&
      raft.log.lastIndex === 0 && raft.leader === undefined
    ) {
      // Two foundings have overlapped, and the other one got the majority.
      this.#member.enterAsNewMember(founders);
    }
  }

  /**
   * Founds a cluster if all candidates know exactly each other. Each of them was
   * then still blank when all of them existed, so no late message can mislead.
   */
  #tryToFound(): void {
    const { candidates } = this.#own;
    const agrees = (one: Introduction) =>
      `${one.candidates}` === `${candidates}`;
    if (!this.#mayFound || !this.#candidates.every(agrees)) return;
    this.#member.enter(
      this.#nodeIds.map((id) =>
        candidates.find((one) => serverOf(one) === id) ?? memberOf(id, ABSENT)
      ),
    );
  }

  get #mayFound(): boolean {
    const candidates = this.#candidates;
    const { length } = this.#nodeIds;
    const most = (holds: (one: Introduction) => boolean) =>
      2 * candidates.filter(holds).length > length;
    if (candidates.length === length) return most((one) => !one.hasLostState);
    return candidates.length > this.#peers.size && most((one) => one.isNew);
  }

  /** The introductions of all blank nodes, including this one. */
  get #candidates(): Introduction[] {
    return [this.#own, ...this.#blankPeers];
  }

  get #recentPeers(): [string, Introduction & { atMs: number }][] {
    const sinceMs = this.#node.now() - this.#silentMs;
    return [...this.#peers].filter(([, { atMs }]) => atMs >= sinceMs);
  }

  get #blankPeers(): Introduction[] {
    return [...this.#peers.values()].filter((peer) =>
      !peer.founders && !this.#differenceOf(peer)
    );
  }

  get #nodeIds(): string[] {
    return [...this.#node.nodeIds].sort();
  }

  #differenceOf(peer: Introduction): string | undefined {
    return differenceOf({ ...this.launch, nodeIds: this.#nodeIds }, peer)?.text;
  }

  get #own(): Introduction {
    const { writtenRaft: { id, leader }, isBlank, founders, starts } =
      this.#member;
    const others = this.#blankPeers.map(({ member }) => member);
    return {
      ...this.launch,
      member: id,
      nodeIds: this.#nodeIds,
      founders: isBlank ? undefined : founders,
      candidates: isBlank ? [id, ...others].sort() : [],
      hasLostState: this.#node.isRestarted && starts === 1,
      hasLeader: leader !== undefined,
      isAnswer: false,
    };
  }

  #introduceToAll(): void {
    for (const id of this.#node.nodeIds) {
      if (id !== this.#node.nodeId) this.#introduce(id, false);
    }
  }

  #introduce(id: string, isAnswer: boolean): void {
    const body = { type: "raft_introduction", ...this.#own, isAnswer };
    sendToPeer(this.#node, id, body);
  }
}
