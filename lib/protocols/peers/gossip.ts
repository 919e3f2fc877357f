/** Gossip: updates that reach every node of the cluster. */
import type { Message } from "../../core/rpc/message.ts";
import type { AnyNode } from "../../core/node/node.ts";
import { checkDuration } from "../../util/check_range.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { requireSync } from "../../util/require_sync.ts";
import { FORMS } from "./call_forms.ts";
import { type GossipBody, GossipLink } from "./gossip_link.ts";
import { type GossipState, toGossipState } from "./gossip_state.ts";
import { type GossipPeers, star, type Topology } from "./topology.ts";

const DEFAULT_ACK_MS = 500;
const DEFAULT_RETRY_MS = 800;
const DEFAULT_MAX_PARTS = 1000;
/** The delay of an acknowledgement that the peer is waiting for. */
const URGENT_ACK_MS = 1;

/**
 * Options of {@linkcode Gossip}: the gossiped state, and when to send it. The
 * state must only grow, and merging an update must have the same effect if it is
 * repeated, late or out of order.
 *
 * The functions must be synchronous: one that returns a promise causes a
 * `TypeError`. They may change or keep their arguments, and may return a part of the
 * state itself, because `Gossip` works with copies. It copies arrays, plain objects,
 * maps, sets and dates, but not instances of your own classes.
 *
 * @typeParam D An update: a part of the state as JSON, such as some of a set's elements.
 */
export interface GossipOptions<D> {
  /**
   * Adds an update to this node's state. Returns the new part, to be forwarded
   * to peers, or `undefined` if nothing was new. If `merge` throws, it must
   * leave the state unchanged, because the update is sent again.
   */
  merge(delta: D): D | undefined;
  /** Combines two updates into one. */
  join(a: D, b: D): D;
  /**
   * Splits an update into several with at most `maxParts` parts each. A part is,
   * for example, an element of a set. For lists, use {@linkcode chunks}.
   *
   * @default updates are not split, which suits small states
   */
  split?(delta: D, maxParts: number): D[];
  /**
   * Maximum number of parts per message. It has no effect without `split`. Up to
   * ten full messages are queued for an unresponsive peer. If the queue overflows,
   * the peer gets the whole state once it replies.
   *
   * @default {1000}
   */
  maxParts?: number;
  /**
   * Returns the whole state, for a peer that has restarted or missed too many
   * updates; `undefined` while the state is empty.
   */
  full(): D | undefined;
  /**
   * Selects the peers of each node.
   *
   * @default {star()}
   */
  topology?: Topology;
  /**
   * The type of the messages.
   *
   * @default {"gossip"}
   */
  type?: string;
  /**
   * The longest time for which an acknowledgement is held back, so that it can
   * share a message with an update, in ms. The range is 1 ms to 24 days.
   *
   * @default {500}
   */
  ackMs?: number;
  /**
   * The acknowledgement timeout in ms, from 2 ms to 48 days. It must exceed
   * `ackMs` plus the round trip. After the timeout, a message is resent every
   * `retryMs / 2`.
   *
   * @default {800}
   */
  retryMs?: number;
}

/**
 * Splits a list into pieces. Use it as the `split` of a {@linkcode Gossip} of
 * lists.
 *
 * @example
 * ```ts
 * import { chunks } from "@gyre/node";
 * import { assertEquals } from "@std/assert";
 *
 * assertEquals(chunks([1, 2, 3], 2), [[1, 2], [3]]);
 * ```
 *
 * @typeParam T The type of the elements.
 * @param max Maximum length of a piece.
 */
export function chunks<T>(list: readonly T[], max: number): T[][] {
  FORMS.chunks.check(arguments);
  return Array.from(
    { length: Math.ceil(list.length / max) },
    (_, i) => list.slice(i * max, (i + 1) * max),
  );
}

