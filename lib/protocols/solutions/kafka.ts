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
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { chunks, Gossip } from "../peers/gossip.ts";
import { star } from "../peers/topology.ts";
import { type Body, show } from "../../core/rpc/message.ts";
import type { AnyNode } from "../../core/node/node.ts";

type Entry = readonly [offset: number, msg: unknown];

/** All messages of one node in a range of offsets: at least `from`, and below `to`. */
interface Segment {
  node: string;
  key: string;
  from: number;
  to: number;
  entries: readonly Entry[];
}

/** An update that nodes exchange. */
interface Update {
  segments: readonly Segment[];
  committed: Record<string, number>;
}

/** The time for which nodes collect updates, in ms. */
const DELAY_MS = 25;
/** Maximum number of messages that a poll returns for each log. */
export const MAX_POLLED = 100;

/**
 * Registers the handlers of `send`, `poll`, `commit_offsets` and
 * `list_committed_offsets`. All reply at once from the node's own copy of the logs,
 * so they work during partitions. A poll contains all messages that are older than
 * 0.1 s and four trips between nodes, as long as all nodes reach the first one.
 */
export function kafka(node: AnyNode): void {
  const logs = new Map<string, Log>();
  const committed = new Map<string, number>();
  const logOf = (key: string) => {
    let log = logs.get(key);
    if (log === undefined) logs.set(key, log = new Log(node.nodeIds));
    return log;
  };
  /** Promises that of this node's next offsets below `to`, only these have messages. */
  const promise = (key: string, to: number, entries: readonly Entry[]) => {
    const from = logOf(key).promised(node.nodeId);
    const segment = { node: node.nodeId, key, from, to, entries };
    gossip.add({ segments: [segment], committed: {} });
  };

  const gossip = new Gossip<Update>(node, {
    merge(update) {
      const segments = update.segments.flatMap((segment) =>
        logOf(segment.key).take(segment)
      );
      for (const key of new Set(segments.map(({ key }) => key))) {
        // Passes them on to all peers, including the sender of the missing segment.
        for (let held; (held = logOf(key).released()) !== undefined;) {
          gossip.add({ segments: [held], committed: {} });
        }
      }
      const commits = Object.entries(update.committed).filter(([key, offset]) =>
        offset > (committed.get(key) ?? -1) && committed.set(key, offset)
      );
      for (const key of new Set(segments.map(({ key }) => key))) {
        const { end } = logOf(key);
        if (logOf(key).promised(node.nodeId) < end) promise(key, end, []);
      }
      return segments.length === 0 && commits.length === 0
        ? undefined
        : { segments, committed: Object.fromEntries(commits) };
    },
    // `b` is newer, so its committed offsets are higher.
    join: (a, b) => ({
      segments: joined([...a.segments, ...b.segments]),
      committed: { ...a.committed, ...b.committed },
    }),
    split,
    full: () =>
      logs.size === 0 && committed.size === 0 ? undefined : {
        segments: [...logs].flatMap(([key, log]) => log.segments(key)),
        committed: Object.fromEntries(committed),
      },
    topology: star({ hubDelayMs: DELAY_MS, leafDelayMs: DELAY_MS }),
  });

  node.on("send", ({ body }) => {
    const { key, msg } = readSend(body);
    const { nodeId, nodeIds } = node;
    const promised = logOf(key).promised(nodeId);
    const ahead = nodeIds.indexOf(nodeId) - promised % nodeIds.length;
    const offset = promised +
      (ahead < 0 ? ahead + nodeIds.length : ahead);
    promise(key, offset + 1, [[offset, msg]]);
    return { offset };
  });
  node.on("poll", ({ body }) => {
    const msgs = offsetsOf("poll", body["offsets"]).map(([key, offset]) =>
      [key, logs.get(key)?.from(offset) ?? []] as const
    );
    return {
      msgs: Object.fromEntries(msgs.filter(([, list]) => list.length > 0)),
    };
  });
  node.on("commit_offsets", ({ body }) => {
    const offsets = offsetsOf("commit_offsets", body["offsets"]);
    gossip.add({ segments: [], committed: Object.fromEntries(offsets) });
    return {};
  });
  node.on("list_committed_offsets", ({ body }) => {
    const known = readKeys(body).filter((key) => committed.has(key));
    return {
      offsets: Object.fromEntries(
        known.map((key) => [key, committed.get(key)]),
      ),
    };
  });
}

/** A node's copy of one log. */
class Log {
  readonly #nodeIds: readonly string[];
  /** By node: the offset below which all its messages are known. */
  readonly #promised: Map<string, number> = new Map();
  /** Segments that arrived before an earlier one of the same node. */
  #early: Segment[] = [];
  /** The messages of the complete part, in order of their offsets. */
  readonly #complete: Entry[] = [];
  /** All other messages. */
  #rest: Entry[] = [];

  constructor(nodeIds: readonly string[]) {
    this.#nodeIds = nodeIds;
  }

  promised(node: string): number {
    return this.#promised.get(node) ?? 0;
  }

