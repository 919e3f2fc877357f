/**
 * Holds back some messages between nodes, often for seconds. A delay of random
 * length rarely matters, so each message waits for a moment at which old news
 * does harm: its receiver campaigns, takes over, returns or has restarted, or the
 * next partition begins.
 */
import { Random } from "../../util/random.ts";
import type { Scheduler } from "../util/scheduler.ts";
import type { Move, PeerMessage } from "./leader_watch.ts";
import type { CutStep } from "./plan.ts";

/**
 * The latency of every message, in ms. It leaves time to cut off a node between
 * the sending and the arrival.
 */
export const LATENCY_MS = 5;

/**
 * The share of the messages that are held if they come from or go to a node that
 * is cut off. It is high, because the majority doesn't need them for its progress.
 */
const CUT_OFF_SHARE = 0.5;
/** The probability that a move of its receiver releases a message that waits for one. */
const RELEASE_CHANCE = 0.4;

/**
 * The event that a held message waits for. A "rival" is a second candidate.
 * At a "return", the receiver is no longer cut off from the sender.
 */
type Moment = Move | "cut" | "rival" | "return" | "restart";

/** A message, and the function that lets it arrive. */
interface Parcel extends PeerMessage {
  deliver(): void;
}

interface HeldParcel extends Parcel {
  awaits: Moment;
}

/** The state of the cluster that decides on delays. */
export interface ClusterView {
  isCutOff(node: string): boolean;
  /** Whether a node that isn't cut off acts as the leader. */
  hasLeader(): boolean;
}

/** Delivers the messages between the nodes of an election run. */
export class LateMessages {
  /** The share of the messages that are held. With 0, none is. */
  share = 0;
  /** Whether the messages that are held during a reign all arrive at its end. */
  areBrief = false;
  readonly #time: Scheduler;
  readonly #cluster: ClusterView;
  #random = new Random(0, "delays");
  #held: HeldParcel[] = [];
  /** The event for which the next candidate's messages are to wait. */
  #nextTie: Moment | undefined;
  /** The candidate whose messages wait, and their event. */
  #muted: { candidate: string; awaits: Moment } | undefined;
  /** The messages that were sent before this time, and that the partition would drop, wait for its end. */
  #keepsSentBeforeUs = -Infinity;
  readonly #restarting = new Set<string>();

  constructor(time: Scheduler, cluster: ClusterView) {
    this.#time = time;
    this.#cluster = cluster;
  }

  /** Lets a message arrive after the usual latency, or later. */
  send(parcel: Parcel): void {
    const sentUs = this.#time.nowUs();
    this.#afterLatency(() => {
      const awaits = this.#chooseMoment(parcel, sentUs);
      if (awaits) this.#held.push({ ...parcel, awaits });
      else parcel.deliver();
    });
  }

  /** Releases some of the messages that wait for the move of a connected node. */
  onMove(node: string, move: Move): void {
    const released = this.#take(({ awaits, dest }) =>
      awaits === move && dest === node && this.#random.chance(RELEASE_CHANCE)
    );
    if (move === "campaign") released.push(...this.#advanceTie(node));
    for (const { deliver } of released) this.#afterLatency(deliver);
  }

  /**
   * Releases the messages that wait for the next partition, and prepares for
   * the time after it. With its own seed, a partition's delays don't depend on
   * the number of earlier messages.
   */
  beforeCut(
    { seed, tiesElection }: Pick<CutStep, "seed" | "tiesElection">,
  ): void {
    const released = this.#take(({ awaits }) => awaits === "cut");
    this.#random = new Random(seed, "delays");
    this.#nextTie = tiesElection ? "rival" : undefined;
    this.#muted = undefined;
    for (const { deliver } of released) deliver();
  }

  /** Releases the messages whose receivers have returned. They overtake all newer ones. */
  afterCut({ keepsInFlight }: Pick<CutStep, "keepsInFlight">): void {
    this.#keepsSentBeforeUs = keepsInFlight ? this.#time.nowUs() : -Infinity;
    this.#release(({ awaits }) => awaits === "return");
  }

  /** Lets the next candidate's messages wait until their receivers have restarted. */
  tieUntilRestart(): void {
    this.#nextTie = "restart";
  }

  /** Holds the messages to a node until {@linkcode onReady}. */
  onCrash(node: string): void {
    this.#restarting.add(node);
  }

  /** Releases the messages that wait for the restart of a node. */
  onReady(node: string): void {
    this.#restarting.delete(node);
    this.#release(({ awaits, dest }) => awaits === "restart" && dest === node);
  }

  /** Releases all messages that the partition would not drop. */
  releaseAll(): void {
    this.#release(() => true);
  }

  /** Mutes the first candidate. At the next campaign, returns its messages. */
  #advanceTie(candidate: string): Parcel[] {
    if (this.#cluster.hasLeader()) return [];
    this.#muted = this.#nextTie && { candidate, awaits: this.#nextTie };
    this.#nextTie = undefined;
    return this.#take(({ awaits }) => awaits === "rival");
  }

  #chooseMoment(
    { src, dest }: PeerMessage,
    sentUs: number,
  ): Moment | undefined {
    if (this.share === 0) return undefined;
    const cluster = this.#cluster;
    const involvesCutOff = cluster.isCutOff(src) || cluster.isCutOff(dest);
    if (involvesCutOff) {
      const isKept = cluster.isCutOff(dest) &&
        sentUs <= this.#keepsSentBeforeUs;
      if (isKept) return "return";
    } else {
      if (src === this.#muted?.candidate) return this.#muted.awaits;
      if (this.#restarting.has(dest)) return "restart";
    }
    const share = involvesCutOff ? CUT_OFF_SHARE : this.share;
    if (!this.#random.chance(share)) return undefined;
    // A message of an election does most harm in a later election.
    if (!cluster.hasLeader() && !cluster.isCutOff(dest)) return "campaign";
    return this.areBrief ? "cut" : this.#random.pick(["takeover", "cut"]);
  }

  #release(isDue: (parcel: HeldParcel) => boolean): void {
    for (const { deliver } of this.#take(isDue)) deliver();
  }

  /** Removes and returns the due messages that the partition would not drop. */
  #take(isDue: (parcel: HeldParcel) => boolean): Parcel[] {
    const cluster = this.#cluster;
    const due = new Set(
      this.#held.filter((parcel) =>
        cluster.isCutOff(parcel.src) === cluster.isCutOff(parcel.dest) &&
        isDue(parcel)
      ),
    );
    this.#held = this.#held.filter((parcel) => !due.has(parcel));
    return [...due];
  }

  #afterLatency(action: () => void): void {
    this.#time.schedule(this.#time.nowUs() + LATENCY_MS * 1000, action);
  }
}
