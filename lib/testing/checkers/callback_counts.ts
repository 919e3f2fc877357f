/**
 * Works out how many pending callbacks a node may report at a given time. The node
 * registers a callback for each RPC that it sends. It must remove the callback when
 * the reply arrives, or else 2 to 3 s after sending.
 */
import { countLeading } from "./count_leading.ts";
import type { HistoryEntry } from "./history.ts";
import { countCovering, type Span } from "./spans.ts";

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

/**
 * A node's count of its pending callbacks, and the numbers of its RPCs in each state at
 * that time. Lists of those RPCs would take memory in the square of a test's length.
 */
export interface CallbackCount {
  /** The operation that returned the count. */
  entry: HistoryEntry;
  /** The number of pending callbacks according to the node. */
  reportedCount: number;
  /** The number of RPCs that are certainly pending. */
  minPendingCount: number;
  /** The number of RPCs that may be pending, including those that certainly are. */
  maxPendingCount: number;
  /** The number of RPCs that must have expired, and have no reply yet. */
  expiredCount: number;
  /** The number of answered RPCs whose callbacks must have been removed by now. */
  answeredCount: number;
  /**
   * The number of RPCs, expired or not, that were certainly sent and have no
   * reply yet.
   */
  unansweredCount: number;
  /** Whether one of the RPCs that `answeredCount` counts was too young to have expired. */
  hasYoungAnswered: boolean;
}

/** A node's RPCs, with the rule for their deadlines. */
export interface SentRpcs {
  /** The RPCs, oldest first. */
  rpcs: readonly Rpc[];
  /** The extra time that the node gets to remove a callback. */
  graceMs: number;
}

/**
 * Classifies a node's RPCs at the time of each operation that returned a count. The node
 * took its count at an unknown time between request and reply. So a state is certain
 * only if it lasts for the whole operation, and possible if it overlaps the operation.
 */
export function classifyCounts(
  entries: readonly HistoryEntry[],
  { rpcs, graceMs }: SentRpcs,
): CallbackCount[] {
  const periods = entries.map(({ invokedAt, completedAt }): Span => (
    { from: invokedAt, until: completedAt }
  ));
  const countCertain = (spanOf: (rpc: Rpc) => Span) =>
    countCovering(rpcs.map(spanOf), periods);
  // A span overlaps a period if it begins by the period's end, and ends after its start.
  const countPossible = (spanOf: (rpc: Rpc) => Span) =>
    countCovering(
      rpcs.map(spanOf),
      periods.map(({ from, until }) => ({ from: until, until: from })),
    );

  const unanswered = countCertain((rpc) => ({
    from: rpc.trigger.completedAt,
    until: firstReplyAt(rpc),
  }));
  const minPending = countCertain((rpc) => ({
    from: rpc.trigger.completedAt,
    until: earliestRemoval(rpc),
  }));
  const expired = countCertain((rpc) => ({
    from: latestExpiry(rpc) + graceMs,
    until: firstReplyAt(rpc),
  }));
  const youngAnswered = countCertain((rpc) => ({
    from: removalDeadline(rpc) + graceMs,
    until: earliestExpiry(rpc),
  }));
  const maxPending = countPossible((rpc) => ({
    from: rpc.trigger.invokedAt,
    until: removalDeadline(rpc) + graceMs,
  }));

  const rpcsByTrigger = new Map(rpcs.map((rpc) => [rpc.trigger, rpc]));
  return entries.map((entry, i): CallbackCount => {
    const { invokedAt, completedAt } = entry;
    // A count must include the RPC that the same request triggered. The spans
    // above cover that RPC only if the request took no time.
    const own = invokedAt < completedAt ? rpcsByTrigger.get(entry) : undefined;
    const countOwn = (endOf: (rpc: Rpc) => number) =>
      own && endOf(own) > completedAt ? 1 : 0;
    return {
      entry,
      // The workload accepts only replies whose count is an integer.
      reportedCount: entry.result as number,
      minPendingCount: minPending[i]! + countOwn(earliestRemoval),
      maxPendingCount: maxPending[i]!,
      expiredCount: expired[i]!,
      answeredCount: countRequested(rpcs, entry) - maxPending[i]! - expired[i]!,
      unansweredCount: unanswered[i]! + countOwn(firstReplyAt),
      hasYoungAnswered: youngAnswered[i]! > 0,
    };
  });
}

