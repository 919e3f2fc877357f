/** The link from a gossiping node to one of its peers. */
import type { AnyNode } from "../../core/node/node.ts";
import { isNonEmpty } from "../../util/non_empty.ts";

/**
 * Maximum number of full messages collected for a peer that does not reply.
 * Beyond it, the peer gets the whole state instead.
 */
const MAX_COLLECTED = 10;
/** Maximum number of unacknowledged messages, if the state needs several. */
const MAX_IN_FLIGHT = 10;
/** A peer is considered unreachable after this many retry intervals without a reply. */
const UNREACHABLE_RETRIES = 4;

/** The body of a gossip message, without its type. */
export interface GossipBody<D> {
  /** Identifies the sender's process: a restarted node has another epoch. */
  epoch: number;
  /** The number of this message, to be acknowledged. */
  batch?: number;
  /** The update. The first message to a peer may have none. */
  delta?: D | undefined;
  /** Whether the sender waits for the acknowledgement, so that it must not be delayed. */
  urgent?: boolean;
  /** Whether the receiver is not a peer of the sender, and need not send it updates. */
  far?: boolean;
  /** The numbers of the messages that this one acknowledges. */
  acks?: number[];
  /** The epoch of the process that sent the acknowledged messages. */
  of?: number | undefined;
}

/** The state that is gossiped. An update, or "delta", is a part of it. */
export interface GossipState<D> {
  /** Combines two updates into one. */
  join(a: D, b: D): D;
  /** Splits an update into several that each fit into a message. */
  split?(delta: D, maxParts: number): D[];
  /** Returns the whole state; `undefined` while it is empty. */
  full(): D | undefined;
}

/** Options of a {@linkcode GossipLink}. */
export interface GossipLinkOptions<D> {
  /** The epoch of this node's process. */
  epoch: number;
  /** The time after which an unacknowledged message is repeated. */
  retryMs: number;
  /** The capacity of a message, such as a number of set elements. */
  maxParts: number;
  /** Sends a message to the peer. */
  send(body: GossipBody<D>): void;
}

/** A message that has not been acknowledged. */
interface SentBatch<D> {
  delta: D | undefined;
  /** The time at which it was first sent. */
  sentAt: number;
}

/**
 * Sends updates to one peer in numbered messages, or "batches", and repeats each
 * until the peer acknowledges it. Its memory is bounded: if too many updates pile
 * up, it forgets them, and later sends the whole state instead.
 */
export class GossipLink<D> {
  readonly #node: AnyNode;
  readonly #state: GossipState<D>;
  readonly #options: GossipLinkOptions<D>;
  /** Whether the other node is a peer of this one in the topology. */
  isPeer = false;
  /** Whether this node is a peer of the other one, according to its latest message. */
  #isPeerOfOther = false;
  /** The peer's epoch; `undefined` until it has sent a message. */
  #peerEpoch: number | undefined;
  /** Whether the peer needs the whole state. */
  #needsState: boolean;
  /** The unsent parts of the whole state. */
  #stateParts: D[] = [];
  /** Unsent updates. */
  #updates: D[] = [];
  /** Unacknowledged messages by number, the oldest first. */
  readonly #inFlight: Map<number, SentBatch<D>> = new Map();
  /** Whether the next update waits for all messages in flight to be acknowledged. */
  #isBlocked = false;
  /** Numbers of received messages to acknowledge. */
  #acks: number[] = [];
  #nextBatch = 0;
  /** The time at which `#acks` are sent, unless an update takes them along earlier. */
  #ackAt = Infinity;
  #cancelAck = () => {};

  constructor(
    node: AnyNode,
    state: GossipState<D>,
    options: GossipLinkOptions<D>,
  ) {
    this.#node = node;
    this.#state = state;
    this.#options = options;
    this.#needsState = state.full() !== undefined;
  }

  /**
   * Whether the peer has not acknowledged anything for so long that another
   * node should replace it.
   */
  get isUnreachable(): boolean {
    return this.#silentMs >= UNREACHABLE_RETRIES * this.#options.retryMs;
  }

  /** Whether there are updates that can be sent now. */
  get canSend(): boolean {
    return this.#isActive && !this.#isBlocked && this.#hasUpdates;
  }

  /** Number of updates that are unsent or unacknowledged. */
  get unacknowledged(): number {
    return this.#inFlight.size + this.#updates.length + this.#stateParts.length;
  }

