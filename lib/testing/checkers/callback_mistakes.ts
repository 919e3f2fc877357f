/**
 * Infers a node's mistake from its wrong counts of pending RPC callbacks. A callback
 * must be removed when its reply arrives. Without a reply, it expires after 2 to 3 s,
 * and the part of the node that then removes it is called the reaper.
 */
import { lastItem, type NonEmpty } from "../../util/non_empty.ts";
import { plural } from "../../util/plural.ts";
import {
  type CallbackCount,
  CLEARLY_EARLY_MS,
  excessOf,
  findNthPending,
  firstReplyAt,
  formatAge,
  isTooHigh,
  isTooLow,
  listRemoved,
  MAX_LIFETIME_MS,
  MIN_LIFETIME_MS,
  type Rpc,
  type SentRpcs,
  showsRemovalByReply,
} from "./callback_counts.ts";
import type { CallbackMistake } from "./facts.ts";
import { type Problem, problem } from "./finding.ts";

/**
 * A reaper counts as stopped if it removes nothing for longer than this. The test
 * pauses before its last count, and this threshold is longer than the pause, so
 * that a reaper which merely had no work is not blamed.
 */
const STOPPED_REAPER_THRESHOLD_MS = 4000;
/** Ages are printed in tenths of a second, and should not appear as "0.0 s". */
const MIN_SHOWN_AGE_MS = 100;

/** The likely reason for a wrong count. */
interface Reason {
  text: string;
  mistake: CallbackMistake;
}

/**
 * Explains a node's first wrong count, if it has one. If the node keeps expired
 * callbacks, the problem may cite a later count that shows this more clearly.
 *
 * Promise: A count equals the number of outstanding RPCs, each of which ends
 * with its first reply or after 2 to 3 s.
 * Source: docs/solutions/callback-exercise.md#the-callback-exercise
 *
 * @param counts All counts of the node, in order.
 */
export function findWrongCount(
  counts: NonEmpty<CallbackCount>,
  sent: SentRpcs,
): Problem | undefined {
  const wrong = counts.find((count) => isTooLow(count) || isTooHigh(count));
  if (wrong === undefined) return undefined;
  return isTooLow(wrong)
    ? explainLowCount(wrong, counts, sent.rpcs)
    : explainHighCount(wrong, counts, sent);
}

/** Explains a count that is too low. */
function explainLowCount(
  wrong: CallbackCount,
  counts: readonly CallbackCount[],
  rpcs: readonly Rpc[],
): Problem {
  const { entry, reportedCount, minPendingCount } = wrong;
  const minimum = describePending(minPendingCount);
  const reason = guessLowCountReason(wrong, counts, rpcs);
  const fact = `${entry.node} counts ${reportedCount}, but at least ${minimum}`;
  return wrongCountProblem(wrong, fact, reason);
}

/**
 * Explains a count that is too high. The node may leak the callbacks of answered
 * RPCs or of expired RPCs, and the counts don't always reveal which.
 */
function explainHighCount(
  wrong: CallbackCount,
  counts: NonEmpty<CallbackCount>,
  sent: SentRpcs,
): Problem {
  const { reportedCount, maxPendingCount, entry } = wrong;
  const { expired, answered } = listRemoved(wrong, sent);
  const maximum = describePending(maxPendingCount);
  const fact = `${entry.node} counts ${reportedCount}, but at most ${maximum}`;
  if (excessOf(wrong) > expired.length + answered.length) {
    const text = "it counts more callbacks than it has sent RPCs";
    return wrongCountProblem(wrong, fact, { text, mistake: "overcounts" });
  }
  if (expired.length === 0) {
    const sortedByReplyTime = answered.toSorted((a, b) =>
      firstReplyAt(a) - firstReplyAt(b)
    );
    return keptCallbackProblem(wrong, sortedByReplyTime, fact, {
      text: "answered RPCs are not removed",
      mistake: "keeps-answered",
    });
  }
  // Answered RPCs remain suspects if they alone could make up the excess, and no
  // count proves that replies remove callbacks.
  const mayKeepAnswered = excessOf(wrong) <= answered.length &&
    !counts.some(showsRemovalByReply);
  if (mayKeepAnswered) {
    const text = "it keeps answered or expired callbacks";
    return wrongCountProblem(wrong, fact, { text, mistake: "keeps-some" });
  }
  return explainOverdueCallbacks(counts, sent);
}