  /** The highest promise of any node. */
  get end(): number {
    return Math.max(...this.#promised.values());
  }

  /** Adds a segment, or holds it until the one before it arrives. Returns the new part. */
  take(segment: Segment): Segment[] {
    const from = this.promised(segment.node);
    if (segment.from > from) this.#early.push(segment);
    if (segment.from > from || segment.to <= from) return [];
    const entries = segment.entries.filter(([offset]) => offset >= from);
    this.#promised.set(segment.node, segment.to);
    this.#rest.push(...entries);
    this.#extend();
    return [{ ...segment, from, entries }];
  }

  /** Removes and returns a held segment that can be added now. */
  released(): Segment | undefined {
    const index = this.#early.findIndex(({ node, from }) =>
      from <= this.promised(node)
    );
    return index < 0 ? undefined : this.#early.splice(index, 1)[0];
  }

  /** Moves messages below the promises of all nodes to the complete part. */
  #extend(): void {
    const end = Math.min(...this.#nodeIds.map((node) => this.promised(node)));
    const complete = this.#rest.filter(([offset]) => offset < end);
    if (complete.length === 0) return;
    this.#rest = this.#rest.filter(([offset]) => offset >= end);
    complete.sort(([a], [b]) => a - b);
    for (const entry of complete) this.#complete.push(entry);
  }

  /** Returns messages of the complete part from an offset on. */
  from(offset: number): readonly Entry[] {
    let [low, high] = [0, this.#complete.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#complete[middle]![0] < offset) low = middle + 1;
      else high = middle;
    }
    return this.#complete.slice(low, low + MAX_POLLED);
  }

  /** Returns the whole log, as one segment for each node. */
  segments(key: string): Segment[] {
    const all = [...this.#complete, ...this.#rest];
    return [...this.#promised].map(([node, to]) => {
      const index = this.#nodeIds.indexOf(node);
      const entries = all.filter(([offset]) =>
        offset % this.#nodeIds.length === index
      );
      return { node, key, from: 0, to, entries };
    });
  }
}

/** Joins consecutive segments of the same node and log. */
function joined(segments: readonly Segment[]): Segment[] {
  const all: Segment[] = [];
  const last = new Map<string, number>(); // index in `all`, by node and log
  for (const segment of segments) {
    const part = `${segment.node} ${segment.key}`;
    const index = last.get(part);
    const before = index === undefined ? undefined : all[index];
    if (before?.to === segment.from) {
      const entries = [...before.entries, ...segment.entries];
      all[index!] = { ...before, to: segment.to, entries };
    } else last.set(part, all.push(segment) - 1);
  }
  return all;
}

/** Splits an update into pieces with at most `maxParts` messages and segments each. */
function split({ segments, committed }: Update, maxParts: number): Update[] {
  const pieces = [{ segments: [] as Segment[], committed }];
  let parts = Object.keys(committed).length;
  for (const segment of segments.flatMap((one) => cut(one, maxParts))) {
    parts += 1 + segment.entries.length;
    if (parts > 1 + maxParts) {
      pieces.push({ segments: [], committed: {} });
      parts = 1 + segment.entries.length;
    }
    pieces.at(-1)!.segments.push(segment);
  }
  return pieces;
}

/** Splits a segment into several with at most `max` messages each. */
function cut(segment: Segment, max: number): Segment[] {
  if (segment.entries.length <= max) return [segment];
  const pieces = chunks(segment.entries, max);
  return pieces.map((entries, i) => ({
    ...segment,
    entries,
    from: i === 0 ? segment.from : entries[0]![0],
    to: i + 1 < pieces.length ? pieces[i + 1]![0]![0] : segment.to,
  }));
}

/**
 * Reads a `send` request.
 *
 * @throws {RpcError} The request is malformed.
 */
export function readSend({ key, msg }: Body): { key: string; msg: unknown } {
  if (typeof key !== "string") {
    throw malformed(`send: 'key' must be a string, got ${show(key)}`);
  }
  if (msg === undefined) throw malformed("send: 'msg' is missing");
  return { key, msg };
}

/**
 * Reads the keys of a `list_committed_offsets` request.
 *
 * @throws {RpcError} The request is malformed.
 */
export function readKeys({ keys }: Body): string[] {
  if (Array.isArray(keys)) return keys;
  throw malformed(
    `list_committed_offsets: 'keys' must be a list, got ${show(keys)}`,
  );
}

/**
 * Reads a map of keys to offsets.
 *
 * @param type The request's type, for the error message.
 * @throws {RpcError} The request is malformed.
 */
export function offsetsOf(type: string, offsets: unknown): [string, number][] {
  const entries = Object.entries(offsets ?? {}) as [string, number][];
  const isMap = typeof offsets === "object" && offsets !== null &&
    !Array.isArray(offsets);
  if (isMap && entries.every(([, offset]) => Number.isSafeInteger(offset))) {
    return entries;
  }
  throw malformed(
    `${type}: 'offsets' must be an object with an integer for each key, got ${
      show(offsets)
    }`,
  );
}

function malformed(text: string): RpcError {
  return new RpcError(ErrorCode.malformedRequest, text);
}
