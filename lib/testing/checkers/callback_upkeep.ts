/**
 * Checks the parts of the callback exercise that concern the reaper as a whole: it
 * removes the timestamps, reports its number, and also runs while the node is idle.
 * Each check returns no finding if the run has no evidence for it.
 */
import { plural } from "../../util/plural.ts";
import {
  describeCall,
  wasAnsweredInTime,
  type WatchedRpc,
} from "./callback_calls.ts";
import {
  firstReplyAt,
  formatAge,
  MAX_LIFETIME_MS,
  MIN_LIFETIME_MS,
  type Rpc,
} from "./callback_counts.ts";
import type { CallbackEvent } from "./callback_events.ts";
import { problem, toFindings } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** A call that is at least this far from any input can't be a reaction to it. */
const QUIET_MS = 100;

/**
 * Checks that a node's table of timestamps has no more entries than there are
 * recent RPCs. The node may keep the timestamp of an answered RPC until its deadline.
 *
 * @param entries All operations of the node.
 */
export function checkTimestamps(
  rpcs: readonly WatchedRpc[],
  entries: readonly HistoryEntry[],
  graceMs: number,
): Finding[] {
  const fires = entries.filter(({ f }) => f === "fire");
  const lifetimeMs = MAX_LIFETIME_MS + graceMs;
  const samples = rpcs.flatMap(({ trigger, timestamps }) => {
    const earlier = fires.filter(({ invokedAt }) =>
      invokedAt <= trigger.completedAt
    );
    // A node may reap only when it gets input, and after it has handled that.
    const previousMs = entries.findLast(({ completedAt }) =>
      completedAt <= trigger.invokedAt
    )?.invokedAt ?? -Infinity;
    const recent = earlier.filter(({ completedAt }) =>
      completedAt > previousMs - lifetimeMs
    );
    const isTelling = timestamps !== null && recent.length < earlier.length;
    return isTelling ? { trigger, timestamps, maxCount: recent.length } : [];
  });
  const last = samples.at(-1);
  if (last === undefined) return [];
  const { trigger, timestamps, maxCount } = last;
  const text =
    `${trigger.node} keeps old timestamps: 'callback_times' has ${timestamps} entries, but at most ${maxCount} of its RPCs can be pending`;
  const leak = problem("kept-timestamp", [trigger], text, {
    mistake: "keeps-timestamps",
  });
  return toFindings(
    "timestamps",
    timestamps > maxCount ? [leak] : [],
    "no timestamp stayed",
  );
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
  const hint = problem("wrong-call", [rpc.trigger], text, {
    keys: [rpc.msgId],
    mistake: "reaps-on-input",
  });
  return toFindings("idle-reaping", [hint], "");
}
