/**
 * Checks the parts of the callback exercise that concern the reaper as a whole: it
 * removes the timestamps, reports its number, and also runs while the node is idle.
 * A check returns nothing if the run has no evidence for it.
 */
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import { plural } from "../../util/plural.ts";
import {
  callProblem,
  describeCall,
  nameCallback,
  wasAnsweredInTime,
  type WatchedRpc,
} from "./callback_calls.ts";
import {
  type CallbackCount,
  firstReplyAt,
  formatAge,
  MAX_LIFETIME_MS,
  MIN_LIFETIME_MS,
  type Rpc,
} from "./callback_counts.ts";
import type { CallbackEvent } from "./callback_events.ts";
import { type Problem, problem, toFindings } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** A call that is at least this far from any input can't be a reaction to it. */
const QUIET_MS = 100;

/**
 * Finds a timestamp that has outlived its callback. A node may keep the timestamp of
 * an answered RPC until its deadline.
 *
 * @param counts All counts of the node, in order. They must be correct.
 */
export function findKeptTimestamp(
  rpcs: readonly WatchedRpc[],
  counts: readonly CallbackCount[],
  graceMs: number,
): Problem | undefined {
  for (const kept of rpcs) {
    // The table has the id at each of these RPCs, so it is no other key that is equal by chance.
    const sightings = rpcs.filter(({ oldestId }) => oldestId === kept.msgId);
    if (!isNonEmpty(sightings)) continue;
    const deadlineMs = sightings[0].trigger.completedAt + MAX_LIFETIME_MS +
      graceMs;
    const lastSeenMs = lastItem(sightings).trigger.invokedAt;
    // A node may reap only when it gets input.
    const hadChance = counts.some(({ entry }) =>
      deadlineMs < entry.invokedAt && entry.completedAt < lastSeenMs
    );
    if (!hadChance) continue;
    const age = formatAge(lastSeenMs - kept.trigger.invokedAt);
    const text = `${kept.trigger.node} removed ${
      nameCallback(kept)
    }, but its entry in 'callback_times' was still there after ${age}`;
    return callProblem(kept, "keeps-timestamps", text, []);
  }
  return undefined;
}

/** Checks the results of `reap_expired_callbacks`. A running total is correct, too. */
export function checkReportedNumber(
  rpcs: readonly Rpc[],
  events: readonly CallbackEvent[],
): Finding[] {
  const scans = events.filter((event) => event.kind === "scan");
  // A scan may count a callback that a reply takes from it at the last moment.
  if (scans.length === 0 || rpcs.some(wasAnsweredWhileExpiring)) return [];
  const isTotal = scans.every(({ result, allCalls }) => result === allCalls);
  const wrongScans = isTotal
    ? []
    : scans.filter(({ result, calls }) => result !== calls);
  const problems = wrongScans.slice(0, 1).map(({ result, calls }) => {
    const text =
      `reap_expired_callbacks returned ${result}, but it had called ${
        plural(calls, "callback")
      }`;
    return problem("wrong-value", [], text, { mistake: "wrong-number" });
  });
  return toFindings("reported-number", problems, plural(scans.length, "scan"));
}

function wasAnsweredWhileExpiring(rpc: Rpc): boolean {
  return !wasAnsweredInTime(rpc) &&
    firstReplyAt(rpc) < rpc.trigger.invokedAt + MAX_LIFETIME_MS;
}

/**
 * Checks that callbacks also expire while a node gets no input.
 *
 * @param allRpcs The RPCs of the node, including those that weren't watched.
 * @param entries All operations of the node.
 */
export function checkIdleReaping(
  rpcs: readonly WatchedRpc[],
  allRpcs: readonly Rpc[],
  entries: readonly HistoryEntry[],
  graceMs: number,
): Finding[] {
  const inputsMs = [
    ...entries.map(({ invokedAt }) => invokedAt),
    ...allRpcs.flatMap(({ repliedAt }) => repliedAt),
  ];
  const wasIdle = ({ trigger }: Rpc, fromAgeMs: number, untilAgeMs: number) =>
    !inputsMs.some((ms) =>
      trigger.invokedAt + fromAgeMs <= ms &&
      ms <= trigger.completedAt + untilAgeMs
    );
  const timeouts = rpcs.flatMap((rpc) => {
    const [call] = rpc.calls;
    return call && rpc.repliedAt.length === 0 ? { rpc, ageMs: call.ageMs } : [];
  });
  const hasReapedWhileIdle = timeouts.some(({ rpc, ageMs }) =>
    wasIdle(rpc, ageMs - QUIET_MS, ageMs + QUIET_MS)
  );
  if (hasReapedWhileIdle) {
    return toFindings("idle-reaping", [], "a callback expired without input");
  }

  const overdue = timeouts.find(({ rpc, ageMs }) =>
    ageMs > MAX_LIFETIME_MS + graceMs &&
    wasIdle(rpc, MIN_LIFETIME_MS, MAX_LIFETIME_MS)
  );
  if (overdue === undefined) return [];
  const { rpc, ageMs } = overdue;
  const text = `${describeCall(rpc)} only after ${
    formatAge(ageMs)
  }. It had expired while the node got no input`;
  const hint = callProblem(rpc, "reaps-on-input", text, []);
  return toFindings("idle-reaping", [hint], "");
}
