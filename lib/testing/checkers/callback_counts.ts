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
/** Every callback must have been removed by this age. */
export const MAX_LIFETIME_MS = 3000;
/**
 * A callback that expires before this age is far too early. A timeout this short
 * would show up in the first seconds of a test, before the RPCs' target sends any
 * late or repeated replies.
 */
export const CLEARLY_EARLY_MS = 1700;
/**
 * The time that a node gets to process a reply. A multithreaded node may handle a
 * later request first.
 */
const REPLY_PROCESSING_MS = 250;

/** An RPC as recorded by its target, the test service that receives it. */
export interface SeenRpc {
  msgId: number | undefined;
  /** The times of the target's replies, in ms on the clock of the history. */
  repliedAt: number[];
  /** Whether the replies are errors. */
  isRefused?: boolean;
}

/** An RPC, paired with the client operation that triggered it. */
export interface Rpc extends SeenRpc {
  /** The operation that asked the node to send the RPC. */
  trigger: HistoryEntry;
}

/** A node's count of its pending callbacks, and the state of its RPCs at that time. */
export interface CallbackCount {
  /** The operation that returned the count. */
  entry: HistoryEntry;
  /** The number of pending callbacks according to the node. */
  reportedCount: number;
  /** The RPCs that are certainly pending, oldest first. */
  certainlyPending: Rpc[];
  /** The number of RPCs that may be pending, including `certainlyPending`. */
  maxPendingCount: number;
  /** The RPCs that must have expired, and have no reply yet. */
  expired: Rpc[];
  /** The answered RPCs whose callbacks must have been removed by now. */
  answered: Rpc[];
  /**
   * The number of RPCs, expired or not, that were certainly sent and have no
   * reply yet.
   */
  unansweredCount: number;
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
): CallbackCount {
  const count: CallbackCount = {
    entry,
    // The workload accepts only replies whose count is an integer.
    reportedCount: entry.result as number,
    certainlyPending: [],
    maxPendingCount: 0,
    expired: [],
    answered: [],
    unansweredCount: 0,
  };
  for (const rpc of rpcs) {
    const { trigger } = rpc;
    if (trigger.invokedAt > entry.completedAt) break;

    // The node took its count at an unknown time between request and reply. It must
    // include the RPC that the same request triggered.
    const isRegistered = trigger === entry ||
      trigger.completedAt <= entry.invokedAt;
    const isUnanswered = firstReplyAt(rpc) > entry.completedAt;
    if (isRegistered && isUnanswered) {
      count.unansweredCount++;
      if (isTooYoungToExpire(rpc, entry.completedAt)) {
        count.certainlyPending.push(rpc);
      }
    }

    const mayBePending = entry.invokedAt < removalDeadline(rpc) + graceMs;
    if (mayBePending) count.maxPendingCount++;
    else if (isUnanswered) count.expired.push(rpc);
    else count.answered.push(rpc);
  }
  return count;
}

/**
 * Whether a callback can't have expired by `timeMs`. The node registered it at an
 * unknown time during the trigger. To give the node the benefit of the doubt, this
 * counts from the trigger's start, whereas `removalDeadline` counts from its end.
 */
function isTooYoungToExpire({ trigger }: Rpc, timeMs: number): boolean {
  return timeMs < trigger.invokedAt + MIN_LIFETIME_MS;
}

/**
 * Returns the time by which an RPC's callback must be removed, whether by a reply
 * or by expiry.
 */
function removalDeadline(rpc: Rpc): number {
  return Math.min(
    rpc.trigger.completedAt + MAX_LIFETIME_MS,
    firstReplyAt(rpc) + REPLY_PROCESSING_MS,
  );
}

/** Returns the time of the first reply to an RPC, or `Infinity` if it got none. */
export function firstReplyAt({ repliedAt }: Rpc): number {
  return repliedAt[0] ?? Infinity;
}

/** Returns the amount by which a count exceeds its upper bound. */
export function excessOf(
  { reportedCount, maxPendingCount }: CallbackCount,
): number {
  return reportedCount - maxPendingCount;
}

/** Whether a node reported more callbacks than can be pending. */
export function isTooHigh(count: CallbackCount): boolean {
  return excessOf(count) > 0;
}

/** Whether a node reported fewer callbacks than must be pending. */
export function isTooLow(
  { reportedCount, certainlyPending }: CallbackCount,
): boolean {
  return reportedCount < certainlyPending.length;
}

/**
 * Whether a count proves that replies remove callbacks: it excludes an answered RPC
 * that was too young to have expired.
 */
export function showsRemovalByReply(count: CallbackCount): boolean {
  if (isTooHigh(count)) return false;
  const { answered, entry } = count;
  return answered.some((rpc) => isTooYoungToExpire(rpc, entry.completedAt));
}

/** Formats the age of a callback, in tenths of a second. */
export function formatAge(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