/** Returns the number of RPCs that were requested by the end of an operation. */
function countRequested(
  rpcs: readonly Rpc[],
  { completedAt }: HistoryEntry,
): number {
  return countLeading(rpcs, ({ trigger }) => trigger.invokedAt <= completedAt);
}

/** Lists the RPCs whose callbacks must have been removed before a count, oldest first. */
export function listRemoved(
  { entry }: CallbackCount,
  { rpcs, graceMs }: SentRpcs,
): Record<"expired" | "answered", Rpc[]> {
  const removed = rpcs.slice(0, countRequested(rpcs, entry))
    .filter((rpc) => removalDeadline(rpc) + graceMs <= entry.invokedAt);
  const isAnswered = (rpc: Rpc) => firstReplyAt(rpc) <= entry.completedAt;
  return {
    expired: removed.filter((rpc) => !isAnswered(rpc)),
    answered: removed.filter(isAnswered),
  };
}

/** Returns the nth oldest RPC that is certainly pending at a count, counted from 1. */
export function findNthPending(
  { entry }: CallbackCount,
  rpcs: readonly Rpc[],
  n: number,
): Rpc | undefined {
  const { invokedAt, completedAt } = entry;
  const first = countLeading(rpcs, (rpc) => earliestExpiry(rpc) <= completedAt);
  const end = countRequested(rpcs, entry);
  let seen = 0;
  for (let i = first; i < end; i++) {
    const rpc = rpcs[i]!;
    const { trigger } = rpc;
    const isRegistered = trigger === entry || trigger.completedAt <= invokedAt;
    const isPending = isRegistered && firstReplyAt(rpc) > completedAt;
    if (isPending && ++seen === n) return rpc;
  }
  return undefined;
}

/**
 * Returns the first count at which an RPC has no reply yet, and must have expired.
 *
 * @param counts All counts of the node, in order.
 */
export function findFirstOverdue(
  rpc: Rpc,
  counts: readonly CallbackCount[],
  graceMs: number,
): CallbackCount | undefined {
  const dueMs = latestExpiry(rpc) + graceMs;
  const first = countLeading(counts, ({ entry }) => entry.invokedAt < dueMs);
  return findCountBefore(counts, first, firstReplyAt(rpc));
}

/** Returns the first count from the position `first` on that ends before a time. */
export function findCountBefore(
  counts: readonly CallbackCount[],
  first: number,
  timeMs: number,
): CallbackCount | undefined {
  for (let i = first; i < counts.length; i++) {
    const { invokedAt, completedAt } = counts[i]!.entry;
    if (completedAt < timeMs) return counts[i];
    if (invokedAt >= timeMs) break;
  }
  return undefined;
}

/**
 * Returns the time before which a callback can't expire. The node registered it at an
 * unknown time during the trigger. To give the node the benefit of the doubt, this
 * counts from the trigger's start, whereas `latestExpiry` counts from its end.
 */
function earliestExpiry({ trigger }: Rpc): number {
  return trigger.invokedAt + MIN_LIFETIME_MS;
}

function latestExpiry({ trigger }: Rpc): number {
  return trigger.completedAt + MAX_LIFETIME_MS;
}

/** Returns the time before which an RPC's callback must stay. */
function earliestRemoval(rpc: Rpc): number {
  return Math.min(earliestExpiry(rpc), firstReplyAt(rpc));
}

/**
 * Returns the time by which an RPC's callback must be removed, whether by a reply
 * or by expiry.
 */
function removalDeadline(rpc: Rpc): number {
  return Math.min(
    latestExpiry(rpc),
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
  { reportedCount, minPendingCount }: CallbackCount,
): boolean {
  return reportedCount < minPendingCount;
}

/**
 * Whether a count proves that replies remove callbacks: it excludes an answered RPC
 * that was too young to have expired.
 */
export function showsRemovalByReply(count: CallbackCount): boolean {
  return count.hasYoungAnswered && !isTooHigh(count);
}

/** Formats the age of a callback, in tenths of a second. */
export function formatAge(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