/**
 * Sends updates of a shared state to all nodes. Every update that one node
 * {@linkcode Gossip.add}s reaches the `merge` function of every other node, even
 * if messages are lost, as long as the nodes can reach each other at times.
 *
 * A node collects updates for a short time, and sends them to its peers in one
 * message. Peers pass on what was new to them. A message is repeated until it is
 * acknowledged. Acknowledgements travel with updates if possible. Acknowledged
 * updates are forgotten, so memory depends on the updates in flight.
 *
 * If a peer does not reply, only one message is resent, and further updates are
 * queued. If the queue overflows, the peer will get the whole state instead.
 * After four times `retryMs` the peer is considered unreachable, and the
 * topology selects additional peers until it replies.
 *
 * A restarted node has lost its memory. Its peers notice that, and send it the whole
 * state.
 *
 * @example A set that all nodes share
 * ```ts
 * import { chunks, Gossip } from "@gyre/node";
 * import { TestNode } from "@gyre/node/testing";
 * import { assertEquals } from "@std/assert";
 *
 * const test = new TestNode((node) => {
 *   const set = new Set<number>();
 *   const gossip = new Gossip<number[]>(node, {
 *     merge(delta) {
 *       const added = delta.filter((element) => !set.has(element));
 *       for (const element of added) set.add(element);
 *       return added.length > 0 ? added : undefined;
 *     },
 *     join: (a, b) => [...a, ...b],
 *     split: chunks,
 *     full: () => set.size > 0 ? [...set] : undefined,
 *   });
 *   node.on<{ element: number }>("add", ({ body: { element } }) => {
 *     gossip.add([element]);
 *     return {};
 *   });
 *   node.on("read", () => ({ value: [...set] }));
 * });
 * await test.deliver({ src: "c1", body: { type: "add", msg_id: 1, element: 7 } });
 * await test.advance(200);
 * const updates = test.sent().filter(({ body }) => body.type === "gossip");
 * assertEquals(updates.map(({ dest, body }) => [dest, body.delta]), [["n2", [7]], ["n3", [7]]]);
 * ```
 *
 * @typeParam D An update: a part of the state.
 */
export class Gossip<D> {
  readonly #node: AnyNode;
  readonly #state: GossipState<D>;
  readonly #topology: Topology;
  readonly #type: string;
  readonly #ackMs: number;
  readonly #retryMs: number;
  readonly #maxParts: number;
  /** A random id of this process, by which peers notice a restart. */
  readonly #epoch: number;
  readonly #links: Map<string, GossipLink<D>> = new Map();
  /** The delay for batching updates. `#applyTopology` sets it before the first send. */
  #batchDelayMs = 1;
  #isSendScheduled = false;

