/** The updates that `kafka` nodes gossip, and functions to join and split them. */
import type { Entry } from "./kafka_requests.ts";

/**
 * All messages that one node has added to a log at offsets of at least `from` and
 * below `to`. The node promises never to add another message in that range.
 */
export interface Segment {
  node: string;
  key: string;
  from: number;
  to: number;
  entries: readonly Entry[];
}

/** An update that nodes exchange. */
export interface Update {
  segments: Segment[];
  /** The committed offsets that have grown, by log. */
  committed: Record<string, number>;
}

/**
 * Combines two updates. Committed offsets only grow, so the offsets in `newer` take
 * precedence.
 */
export function joinUpdates(older: Update, newer: Update): Update {
  return {
    segments: joinSegments([...older.segments, ...newer.segments]),
    committed: { ...older.committed, ...newer.committed },
  };
}

/** Joins adjacent segments of the same node and log. */
function joinSegments(segments: readonly Segment[]): Segment[] {
  const joined: Segment[] = [];
  const lastByNodeAndLog = new Map<string, Segment>();
  for (const segment of segments) {
    const nodeAndLog = `${segment.node} ${segment.key}`;
    const last = lastByNodeAndLog.get(nodeAndLog);
    if (last?.to === segment.from) {
      last.to = segment.to;
      last.entries = [...last.entries, ...segment.entries];
    } else {
      const copy = { ...segment }; // updates for other peers share the original
      joined.push(copy);
      lastByNodeAndLog.set(nodeAndLog, copy);
    }
  }
  return joined;
}

/**
 * Splits an update into smaller updates of about `maxItems` items. Each message,
 * segment and committed offset counts as one item. All committed offsets stay in
 * the first update, even if they exceed the limit.
 */
export function splitUpdate(
  { segments, committed }: Update,
  maxItems: number,
): Update[] {
  const capacity = 1 + maxItems; // room for one segment with `maxItems` messages
  let piece: Update = { segments: [], committed };
  let itemCount = Object.keys(committed).length;
  const pieces = [piece];
  const shortSegments = segments.flatMap((segment) =>
    splitSegment(segment, maxItems)
  );
  for (const segment of shortSegments) {
    const segmentItemCount = 1 + segment.entries.length;
    if (itemCount + segmentItemCount > capacity) {
      piece = { segments: [], committed: {} };
      pieces.push(piece);
      itemCount = 0;
    }
    piece.segments.push(segment);
    itemCount += segmentItemCount;
  }
  return pieces;
}

/** Splits a segment into adjacent segments with at most `maxEntries` messages each. */
function splitSegment(segment: Segment, maxEntries: number): Segment[] {
  if (segment.entries.length <= maxEntries) return [segment];
  const pieces: Segment[] = [];
  let { from } = segment;
  for (let start = 0; start < segment.entries.length; start += maxEntries) {
    const end = start + maxEntries;
    const entries = segment.entries.slice(start, end);
    // Each piece extends to the next piece's first message, so the ranges leave no gap.
    const nextOffset = segment.entries[end]?.[0];
    const to = nextOffset ?? segment.to;
    pieces.push({ ...segment, from, to, entries });
    from = to;
  }
  return pieces;
}