/**
 * Decides whether the reaper is slow or has stopped, and reports the count that is
 * the best evidence.
 */
function explainOverdueCallbacks(
  counts: NonEmpty<CallbackCount>,
  sent: SentRpcs,
): Problem {
  const last = lastItem(counts);
  const worst = counts.reduce((a, b) => excessOf(b) > excessOf(a) ? b : a);
  const tooLate = "expired callbacks are removed too late";
  const mistake = "reaps-late";
  if (!isTooHigh(last)) {
    return overdueProblem(worst, sent, { text: tooLate, mistake });
  }
  const stopped = describeStoppedReaper(counts, sent);
  if (stopped !== undefined) return overdueProblem(last, sent, stopped);
  return overdueProblem(worst, sent, {
    text: `${tooLate}, or not at all`,
    mistake,
  });
}

/**
 * Describes a reaper that has never worked, or has stopped. Returns `undefined` if
 * it may have removed a callback shortly before the last count.
 */
function describeStoppedReaper(
  counts: NonEmpty<CallbackCount>,
  sent: SentRpcs,
): Reason | undefined {
  const last = lastItem(counts);
  const msUntilLast = ({ entry }: CallbackCount) =>
    last.entry.invokedAt - entry.completedAt;
  const mayKeepAllExpired = counts.every(({ reportedCount, expiredCount }) =>
    reportedCount >= expiredCount
  );
  if (mayKeepAllExpired) {
    const duration = formatAge(msUntilLast(counts[0]));
    return {
      text:
        `expired callbacks are never removed, or only after more than ${duration}`,
      mistake: "never-reaps",
    };
  }
  // The counts don't show whether the reaper or the reply removed such a callback.
  const { answered } = listRemoved(last, sent);
  if (answered.some(wasAnsweredWhileExpiring)) return undefined;
  const finalReapedCount = countReaped(last);
  // The reaper has been idle since its total first reached the final value.
  const idleSince = counts.find((count) =>
    countReaped(count) >= finalReapedCount
  );
  if (idleSince && msUntilLast(idleSince) > STOPPED_REAPER_THRESHOLD_MS) {
    const duration = formatAge(msUntilLast(idleSince));
    return {
      text:
        `reaping has stopped, as far as the test can see: it removed none in the last ${duration}`,
      mistake: "stops-reaping",
    };
  }
  return undefined;
}

function wasAnsweredWhileExpiring(rpc: Rpc): boolean {
  const ageMs = firstReplyAt(rpc) - rpc.trigger.invokedAt;
  return MIN_LIFETIME_MS <= ageMs && ageMs < MAX_LIFETIME_MS;
}

/** Returns the number of unanswered RPCs that the node no longer counts as pending. */
function countReaped(count: CallbackCount): number {
  return count.unansweredCount - count.reportedCount;
}

/** Returns the most likely reason why a node counts too few callbacks. */
function guessLowCountReason(
  wrong: CallbackCount,
  counts: readonly CallbackCount[],
  rpcs: readonly Rpc[],
): Reason {
  if (counts.every(({ reportedCount }) => reportedCount === 0)) {
    return {
      text: "callbacks are not registered, or are removed at once",
      mistake: "unregistered",
    };
  }
  const lowCounts = counts.filter(isTooLow);
  if (lowCounts.every(omitsOwnCallback) && !counts.some(includesOwnCallback)) {
    return {
      text:
        "'pending' must include the callback that the request has registered",
      mistake: "omits-own",
    };
  }
  const ageMs = lowCounts.map((count) => ageOfYoungestMissing(count, rpcs))
    .reduce((a, b) => Math.min(a, b));
  const withExtraReply = rpcs.filter((rpc) =>
    hasExtraReplyBefore(rpc, wrong.entry.completedAt)
  );
  const missingCount = wrong.minPendingCount - wrong.reportedCount;
  // A timeout this short would have caused a low count before any extra reply. If
  // the first low count follows enough such replies, they are the likelier cause.
  if (withExtraReply.length >= missingCount && ageMs < CLEARLY_EARLY_MS) {
    return {
      text:
        "a late or repeated reply lowers the count, although its callback has gone",
      mistake: "extra-reply",
    };
  }
  const age = formatAge(Math.max(ageMs, MIN_SHOWN_AGE_MS));
  return {
    text:
      `a callback was removed after ${age} or less, but none may expire before 2.0 s`,
    mistake: "expires-early",
  };
}