  /**
   * Starts gossiping, and registers the node's handler for gossip messages.
   *
   * @param node The node, which must still be in its set-up phase.
   * @param options The state, the topology and the timing.
   * @throws {RangeError} `ackMs` or half of `retryMs` is not between 1 ms and
   * 24 days, or `maxParts` is not a positive integer.
   * @throws {Error} The message type already has a handler.
   */
  constructor(node: AnyNode, options: GossipOptions<D>) {
    FORMS.gossip.check(arguments, node);
    const {
      topology = star(),
      type = "gossip",
      ackMs = DEFAULT_ACK_MS,
      retryMs = DEFAULT_RETRY_MS,
      maxParts = DEFAULT_MAX_PARTS,
    } = options;
    if (!Number.isSafeInteger(maxParts) || maxParts < 1) {
      throw new RangeError(
        `'maxParts' must be a whole number from 1, got ${maxParts}`,
      );
    }
    checkDuration(ackMs, "ackMs");
    const tickIntervalMs = retryMs / 2;
    checkDuration(tickIntervalMs, "retryMs / 2");
    this.#node = node;
    this.#state = toGossipState(options);
    this.#topology = topology;
    this.#type = type;
    this.#ackMs = ackMs;
    this.#retryMs = retryMs;
    this.#maxParts = maxParts;
    this.#epoch = node.random();
    node.on<GossipBody<D>>(type, (message) => this.#receive(message));
    node.every(tickIntervalMs, () => this.#tick());
  }

  /**
   * Merges an update into this node's state, and sends the part that was new to the
   * other nodes. `merge` gets a copy, so the caller may reuse the update.
   *
   * @throws {TypeError} A function of the options has returned a promise.
   * @throws {TypeError} JSON can't represent the result of `merge`, such as a `Set`.
   */
  add(delta: D): void {
    FORMS.add.check(arguments, this.#node);
    this.#mergeAndForward(this.#state.copy(delta), undefined);
  }

  /** Number of messages that are queued or unacknowledged, summed over all peers. */
  get unacknowledged(): number {
    let count = 0;
    for (const link of this.#links.values()) count += link.unacknowledgedCount;
    return count;
  }

  #tick(): void {
    this.#ensureLinks();
    const { mayContactPeers } = this.#node;
    for (const link of this.#links.values()) {
      link.tick();
      if (mayContactPeers) link.greetIfUnknown();
    }
    this.#applyTopology();
  }

  #receive({ src, body }: Message<GossipBody<D>>): void {
    if (!isWellFormed(body) || !this.#node.nodeIds.includes(src)) {
      throw new RpcError(
        ErrorCode.malformedRequest,
        `not a valid message of type '${this.#type}' from a node`,
      );
    }
    const { batch, delta, urgent, acks = [], of: ackedEpoch } = body;
    this.#ensureLinks();
    const link = this.#getOrCreateLink(src);
    const hasPeerRestarted = link.updatePeer(body);
    // Batch numbers restart with each process, so ignore acknowledgements that
    // were meant for an earlier one.
    if (ackedEpoch === this.#epoch) link.receiveAcks(acks);
    if (batch !== undefined) {
      if (delta !== undefined) this.#mergeAndForward(delta, link);
      link.acknowledge(batch, urgent ? URGENT_ACK_MS : this.#ackMs);
    }
    // Send the state only after merging: the message may be a late one from before
    // the peer's restart, with an update that the peer itself has lost.
    if (hasPeerRestarted) link.sendState();
    else if (link.canSend) this.#scheduleSend();
  }

  #mergeAndForward(delta: D, from: GossipLink<D> | undefined): void {
    // Create the links before merging, because a new link sends the whole state
    // unless that is empty.
    this.#ensureLinks();
    const added = this.#state.copy(this.#state.merge(delta));
    if (added === undefined) return;
    this.#state.check(added);
    for (const link of this.#links.values()) {
      if (link === from) continue;
      link.queue(added);
      if (link.canSend) this.#scheduleSend();
    }
  }

  /**
   * Schedules one send to all peers after the batching delay. With a separate
   * timer for each peer, updates would take longer.
   */
  #scheduleSend(): void {
    if (this.#isSendScheduled) return;
    this.#isSendScheduled = true;
    this.#node.after(this.#batchDelayMs, () => {
      this.#isSendScheduled = false;
      for (const link of this.#links.values()) {
        if (link.canSend) link.send();
      }
    });
  }

  /** Creates the initial links on first use, because the node has no id before `init`. */
  #ensureLinks(): void {
    if (this.#links.size === 0) this.#applyTopology();
  }

  /**
   * Recomputes the peers and the batching delay, and schedules any pending
   * sends. An unreachable peer remains a peer, but the topology may add a
   * substitute until it replies.
   */
  #applyTopology(): void {
    const { nodeIds } = this.#node;
    // Ask the topology twice: the reachable nodes yield any substitutes, and all
    // nodes yield the regular peers. A node without a link counts as reachable.
    const reachable = nodeIds.filter((id) =>
      !this.#links.get(id)?.isUnreachable
    );
    const { peers: reachablePeers, delayMs } = this.#askTopology(reachable);
    checkDuration(delayMs, "delayMs");
    this.#batchDelayMs = delayMs;
    const regularPeers = this.#askTopology(nodeIds).peers;
    const allPeers = new Set([...regularPeers, ...reachablePeers]);
    for (const peer of allPeers) this.#getOrCreateLink(peer);
    for (const [peer, link] of this.#links) {
      link.isPeer = allPeers.has(peer);
      if (link.canSend) this.#scheduleSend();
    }
  }

  /** Calls the topology, which may change its argument and reuse its result. */
  #askTopology(nodeIds: readonly string[]): GossipPeers {
    const result = this.#topology(this.#node.nodeId, [...nodeIds]);
    const { peers, delayMs } = requireSync(result, "topology");
    return { peers: [...peers], delayMs };
  }

  #getOrCreateLink(peer: string): GossipLink<D> {
    return this.#links.get(peer) ?? this.#addLink(peer);
  }

  #addLink(peer: string): GossipLink<D> {
    const link = new GossipLink(this.#node, this.#state, {
      epoch: this.#epoch,
      retryMs: this.#retryMs,
      maxParts: this.#maxParts,
      send: (body) => this.#node.send(peer, { type: this.#type, ...body }),
    });
    this.#links.set(peer, link);
    return link;
  }
}

function isWellFormed(
  { epoch, batch, acks = [] }: GossipBody<unknown>,
): boolean {
  const hasValidBatch = batch === undefined || typeof batch === "number";
  return typeof epoch === "number" && hasValidBatch && Array.isArray(acks);
}
