/** The link from a gossiping node to one of its peers. */
import type { AnyNode } from "../../core/node/node.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import type { GossipState } from "./gossip_state.ts";

/**
 * Maximum number of full messages queued for an unresponsive peer. If the queue
 * overflows, the peer gets the whole state instead.
 */
const MAX_QUEUED_MESSAGES = 10;
/** Maximum number of unacknowledged messages while sending a backlog or a large state. */
const MAX_IN_FLIGHT = 10;
/** A peer is considered unreachable after this many retry intervals without a reply. */
const UNREACHABLE_RETRIES = 4;

/** The body of a gossip message, without its type. */
export interface GossipBody<D> {
  /** Identifies the sender's process. A node gets a new epoch when it restarts. */
  epoch: number;
  /** The sequence number to acknowledge. Absent if the message only carries `acks`. */
  batch?: number;
  /** The update. A greeting or a probe has none. */
  delta?: D | undefined;
  /**
   * Whether the sender is blocked on the acknowledgement, which must then be
   * sent promptly.
   */
  urgent?: boolean;
  /**
   * Set if the sender's topology doesn't list the receiver as a peer. The
   * sender then expects no updates from the receiver.
   */
  far?: boolean;
  /** The numbers of the messages that this one acknowledges. */
  acks?: number[];
  /** The epoch of the process that sent the acknowledged messages. */
  of?: number | undefined;
}

/** The part of the gossiped state that a link uses. */
type LinkState<D> = Omit<GossipState<D>, "merge" | "check">;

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
  /** Resending keeps this time. Merged messages keep the earliest of their times. */
  firstSentAtMs: number;
}

/**
 * Sends updates to one peer in numbered messages, or "batches", and resends
 * each batch until the peer acknowledges it. Memory use is bounded: if too many
 * updates pile up, the link drops them, and later sends the whole state
 * instead.
 *
 * The link owns its updates: it copies those that it gets from `queue`, `full` and
 * `split`. It passes an update to `join` or `split` only if it no longer needs it.
 */
export class GossipLink<D> {
  readonly #node: AnyNode;
  readonly #state: LinkState<D>;
  readonly #options: GossipLinkOptions<D>;
  /** Whether this node's topology lists the remote node as a peer. */
  isPeer = false;
  /**
   * Whether the remote node lists this node as a peer, according to its latest
   * message.
   */
  #isPeerOfRemote = false;
  /** The peer's epoch; `undefined` until it has sent a message. */
  #peerEpoch: number | undefined;
  /** Whether the peer needs the whole state. */
  #needsFullState: boolean;
  /** The unsent parts of the whole state. */
  #stateParts: D[] = [];
  /** The queued updates, one element per message. */
  #unsentUpdates: D[] = [];
  /** Unacknowledged messages by number, the oldest first. */
  readonly #inFlight: Map<number, SentBatch<D>> = new Map();
  /** Whether the next update waits for all messages in flight to be acknowledged. */
  #isBlocked = false;
  /** Numbers of received messages to acknowledge. */
  #pendingAcks: number[] = [];
  #nextBatchNumber = 0;
  /**
   * The time at which pending acknowledgements are sent, unless they can
   * piggyback on an earlier update; `undefined` if no send is scheduled.
   */
  #ackDueAtMs: number | undefined;
  #cancelAckTimer: (() => void) | undefined;

  constructor(
    node: AnyNode,
    state: LinkState<D>,
    options: GossipLinkOptions<D>,
  ) {
    this.#node = node;
    this.#state = state;
    this.#options = options;
    this.#needsFullState = state.full() !== undefined;
  }

  /**
   * Whether a message has gone unacknowledged for so long that another node
   * should stand in for the peer.
   */
  get isUnreachable(): boolean {
    return this.#oldestInFlightAgeMs >=
      UNREACHABLE_RETRIES * this.#options.retryMs;
  }

  /** Whether there are updates that can be sent now. */
  get canSend(): boolean {
    return this.#isActive && !this.#isBlocked && this.#hasUpdates;
  }

  /** Number of messages that are queued or unacknowledged. */
  get unacknowledgedCount(): number {
    return this.#inFlight.size + this.#unsentUpdates.length +
      this.#stateParts.length;
  }