  /** Whether one of the two nodes is a peer of the other. */
  get #isActive(): boolean {
    return this.isPeer || this.#isPeerOfOther;
  }

  /** Whether the peer has ever sent a message. */
  get #isKnown(): boolean {
    return this.#peerEpoch !== undefined;
  }

  get #hasUpdates(): boolean {
    return this.#needsState ||
      this.#stateParts.length + this.#updates.length > 0;
  }

  /** Age of the oldest message in flight, in ms. */
  get #silentMs(): number {
    const [oldest] = this.#inFlight.values();
    return oldest === undefined ? 0 : this.#node.now() - oldest.sentAt;
  }

  /** Adds an update to send. */
  queue(update: D): void {
    if (!this.#isActive) return this.#fallBackToState();
    if (this.#needsState) return; // the whole state includes the update
    const last = this.#updates.pop();
    const joined = last === undefined ? update : this.#state.join(last, update);
    this.#updates.push(...this.#split(joined));
    if (this.#updates.length > MAX_COLLECTED) this.#fallBackToState();
  }

  /** Acknowledges a received message within `ms` milliseconds. */
  acknowledge(batch: number, ms: number): void {
    this.#acks.push(batch);
    const at = this.#node.now() + ms;
    if (at >= this.#ackAt) return;
    this.#cancelAck();
    this.#ackAt = at;
    this.#cancelAck = this.#node.after(ms, () => this.send());
  }

  /** Handles the peer's acknowledgements. */
  receiveAcks(batches: readonly number[]): void {
    for (const batch of batches) this.#inFlight.delete(batch);
    if (this.#isBlocked && this.#inFlight.size === 0) this.#unblock();
  }

  /**
   * Records what a message says about its sender. Returns whether the epoch has
   * changed, which means that the peer has restarted and needs the whole state.
   */
  updatePeer({ epoch, far }: GossipBody<D>): boolean {
    this.#isPeerOfOther = !far;
    const isRestarted = this.#isKnown && this.#peerEpoch !== epoch;
    this.#peerEpoch = epoch;
    if (isRestarted) {
      this.#inFlight.clear();
      this.#acks = [];
      this.#fallBackToState();
      this.#isBlocked = false;
    }
    return isRestarted;
  }

  /**
   * Contacts a peer that has never sent a message, even without an update. If this
   * node has restarted, that is how the peer finds out.
   */
  greetIfUnknown(): void {
    const isIdle = this.#inFlight.size === 0;
    if (isIdle && this.isPeer && !this.#isKnown) this.#sendBatches();
  }

  /** Repeats the messages that were not acknowledged in time. Call this periodically. */
  tick(): void {
    if (this.#inFlight.size === 0) {
      if (!this.#isActive && this.#hasUpdates) this.#fallBackToState();
      return;
    }
    if (this.#silentMs < this.#options.retryMs) return;
    this.#mergeInFlight();
    this.#isBlocked = true;
    for (const [batch, { delta }] of this.#inFlight) {
      this.#transmit({ batch, delta, urgent: true });
    }
  }

  /**
   * Replaces the messages in flight with one, so that a silent peer costs little.
   * Updates that don't fit return to the front of the queue. If the link is no
   * longer active, the message has no update, and only tests whether the peer is back.
   */
  #mergeInFlight(): void {
    // Don't keep a half-sent copy of the state for a peer that may be gone.
    if (this.#stateParts.length > 0) this.#fallBackToState();
    const sent = [...this.#inFlight.values()];
    if (!isNonEmpty(sent)) return;
    const [oldest] = sent;
    const hasNeedlessUpdate = !this.#isActive && oldest.delta !== undefined;
    // A single message keeps its number, so that a late acknowledgement still counts.
    if (sent.length === 1 && !hasNeedlessUpdate) return;
    const unsent = this.#updates;
    this.#inFlight.clear();
    this.#updates = [];
    for (const { delta } of sent) {
      if (delta !== undefined) this.queue(delta);
    }
    const merged = { delta: this.#updates.shift(), sentAt: oldest.sentAt };
    this.#inFlight.set(this.#nextBatch++, merged);
    for (const update of unsent) this.queue(update);
  }

  /** Drops all unsent updates. The peer will get the whole state instead. */
  #fallBackToState(): void {
    this.#stateParts = [];
    this.#updates = [];
    this.#needsState = true;
  }

  /** Sends updates and acknowledgements, if there are any. */
  send(): void {
    if (this.canSend) this.#sendBatches();
    else this.#transmit({});
  }

  /** Sends at least one batch. A peer that may not be running gets no more than that. */
  #sendBatches(): void {
    const maxInFlight = this.#isKnown ? MAX_IN_FLIGHT : 1;
    do {
      const batch = this.#nextBatch++;
      const delta = this.#takeNextUpdate();
      this.#inFlight.set(batch, { delta, sentAt: this.#node.now() });
      // Updates that are left over wait for the acknowledgement, so it is urgent.
      this.#isBlocked = this.#hasUpdates;
      if (this.#isBlocked) this.#transmit({ batch, delta, urgent: true });
      else this.#transmit({ batch, delta });
    } while (this.#isBlocked && this.#inFlight.size < maxInFlight);
  }

  /** Sends the whole state to a peer that has restarted. */
  sendState(): void {
    this.#needsState = this.#state.full() !== undefined;
    this.send();
  }

  #takeNextUpdate(): D | undefined {
    if (this.#needsState && this.#stateParts.length === 0) {
      const state = this.#state.full();
      const parts = state === undefined ? [] : this.#split(state);
      // The peer may not be running: greet it before sending so much.
      if (parts.length > 1 && !this.#isKnown) return undefined;
      this.#stateParts = parts;
      this.#updates = [];
      this.#needsState = false;
    }
    return this.#stateParts.shift() ?? this.#updates.shift();
  }

  #unblock(): void {
    this.#isBlocked = false;
    this.send();
  }

  #split(delta: D): D[] {
    return this.#state.split?.(delta, this.#options.maxParts) ?? [delta];
  }

  /** Sends a message with all pending acknowledgements. */
  #transmit(
    message: Pick<GossipBody<D>, "batch" | "delta" | "urgent">,
  ): void {
    this.#cancelAck();
    this.#ackAt = Infinity;
    const acks = this.#acks;
    this.#acks = [];
    if (acks.length === 0 && message.batch === undefined) return;
    const { epoch, send } = this.#options;
    const body: GossipBody<D> = { epoch, ...message };
    if (!this.isPeer) body.far = true;
    if (acks.length > 0) {
      body.acks = acks;
      body.of = this.#peerEpoch;
    }
    send(body);
  }
}
