/**
 * Maelstrom's `kafka`: a log of messages for each key.
 *
 * **Idea.** Nodes assign offsets without coordination. With three nodes, the second
 * node owns the offsets 1, 4, 7, … of each log. A node assigns its next offset to a
 * `send` and replies immediately. It then gossips the message to its peers with a
 * promise: "I have sent you all my messages below offset 40 of this log, and will
 * add no more." When a node learns of an offset, it promises not to use any lower
 * offset of its own. The prefix of a log below the promises of all nodes is
 * complete: no message can be added to it. A `poll` reads only from that prefix.
 * This is Lamport's total order of messages, with offsets as the clock.
 *
 * **Guarantees**, as long as no node crashes
 * - Each offset holds at most one message. A node assigns offsets higher than any
 *   offset in its copy of the log.
 * - All nodes poll the same messages in the same order, and skip none.
 * - Every request is answered immediately, even during partitions.
 * - Committed offsets only grow. Nodes exchange them by gossip.
 *
 * **Limits**
 * - Offsets have gaps if some nodes get more messages than others. Maelstrom allows
 *   that.
 * - Polls lag behind sends. A message is visible at most four batching delays (25
 *   ms each) and four network hops after its acknowledgement, as long as all nodes
 *   can reach the first node, which is the gossip hub.
 * - While a node is down or can't reach the hub, no node polls new messages. Polls
 *   are up to date again 1.3 s and six network hops after a partition ends. A lost
 *   message has the effect of a very short partition.
 * - Logs stay in memory. A node that crashes loses the messages that it has not
 *   sent to others. After its restart, until its peers have sent it the state, it
 *   may reuse an offset. Some nodes then have the old message there, and others the
 *   new one.
 *
 * **Cost.** Two messages per 25 ms for each node except the hub, whatever the load.
 * At 1000 operations/s that is 0.08 per operation with 2 nodes, and 0.32 with 5.
 *
 * ```
 * client    n0                     n1    client
 *   send ──▶ offset 0, at once
 *                 "0: a; nothing
 *                  else below 1" ────▶ promises to use nothing below 1:
 *                                      0 is complete ◀────────────── poll
 *        0 is complete here as well ◀─ "nothing below 1"
 *                                      offset 1, at once ◀────────── send
 * ```
 *
 * @module
 */
import type { AnyNode } from "../../core/node/node.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { trusted } from "../../util/trusted.ts";
import { Gossip } from "../peers/gossip.ts";
import { star } from "../peers/topology.ts";
import { Log } from "./kafka_log.ts";
import {
  committedOffsetsReply,
  type Entry,
  type KeyOffset,
  pollReply,
  readKeys,
  readOffsets,
  readSend,
} from "./kafka_requests.ts";
import {
  joinUpdates,
  type Segment,
  splitUpdate,
  type Update,
} from "./kafka_updates.ts";

/** The time for which a node batches updates before gossiping them, in ms. */
const BATCH_DELAY_MS = 25;
/** Stands for a log without a committed offset. It is below all real offsets. */
const NO_OFFSET = -1;

/**
 * Registers the handlers of `send`, `poll`, `commit_offsets` and
 * `list_committed_offsets`. The handlers reply immediately from the node's own copy
 * of the logs, so they work during partitions. A message becomes visible to polls
 * within 0.1 s and four network hops, as long as all nodes can reach the first
 * node.
 */
export function kafka(node: AnyNode): void {
  const logs = new GossipedLogs(node);
  node.on("send", ({ body }) => {
    const { key, msg } = readSend(body);
    return { offset: logs.append(key, msg) };
  });
  node.on("poll", ({ body }) => {
    const offsets = readOffsets(body);
    return pollReply(offsets, (key, offset) => logs.read(key, offset));
  });
  node.on("commit_offsets", ({ body }) => {
    logs.commit(readOffsets(body));
    return {};
  });
  node.on(
    "list_committed_offsets",
    ({ body }) => committedOffsetsReply(readKeys(body), logs.committedOffsets),
  );
}

/**
 * A node's copy of all logs. Local changes also go through `Gossip`, which applies
 * them synchronously by calling `#merge`.
 */
class GossipedLogs {
  /** The committed offset of each log. */
  readonly committedOffsets = new Map<string, number>();
  readonly #logs = new Map<string, Log>();
  readonly #node: AnyNode;
  readonly #gossip: Gossip<Update>;
  readonly #createLog = (): Log => new Log(this.#node.nodeIds);

