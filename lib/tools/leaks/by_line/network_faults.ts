/** Decides which messages of a leak check are lost, late or repeated. */
import type { Message } from "../../../core/rpc/message.ts";
import { isReply } from "../../../testing/causes/messages/linker.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { Phase } from "./rounds.ts";
import { THRESHOLDS } from "./thresholds.ts";
import type { MessageKind } from "./traffic.ts";

/**
 * The delay between nodes. It ensures that a node gets a value from its client
 * before any peer can forward the value.
 */
const PEER_DELAY_US = 10_000;

interface FaultOptions {
  /** The ids of the nodes, and of the workload's simulated peer. */
  peerIds: readonly string[];
  serviceIds: readonly string[];
  /** Whether the faults affect the calls to services, instead of those between peers. */
  silencesServices: boolean | undefined;
  /** Called for each reply to a call that faults can affect. */
  onAnswer(): void;
  /** Keeps a reply, to deliver it late or a second time. */
  hold(reply: Message): void;
}

/** The faults of a cluster's network, which change with each phase of a round. */
export class NetworkFaults {
  readonly #options: FaultOptions;
  #loses = false;
  /** The fault that the current phase applies to replies. */
  #replyFault: Phase["replies"];
  /** The number of further replies to which that fault applies. */
  #repliesLeft = 0;

  constructor(options: FaultOptions) {
    this.#options = options;
  }

  /** Whether the current phase loses messages. */
  get loses(): boolean {
    return this.#loses;
  }

  startPhase({ loses, replies, maxReplies }: Phase): void {
    this.#loses = loses;
    this.#replyFault = replies;
    this.#repliesLeft = maxReplies ?? THRESHOLDS.late.mostReplies;
  }

  /**
   * Applies the current faults to a message. Returns its delay in µs, or an
   * empty array if the message is lost or late.
   */
  apply(message: Message): number[] {
    const { src, dest, body } = message;
    if (this.isLost(src, dest)) return [];
    const delays = [this.#arePeers(src, dest) ? PEER_DELAY_US : 0];
    // A reply goes in the opposite direction of its call.
    if (!isReply({ body }) || !this.#affectsCalls(dest, src)) return delays;
    this.#options.onAnswer();
    const fault = this.#repliesLeft > 0 ? this.#replyFault : undefined;
    this.#repliesLeft--;
    if (fault === "late" || fault === "repeated") this.#options.hold(message);
    return fault === "late" || fault === "lost" ? [] : delays;
  }

  /** Whether the current phase loses all messages from `src` to `dest`. */
  isLost(src: string, dest: string): boolean {
    return this.#loses && this.#affectsCalls(src, dest);
  }

  /** Returns the kind under which a message is counted. */
  classify({ src, dest }: SentMessage): MessageKind {
    if (this.isLost(src, dest)) return "lost";
    if (this.#arePeers(src, dest)) return "delivered";
    return this.#options.serviceIds.includes(dest) ? "service" : "other";
  }

  #arePeers(src: string, dest: string): boolean {
    const { peerIds } = this.#options;
    return src !== dest && peerIds.includes(src) && peerIds.includes(dest);
  }

  #affectsCalls(src: string, dest: string): boolean {
    const { silencesServices, serviceIds } = this.#options;
    return silencesServices
      ? serviceIds.includes(dest)
      : this.#arePeers(src, dest);
  }
}
