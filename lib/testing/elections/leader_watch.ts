/**
 * Recognizes a cluster's leaders and candidates without knowing the fields of
 * any protocol. It only sees who sends which type of message to whom, and when.
 */
import { getOrInsert } from "../../util/get_or_insert.ts";

/** The moment at which a node began to act as the leader. */
export interface Takeover {
  /** The id of the new leader. */
  node: string;
  /** The time of its first heartbeat, in µs. */
  atUs: number;
}

/** The leaders of a run. */
export interface Leadership {
  /** The type of message that only a leader keeps sending, if there is one. */
  heartbeatType: string | undefined;
  /** The first leader, and each node that has replaced the one before it, or itself after a restart. */
  takeovers: Takeover[];
}

/** The ends and the type of a message between two nodes. */
export interface PeerMessage {
  src: string;
  dest: string;
  type: string;
}

/**
 * The meaning of a message for its sender's role. A "campaign" is the last of a
 * node's messages of one type to all its peers, unless these are heartbeats.
 */
export type Move = "takeover" | "campaign";

/** A node leads once it alone has sent one type this often for each peer. */
const MIN_HEARTBEATS = 4;
/** A campaign reaches all peers within this time. A follower's replies to two leaders don't. */
const MAX_BROADCAST_US = 20_000;

/** The messages of one type that one node has sent since any other node did. */
interface Streak {
  src: string;
  fromUs: number;
  count: number;
  /** Whether the node had another role before, rather than leading all along. */
  isNew: boolean;
}

/** The latest messages of a node, which have the same type. */
interface Broadcast {
  type: string;
  fromUs: number;
  reached: Set<string>;
}

/** Returns how often another node took over from the leader. */
export function countLeaderChanges({ takeovers }: Leadership): number {
  return Math.max(0, takeovers.length - 1);
}

/**
 * The heartbeat is the first type that one node alone keeps sending. Another
 * node takes over with its first heartbeat after a campaign. If it has sent
 * other messages but no campaign, it takes over once it alone keeps sending
 * heartbeats. An old leader that only returns has sent nothing else.
 */
export class LeaderWatch {
  readonly leadership: Leadership = { heartbeatType: undefined, takeovers: [] };
  /** The node that has taken over last, unless it has restarted since. */
  latestLeader: string | undefined;
  readonly #peerCount: number;
  #isLearning = true;
  readonly #streakByType = new Map<string, Streak>();
  /** The latest broadcast of each node that has sent other types since its last heartbeat. */
  readonly #broadcastByNode = new Map<string, Broadcast>();
  /** The nodes that have campaigned since their last heartbeat. */
  readonly #candidates = new Set<string>();

  constructor(nodeCount: number) {
    this.#peerCount = nodeCount - 1;
  }

  /**
   * Ends the search for a heartbeat. Call this before the first request, which
   * could make any node send one type many times.
   */
  stopLearning(): void {
    this.#isLearning = false;
  }

  /** Notes a message that is being sent, and returns the move that it makes, if any. */
  see(message: PeerMessage, nowUs: number): Move | undefined {
    const { src, type } = message;
    if (!this.#isLearning && type !== this.leadership.heartbeatType) {
      return this.#seeOtherType(message, nowUs);
    }
    const { count, fromUs, isNew } = this.#extendStreak(message, nowUs);
    const wasCandidate = this.#candidates.has(src);
    this.#forgetOtherTypes(src);
    if (src === this.latestLeader) return undefined;
    const keepsSending = isNew && count >= MIN_HEARTBEATS * this.#peerCount;
    if (!wasCandidate && !keepsSending) return undefined;

    this.stopLearning();
    this.leadership.heartbeatType = type;
    const atUs = wasCandidate ? nowUs : fromUs;
    this.leadership.takeovers.push({ node: src, atUs });
    this.latestLeader = src;
    return "takeover";
  }

  /** Notes a message of a node that is cut off. It makes no move, because it reaches no majority. */
  seeCutOff({ src, type }: PeerMessage): void {
    if (type === this.leadership.heartbeatType) this.#forgetOtherTypes(src);
  }

  /** Notes a restart. A leader must then take over again. */
  seeRestart(node: string): void {
    if (node !== this.latestLeader) return;
    this.latestLeader = undefined;
    this.#streakByType.clear();
  }

  #forgetOtherTypes(node: string): void {
    this.#candidates.delete(node);
    this.#broadcastByNode.delete(node);
  }

  #extendStreak({ src, type }: PeerMessage, nowUs: number): Streak {
    const streaks = this.#streakByType;
    if (streaks.get(type)?.src !== src) streaks.delete(type);
    const streak = getOrInsert(streaks, type, () => ({
      src,
      fromUs: nowUs,
      count: 0,
      isNew: this.#broadcastByNode.has(src) || !this.#hasLed(src),
    }));
    streak.count++;
    return streak;
  }

  #hasLed(node: string): boolean {
    return this.leadership.takeovers.some((takeover) => takeover.node === node);
  }

  #seeOtherType(
    { src, dest, type }: PeerMessage,
    nowUs: number,
  ): Move | undefined {
    const broadcasts = this.#broadcastByNode;
    const latest = broadcasts.get(src);
    const isPartOfLatest = latest?.type === type &&
      nowUs - latest.fromUs <= MAX_BROADCAST_US;
    const broadcast = isPartOfLatest
      ? latest
      : { type, fromUs: nowUs, reached: new Set<string>() };
    broadcasts.set(src, broadcast);
    if (broadcast.reached.add(dest).size < this.#peerCount) return undefined;
    broadcast.reached.clear();
    this.#candidates.add(src);
    return "campaign";
  }
}
