/** The link from a gossiping node to one of its peers. */
import type { AnyNode } from "../../core/node/node.ts";

/** Maximum number of full messages collected for a peer that does not reply. Beyond it, the peer gets the whole state instead. */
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
  /** The numbers of acknowledged messages, and the epoch of the process that sent them. */
  acks?: number[];
  of?: number;
}

/** The state that is gossiped: see {@linkcode GossipOptions}. */
export interface GossipState<D> {
  join(a: D, b: D): D;
  split?(delta: D, maxParts: number): D[];
  full(): D | undefined;
}

/** Options of a {@linkcode GossipLink}. */
export interface GossipLinkOptions<D> {
  /** The epoch of this node's process. */
  epoch: number;
  retryMs: number;
  maxParts: number;
  /** Sends a message to the peer. */
  send(body: GossipBody<D>): void;
}

/** Sends updates and acknowledgements to one peer. */
export class GossipLink<D> {
  readonly #node: AnyNode;
  readonly #state: GossipState<D>;
  readonly #options: GossipLinkOptions<D>;
  /** Whether the other node is a peer of this one in the topology. */
  isPeer = false;
  /** Whether this node is a peer of the other one, according to its latest message. */
  #isPeerOfOther = false;
  /** The peer's epoch; `undefined` until it has sent a message. */
  #epoch: number | undefined;
  /** Whether the peer needs the whole state. */
  #needsState: boolean;
  /** The unsent parts of the whole state. */
  #stateParts: D[] = [];
  /** Unsent updates. */
  #updates: D[] = [];
  /** Unacknowledged messages by number, the oldest first. */
  readonly #inFlight: Map<number, { delta: D | undefined; at: number }> =
    new Map();
  /** Whether the next update waits for all messages in flight to be acknowledged. */
  #isBlocked = false;
  /** Numbers of received messages to acknowledge. */
  #acks: number[] = [];
  #nextBatch = 0;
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

  /** Whether the peer has not acknowledged anything for so long that another node should replace it. */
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

  get #isKnown(): boolean {
    return this.#epoch !== undefined;
  }

  get #hasUpdates(): boolean {
    return this.#needsState ||
      this.#stateParts.length + this.#updates.length > 0;
  }

  /** Age of the oldest message in flight, in ms. */
  get #silentMs(): number {
    const [oldest] = this.#inFlight.values();
    return oldest === undefined ? 0 : this.#node.now() - oldest.at;
  }

  /** Adds an update to send. */
  queue(update: D): void {
    if (!this.#isActive) return this.#dropUpdates();
    if (this.#needsState) return; // which includes the update
    const last = this.#updates.pop();
    const joined = last === undefined ? update : this.#state.join(last, update);
    this.#updates.push(...this.#split(joined));
    if (this.#updates.length > MAX_COLLECTED) this.#dropUpdates();
  }

  /** Acknowledges a received message within so many ms. */
  acknowledge(batch: number, ms: number): void {
    this.#acks.push(batch);
    const at = this.#node.now() + ms;
    if (at >= this.#ackAt) return;
    this.#cancelAck();
    this.#ackAt = at;
    this.#cancelAck = this.#node.after(ms, () => this.send());
  }

  /** Handles the peer's acknowledgements. */
  acknowledged(batches: readonly unknown[]): void {
    for (const batch of batches) this.#inFlight.delete(batch as number);
    if (this.#isBlocked && this.#inFlight.size === 0) this.#unblock();
  }

  /**
   * Handles a sign of life of the peer. With another epoch it has restarted, and
   * needs the whole state. Returns whether it has.
   */
  heard(epoch: number, far: boolean): boolean {
    this.#isPeerOfOther = !far;
    const isRestarted = this.#isKnown && this.#epoch !== epoch;
    this.#epoch = epoch;
    if (isRestarted) {
      this.#inFlight.clear();
      this.#acks = [];
      this.#dropUpdates();
      this.#isBlocked = false;
    }
    return isRestarted;
  }

  /** Repeats messages that were not acknowledged in time. Greets a peer that has never sent a message, if `mayGreet`. */
  tick(mayGreet: boolean): void {
    if (this.#inFlight.size === 0) {
      if (!this.#isActive && this.#hasUpdates) this.#dropUpdates();
      if (mayGreet && !this.#isKnown && this.isPeer) this.send(true);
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
   * Merges the messages in flight into one. It keeps its number when it is
   * repeated again, so that a late acknowledgement still counts. If neither node
   * is a peer of the other any more, it has no update.
   */
  #mergeInFlight(): void {
    if (this.#stateParts.length > 0) this.#dropUpdates();
    const sent = [...this.#inFlight.values()];
    const { at, delta: first } = sent[0]!;
    const isOne = sent.length === 1;
    if (isOne && (this.#isActive || first === undefined)) return;
    const waiting = this.#updates;
    this.#inFlight.clear();
    this.#updates = [];
    for (const { delta } of sent) if (delta !== undefined) this.queue(delta);
    const delta = this.#updates.shift();
    for (const update of waiting) this.queue(update);
    this.#inFlight.set(this.#nextBatch++, { delta, at });
  }

  /** Drops all unsent updates. The peer will get the whole state instead. */
  #dropUpdates(): void {
    this.#stateParts = [];
    this.#updates = [];
    this.#needsState = true;
  }

  /** Sends updates and acknowledgements, if there are any. With `greet`, it always sends a message. */
  send(greet = false): void {
    if (!this.canSend && !greet) return this.#transmit({});
    do {
      const batch = this.#nextBatch++;
      const delta = this.#next();
      this.#inFlight.set(batch, { delta, at: this.#node.now() });
      this.#isBlocked = this.#hasUpdates;
      this.#transmit({ batch, delta, ...this.#isBlocked && { urgent: true } });
    } while (
      this.#isBlocked && this.#isKnown && this.#inFlight.size < MAX_IN_FLIGHT
    );
  }

  /** Sends the whole state to a peer that has restarted. */
  sendState(): void {
    this.#needsState = this.#state.full() !== undefined;
    this.send();
  }

  #next(): D | undefined {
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
    message: { batch?: number; delta?: D | undefined; urgent?: boolean },
  ): void {
    this.#cancelAck();
    this.#ackAt = Infinity;
    const acks = this.#acks;
    this.#acks = [];
    if (acks.length === 0 && message.batch === undefined) return;
    const { epoch, send } = this.#options;
    send({
      epoch,
      ...message,
      ...(!this.isPeer && { far: true }),
      ...(acks.length > 0 && { acks, of: this.#epoch! }),
    });
  }
}