  constructor(node: AnyNode) {
    this.#node = node;
    this.#gossip = new Gossip<Update>(
      node,
      trusted({
        merge: (update) => this.#merge(update),
        join: joinUpdates,
        split: splitUpdate,
        full: () => this.#fullState(),
        topology: star({
          hubDelayMs: BATCH_DELAY_MS,
          leafDelayMs: BATCH_DELAY_MS,
        }),
      }),
    );
  }

  /** Appends a message, and returns its offset. */
  append(key: string, msg: unknown): number {
    const offset = this.#getOrCreateLog(key).nextOffset(this.#node.nodeId);
    this.#publishSegment(key, offset + 1, [[offset, msg]]);
    return offset;
  }

  /** Returns a batch of messages from a log's complete prefix, starting at `offset`. */
  read(key: string, offset: number): readonly Entry[] {
    return this.#logs.get(key)?.readFrom(offset) ?? [];
  }

  /** Raises the committed offsets. An offset below the current one is ignored. */
  commit(offsets: readonly KeyOffset[]): void {
    this.#gossip.add({ segments: [], committed: Object.fromEntries(offsets) });
  }

  /**
   * Publishes this node's next segment of a log: the new `entries`, and the promise
   * to add nothing else below the offset `to`.
   */
  #publishSegment(key: string, to: number, entries: readonly Entry[]): void {
    const { nodeId } = this.#node;
    const from = this.#getOrCreateLog(key).promisedOffset(nodeId);
    const segment = { node: nodeId, key, from, to, entries };
    this.#gossip.add({ segments: [segment], committed: {} });
  }

  /**
   * Applies an update, and returns the part that was new. May publish further
   * updates, which re-enter this method: segments that are no longer blocked, and
   * this node's own promises.
   */
  #merge(update: Update): Update | undefined {
    const segments: Segment[] = [];
    for (const segment of update.segments) {
      const newPart = this.#getOrCreateLog(segment.key).add(segment);
      if (newPart !== undefined) segments.push(newPart);
    }
    const changedKeys = new Set(segments.map(({ key }) => key));
    for (const key of changedKeys) this.#addUnblockedSegments(key);
    const commits = this.#mergeCommits(update);
    for (const key of changedKeys) this.#giveUpUnusedOffsets(key);
    if (segments.length === 0 && commits.length === 0) return undefined;
    return { segments, committed: Object.fromEntries(commits) };
  }

  /**
   * Applies the out-of-order segments whose predecessors have now arrived. Each
   * segment is published as a separate update, so that it also reaches the peer
   * that sent the predecessor.
   */
  #addUnblockedSegments(key: string): void {
    const log = this.#getOrCreateLog(key);
    let segment = log.takeUnblockedSegment();
    while (segment !== undefined) {
      this.#gossip.add({ segments: [segment], committed: {} });
      segment = log.takeUnblockedSegment();
    }
  }

  /** Raises the committed offsets, and returns the offsets that changed. */
  #mergeCommits({ committed }: Update): KeyOffset[] {
    const raised: KeyOffset[] = [];
    for (const commit of Object.entries(committed)) {
      const [key, offset] = commit;
      const current = this.committedOffsets.get(key) ?? NO_OFFSET;
      if (offset > current) {
        this.committedOffsets.set(key, offset);
        raised.push(commit);
      }
    }
    return raised;
  }

  /**
   * Gives up this node's unused offsets below the highest promise of any node, so
   * that the log can become complete.
   */
  #giveUpUnusedOffsets(key: string): void {
    const log = this.#getOrCreateLog(key);
    const end = log.highestPromisedOffset;
    if (log.promisedOffset(this.#node.nodeId) < end) {
      this.#publishSegment(key, end, []);
    }
  }

  /** Returns all logs and committed offsets, or `undefined` if there are none. */
  #fullState(): Update | undefined {
    if (this.#logs.size === 0 && this.committedOffsets.size === 0) {
      return undefined;
    }
    return {
      segments: [...this.#logs].flatMap(([key, log]) => log.toSegments(key)),
      committed: Object.fromEntries(this.committedOffsets),
    };
  }

  #getOrCreateLog(key: string): Log {
    return getOrInsert(this.#logs, key, this.#createLog);
  }
}
