/**
 * Works out how many pending callbacks a node may report at a given time. The node
 * registers a callback for each RPC that it sends. It must remove the callback when
 * the reply arrives, or else 2 to 3 s after sending.
 */
import type { HistoryEntry } from "./history.ts";

/**
 * No callback may expire before this age. It is just under 2 s, to allow for a
 * clock that rounds.
 */
export const MIN_LIFETIME_MS = 1995;
/** Every callback must have been removed at this age. */
export const MAX_LIFETIME_MS = 3000;
/**
 * A callback that expires before this age is far too early. Such a mistake shows
 * in the first seconds of a test, before the target sends late or repeated replies.
 */
export const CLEARLY_EARLY_MS = 1700;
/** A node with threads may handle a request before a reply that arrived this much earlier. */
const REORDER_MS = 250;

/** An RPC as its target saw it. */
export interface SeenRpc {
  msgId: number | undefined;
  /** The times of the target's replies, on the clock of the history. */
  repliedAt: number[];
}

/** An RPC and its cause. */
export interface Rpc extends SeenRpc {
  /** The operation that asked the node to send the RPC. */
  fire: HistoryEntry;
}

/** A node's count of its pending callbacks, and the state of its RPCs at that time. */
export interface Count {
  /** The operation that returned the count. */
  entry: HistoryEntry;
  /** The number of pending callbacks according to the node. */
  reported: number;
  /** The RPCs that are certainly pending, oldest first. */
  certain: Rpc[];
  /** The number of RPCs that may be pending. */
  possible: number;
  /** The RPCs that must have expired, and have no reply yet. */
  expired: Rpc[];
  /** The RPCs that a reply must have removed. */
  answered: Rpc[];
  /** The number of RPCs of any age that have no reply yet. */
  unanswered: number;
}

/**
 * Classifies a node's RPCs at the time of an operation that returned a count.
 *
 * @param rpcs The node's RPCs, oldest first.
 * @param graceMs The extra time that the node gets to remove a callback.
 */
export function classifyRpcs(
  entry: HistoryEntry,
  rpcs: readonly Rpc[],
  graceMs: number,
): Count {
  const { invokedAt, completedAt } = entry;
  const count: Count = {
    entry,
    reported: entry.result as number,
    certain: [],
    possible: 0,
    expired: [],
    answered: [],
    unanswered: 0,
  };
  for (const rpc of rpcs) {
    const { fire } = rpc;
    const answeredAt = firstReplyAt(rpc);
    if (fire.invokedAt > completedAt) break;

    // The node took its count at an unknown time between request and reply.
    const isRegistered = fire === entry || fire.completedAt <= invokedAt;
    const isUnanswered = answeredAt > completedAt;
    if (isRegistered && isUnanswered) {
      count.unanswered++;
      if (isTooYoungToExpire(rpc, completedAt)) count.certain.push(rpc);
    }

    const mayBePending = invokedAt < removalDeadline(rpc) + graceMs;
    if (mayBePending) count.possible++;
    else if (isUnanswered) count.expired.push(rpc);
    else count.answered.push(rpc);
  }
  return count;
}

function isTooYoungToExpire({ fire }: Rpc, time: number): boolean {
  return time < fire.invokedAt + MIN_LIFETIME_MS;
}

/** Returns the time by which its reply or its expiry must have removed an RPC's callback. */
function removalDeadline(rpc: Rpc): number {
  return Math.min(
    rpc.fire.completedAt + MAX_LIFETIME_MS,
    firstReplyAt(rpc) + REORDER_MS,
  );
}

/** Returns the time of the first reply to an RPC, or `Infinity` if it got none. */
export function firstReplyAt({ repliedAt }: Rpc): number {
  return repliedAt[0] ?? Infinity;
}

/** Returns the amount by which a count exceeds its upper bound. */
export function excessOf({ reported, possible }: Count): number {
  return reported - possible;
}

/** Whether a node reported more callbacks than can be pending. */
export function isTooHigh(count: Count): boolean {
  return excessOf(count) > 0;
}

/** Whether a node reported fewer callbacks than must be pending. */
export function isTooLow({ reported, certain }: Count): boolean {
  return reported < certain.length;
}

/** Whether a count leaves out an answered RPC that was too young to expire. */
export function showsRemovalByReply(count: Count): boolean {
  if (isTooHigh(count)) return false;
  const { answered, entry } = count;
  return answered.some((rpc) => isTooYoungToExpire(rpc, entry.completedAt));
}