/** Whether a count is so high that it must include the RPC that the same request triggered. */
function includesOwnCallback(
  { entry, reportedCount, maxPendingCount }: CallbackCount,
): boolean {
  return entry.f === "fire" && reportedCount >= maxPendingCount;
}

/**
 * Whether a count appears to omit the RPC that the same request triggered. Only
 * "fire" requests trigger RPCs.
 */
function omitsOwnCallback(
  { entry, reportedCount, minPendingCount }: CallbackCount,
): boolean {
  return entry.f === "fire" && reportedCount === minPendingCount - 1;
}

/**
 * Returns the age in ms of the youngest callback that a low count omits,
 * assuming that the node removes the oldest callbacks first.
 */
function ageOfYoungestMissing(
  count: CallbackCount,
  rpcs: readonly Rpc[],
): number {
  const { entry, reportedCount, minPendingCount } = count;
  const missingCount = minPendingCount - reportedCount;
  const youngest = findNthPending(count, rpcs, missingCount);
  // A negative count omits more callbacks than exist. Treat that as an immediate
  // removal.
  if (youngest === undefined) return 0;
  return entry.completedAt - youngest.trigger.invokedAt;
}

/** Whether an RPC got a repeated or late reply before `timeMs`. */
function hasExtraReplyBefore(
  { trigger, repliedAt }: Rpc,
  timeMs: number,
): boolean {
  const replyTimes = repliedAt.filter((at) => at < timeMs);
  const hasRepeatedReply = replyTimes.length > 1;
  const earliestExpiry = trigger.invokedAt + MIN_LIFETIME_MS;
  return hasRepeatedReply || replyTimes.some((at) => at > earliestExpiry);
}

function wrongCountProblem(
  count: CallbackCount,
  fact: string,
  { text, mistake }: Reason,
): Problem {
  const { entry, reportedCount, minPendingCount, maxPendingCount } = count;
  const values = [reportedCount, minPendingCount, maxPendingCount];
  return problem("wrong-value", [entry], `${fact}: ${text}`, {
    values,
    mistake,
  });
}

/**
 * Creates the problem for leaked callbacks. A count doesn't reveal which callbacks
 * leaked, so `keys` lists the `msg_id`s of the shortest prefix of `overdue` that
 * must contain a leak. For example, if 4 of 5 callbacks leaked, at least one of the
 * first 2 did.
 *
 * @param overdue The RPCs whose callbacks are overdue for removal, most overdue first.
 */
function keptCallbackProblem(
  count: CallbackCount,
  overdue: readonly Rpc[],
  fact: string,
  reason: Reason,
): Problem {
  const removedCount = Math.max(0, overdue.length - excessOf(count));
  const keys = overdue.slice(0, removedCount + 1).map(({ msgId }) => msgId);
  return {
    ...wrongCountProblem(count, fact, reason),
    kind: "kept-callback",
    keys,
  };
}

function overdueProblem(
  count: CallbackCount,
  sent: SentRpcs,
  reason: Reason,
): Problem {
  const subject = countWithVerb(excessOf(count), "callback");
  const age = formatAge(MAX_LIFETIME_MS);
  const fact = `${subject} still pending after ${age}`;
  const { expired } = listRemoved(count, sent);
  return keptCallbackProblem(count, expired, fact, reason);
}

function describePending(count: number): string {
  return `${countWithVerb(count, "RPC")} pending`;
}

/** Returns, for example, "1 RPC is" or "2 RPCs are". */
function countWithVerb(count: number, noun: string): string {
  return `${plural(count, noun)} ${count === 1 ? "is" : "are"}`;
}
