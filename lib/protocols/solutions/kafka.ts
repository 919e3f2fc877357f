/**
 * Maelstrom's `kafka`: a log of messages for each key.
 *
 * **Idea.** Nodes assign offsets without asking each other. Of three nodes, the
 * second one owns the offsets 1, 4, 7, … of each log. It gives the next of them to
 * a `send` and replies at once. By gossip, it sends the message to the other nodes
 * with a promise: "Below offset 40 of this log, I have no messages except those
 * that I have sent you." A node that learns of an offset promises not to use its
 * own offsets below it. The part of a log below the promises of all nodes is
 * complete: no message can be added to it. A `poll` returns messages of that part,
 * at once. This is Lamport's total order of messages, with offsets as the clock.
 *
 * **Guarantees**
 * - An offset has one message. A node's new offsets are higher than all that it
 *   knows.
 * - All nodes poll the same messages in the same order, and skip none.
 * - Every request is answered at once, also during partitions.
 * - Committed offsets only grow. Nodes exchange them by gossip.
 *
 * **Limits**
 * - Offsets have gaps if some nodes get more messages than others. Maelstrom allows
 *   that.
 * - Polls are delayed. They contain all messages that were acknowledged more than
 *   four delays (of 25 ms) and four trips between nodes ago, as long as all nodes
 *   can reach the first one, the hub of the gossip.
 * - While a node is down or can't reach the hub, no node polls new messages. Polls
 *   are up to date again 1.3 s and six trips after a partition ends. A lost message
 *   has the effect of a very short partition.
 * - Logs stay in memory. A node that crashes loses the messages that it has not sent
 *   to others. After its restart, until its peers have sent it the state, it may use
 *   an offset again. Some nodes then have the old message there, and others the new
 *   one.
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
import { joinUpdates, splitUpdate, type Update } from "./kafka_updates.ts";

/** The time for which nodes collect updates, in ms. */
const DELAY_MS = 25;
/** Stands for a log without a committed offset. It is below all real offsets. */
const NO_OFFSET = -1;

/**
 * Registers the handlers of `send`, `poll`, `commit_offsets` and
 * `list_committed_offsets`. All reply at once from the node's own copy of the logs,
 * so they work during partitions. A poll contains all messages that are older than
 * 0.1 s and four trips between nodes, as long as all nodes reach the first one.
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
    ({ body }) => committedOffsetsReply(readKeys(body), logs.committed),
  );
}

/**
 * A node's copy of all logs. Even its own changes go through the gossip, which
 * passes them to `#merge` at once.
 */
class GossipedLogs {
  /** The committed offset of each log. */
  readonly committed = new Map<string, number>();
  readonly #logs = new Map<string, Log>();
  readonly #node: AnyNode;
  readonly #gossip: Gossip<Update>;

  constructor(node: AnyNode) {
    this.#node = node;
    this.#gossip = new Gossip<Update>(node, {
      merge: (update) => this.#merge(update),
      join: joinUpdates,
      split: splitUpdate,
      full: () => this.#fullState(),
      topology: star({ hubDelayMs: DELAY_MS, leafDelayMs: DELAY_MS }),
    });
  }

  /** Appends a message, and returns its offset. */
  append(key: string, msg: unknown): number {
    const offset = this.#getLog(key).nextOffset(this.#node.nodeId);
    this.#publishSegment(key, offset + 1, [[offset, msg]]);
    return offset;
  }

  /** Returns messages of the complete part of a log, from an offset on. */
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
    const node = this.#node.nodeId;
    const from = this.#getLog(key).promised(node);
    const segment = { node, key, from, to, entries };
    this.#gossip.add({ segments: [segment], committed: {} });
  }

  /** Applies an update, and returns the part of it that was new. */
  #merge(update: Update): Update | undefined {
    const segments = update.segments
      .map((segment) => this.#getLog(segment.key).add(segment))
      .filter((added) => added !== undefined);
    const changedKeys = new Set(segments.map(({ key }) => key));
    for (const key of changedKeys) this.#addHeldSegments(key);
    const commits = this.#mergeCommits(update);
    for (const key of changedKeys) this.#giveUpUnusedOffsets(key);
    if (segments.length === 0 && commits.length === 0) return undefined;
    return { segments, committed: Object.fromEntries(commits) };
  }

  /**
   * Adds the segments whose predecessors have now arrived. Each is an update of its
   * own, so that it also reaches the peer that sent the predecessor.
   */
  #addHeldSegments(key: string): void {
    const log = this.#getLog(key);
    for (let held = log.releaseHeld(); held; held = log.releaseHeld()) {
      this.#gossip.add({ segments: [held], committed: {} });
    }
  }

  /** Raises the committed offsets, and returns those that have grown. */
  #mergeCommits({ committed }: Update): KeyOffset[] {
    const raised = Object.entries(committed)
      .filter(([key, offset]) =>
        offset > (this.committed.get(key) ?? NO_OFFSET)
      );
    for (const [key, offset] of raised) this.committed.set(key, offset);
    return raised;
  }

  /**
   * Gives up this node's unused offsets below the end of a log, so that the log
   * can become complete.
   */
  #giveUpUnusedOffsets(key: string): void {
    const log = this.#getLog(key);
    const { end } = log;
    if (log.promised(this.#node.nodeId) < end) {
      this.#publishSegment(key, end, []);
    }
  }

  #fullState(): Update | undefined {
    if (this.#logs.size === 0 && this.committed.size === 0) return undefined;
    return {
      segments: [...this.#logs].flatMap(([key, log]) => log.toSegments(key)),
      committed: Object.fromEntries(this.committed),
    };
  }

  #getLog(key: string): Log {
    let log = this.#logs.get(key);
    if (log === undefined) {
      log = new Log(this.#node.nodeIds);
      this.#logs.set(key, log);
    }
    return log;
  }
}