  /** Whether one of the two nodes is a peer of the other. */
  get #isActive(): boolean {
    return this.isPeer || this.#isPeerOfRemote;
  }

  /** Whether the peer has ever sent a message. */
  get #hasHeardFromPeer(): boolean {
    return this.#peerEpoch !== undefined;
  }

  get #hasUpdates(): boolean {
    return this.#needsFullState ||
      this.#stateParts.length + this.#unsentUpdates.length > 0;
  }

  /** Age of the oldest message in flight, in ms; 0 if none is in flight. */
  get #oldestInFlightAgeMs(): number {
    const [oldest] = this.#inFlight.values();
    return oldest === undefined ? 0 : this.#node.now() - oldest.firstSentAtMs;
  }

  /**
   * Queues an update. If the link is inactive or the queue overflows, all
   * queued updates are dropped, and the peer will get the whole state instead.
   */
  queue(update: D): void {
    if (!this.#isActive) return this.#fallBackToFullState();
    if (this.#needsFullState) return; // the whole state includes the update
    // Fill up the last queued message before starting another.
    const last = this.#unsentUpdates.pop();
    const own = this.#state.copy(update);
    const joined = last === undefined ? own : this.#state.join(last, own);
    for (const part of this.#split(joined)) this.#unsentUpdates.push(part);
    if (this.#unsentUpdates.length > MAX_QUEUED_MESSAGES) {
      this.#fallBackToFullState();
    }
  }

  /** Acknowledges a received message within `maxDelayMs`. */
  acknowledge(batch: number, maxDelayMs: number): void {
    this.#pendingAcks.push(batch);
    const dueAtMs = this.#node.now() + maxDelayMs;
    const isScheduledInTime = this.#ackDueAtMs !== undefined &&
      this.#ackDueAtMs <= dueAtMs;
    if (isScheduledInTime) return;
    this.#cancelAckTimer?.();
    this.#ackDueAtMs = dueAtMs;
    this.#cancelAckTimer = this.#node.after(maxDelayMs, () => this.send());
  }

  /**
   * Forgets the acknowledged messages. A blocked link resumes sending once none
   * are in flight.
   */
  receiveAcks(batches: readonly number[]): void {
    for (const batch of batches) this.#inFlight.delete(batch);
    if (this.#isBlocked && this.#inFlight.size === 0) this.#resumeSending();
  }

  /**
   * Records the sender's epoch and whether it lists this node as a peer.
   * Returns whether the peer has restarted. If so, all pending messages and
   * acknowledgements are dropped, because the peer needs the whole state.
   */
  updatePeer({ epoch, far: expectsNoUpdates }: GossipBody<D>): boolean {
    this.#isPeerOfRemote = !expectsNoUpdates;
    const hasRestarted = this.#hasHeardFromPeer && this.#peerEpoch !== epoch;
    this.#peerEpoch = epoch;
    if (hasRestarted) {
      this.#inFlight.clear();
      this.#pendingAcks = [];
      this.#fallBackToFullState();
      this.#isBlocked = false;
    }
    return hasRestarted;
  }

  /**
   * Contacts a peer that has never sent a message, even without an update. If this
   * node has restarted, that is how the peer finds out.
   */
  greetIfUnknown(): void {
    const isIdle = this.#inFlight.size === 0;
    if (isIdle && this.isPeer && !this.#hasHeardFromPeer) this.#sendBatches();
  }

  /**
   * Once the oldest message in flight is overdue, resends the messages as one, and
   * blocks the link until that is acknowledged. An inactive link with nothing in
   * flight drops its queue instead. Call this periodically.
   */
  tick(): void {
    if (this.#inFlight.size === 0) {
      if (!this.#isActive && this.#hasUpdates) this.#fallBackToFullState();
      return;
    }
    if (this.#oldestInFlightAgeMs < this.#options.retryMs) return;
    this.#mergeInFlight();
    this.#isBlocked = true;
    for (const [batch, { delta }] of this.#inFlight) {
      this.#transmit({ batch, delta, urgent: true });
    }
  }

  /**
   * Merges the messages in flight into one, to limit traffic to an unresponsive
   * peer. Updates that don't fit return to the front of the queue. If the link
   * is no longer active, the message carries no update and serves only as a
   * probe.
   */
  #mergeInFlight(): void {
    // Don't keep a half-sent copy of the state for a peer that may be down.
    if (this.#stateParts.length > 0) this.#fallBackToFullState();
    const sent = [...this.#inFlight.values()];
    if (!isNonEmpty(sent)) return;
    const [oldest] = sent;
    const hasNeedlessUpdate = !this.#isActive && oldest.delta !== undefined;
    // A single message keeps its number, so that a late acknowledgement still counts.
    if (sent.length === 1 && !hasNeedlessUpdate) return;
    this.#replaceInFlight(sent);
  }

  /**
   * Requeues the updates of `sent` ahead of the unsent ones, and leaves only their
   * first message in flight. It is a probe if the peer is to get the whole state.
   */
  #replaceInFlight(sent: NonEmpty<SentBatch<D>>): void {
    const unsent = this.#unsentUpdates;
    this.#inFlight.clear();
    this.#unsentUpdates = [];
    for (const { delta } of sent) {
      if (delta !== undefined) this.queue(delta);
    }
    const merged = {
      delta: this.#unsentUpdates.shift(),
      firstSentAtMs: sent[0].firstSentAtMs,
    };
    this.#inFlight.set(this.#nextBatchNumber++, merged);
    for (const update of unsent) this.queue(update);
  }

  /** Drops all unsent updates. The peer will get the whole state instead. */
  #fallBackToFullState(): void {
    this.#stateParts = [];
    this.#unsentUpdates = [];
    this.#needsFullState = true;
  }

  /** Sends any pending acknowledgements, along with updates if `canSend` is true. */
  send(): void {
    if (this.canSend) this.#sendBatches();
    else this.#transmit({});
  }

  /**
   * Sends one or more batches. A peer that has never sent a message may be
   * down, so it gets only one.
   */
  #sendBatches(): void {
    const maxInFlight = this.#hasHeardFromPeer ? MAX_IN_FLIGHT : 1;
    do {
      const batch = this.#nextBatchNumber++;
      const delta = this.#takeNextUpdate();
      this.#inFlight.set(batch, { delta, firstSentAtMs: this.#node.now() });
      // A backlog blocks other sends, while this loop continues up to `maxInFlight`.
      // The rest waits for the acknowledgements, which are therefore urgent.
      this.#isBlocked = this.#hasUpdates;
      if (this.#isBlocked) this.#transmit({ batch, delta, urgent: true });
      else this.#transmit({ batch, delta });
    } while (this.#isBlocked && this.#inFlight.size < maxInFlight);
  }

  /**
   * Starts sending the whole state to a peer that has restarted. If the state is
   * empty or the link is inactive, only acknowledgements are sent now.
   */
  sendState(): void {
    this.#needsFullState = this.#state.full() !== undefined;
    this.send();
  }

  /**
   * Removes and returns the next update to send, if any. If the peer needs the
   * whole state, first replaces the queue with the parts of that state.
   */
  #takeNextUpdate(): D | undefined {
    if (this.#needsFullState && this.#stateParts.length === 0) {
      const state = this.#state.copy(this.#state.full());
      const parts = state === undefined ? [] : this.#split(state);
      // The peer may be down, so send an empty greeting before a multi-part
      // state.
      if (parts.length > 1 && !this.#hasHeardFromPeer) return undefined;
      this.#stateParts = parts;
      this.#unsentUpdates = [];
      this.#needsFullState = false;
    }
    return this.#stateParts.shift() ?? this.#unsentUpdates.shift();
  }

  #resumeSending(): void {
    this.#isBlocked = false;
    this.send();
  }

  #split(delta: D): D[] {
    return this.#state.copy(this.#state.split(delta, this.#options.maxParts));
  }

  /** Sends a message with all pending acknowledgements, unless it would be empty. */
  #transmit(
    message: Pick<GossipBody<D>, "batch" | "delta" | "urgent">,
  ): void {
    this.#cancelAckTimer?.();
    this.#ackDueAtMs = undefined;
    const acks = this.#pendingAcks;
    this.#pendingAcks = [];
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
