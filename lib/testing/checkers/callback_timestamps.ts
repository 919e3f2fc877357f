/** Checks that a node of the callback exercise removes each timestamp with its callback. */
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import {
  callProblem,
  describeRemoval,
  type WatchedRpc,
} from "./callback_calls.ts";
import {
  type CallbackCount,
  formatAge,
  MAX_LIFETIME_MS,
} from "./callback_counts.ts";
import type { Problem } from "./finding.ts";

/**
 * Finds a timestamp that has outlived its callback. A node may keep the timestamp of
 * an answered RPC until its deadline.
 *
 * @param counts All counts of the node, in order. They must be correct.
 * @param graceMs The extra time that the node gets.
 */
export function findKeptTimestamp(
  rpcs: readonly WatchedRpc[],
  counts: readonly CallbackCount[],
  graceMs: number,
): Problem | undefined {
  for (const rpc of rpcs) {
    const sightings = rpcs.filter(({ oldestId }) => oldestId === rpc.msgId);
    const [call] = rpc.calls;
    if (!isNonEmpty(sightings) || call === undefined) continue;
    // The time counts from the first sighting, because the table may have other keys than `msg_id`s.
    const firstSeenMs = sightings[0].trigger.completedAt;
    const lastSeenMs = lastItem(sightings).trigger.invokedAt;
    // Only the call proves that the callback itself is gone.
    const calledMs = rpc.trigger.completedAt + call.ageMs;
    const deadlineMs = Math.max(firstSeenMs + MAX_LIFETIME_MS, calledMs) +
      graceMs;
    // A node may reap only when it gets input.
    const hadChance = counts.some(({ entry }) =>
      deadlineMs < entry.invokedAt && entry.completedAt < lastSeenMs
    );
    if (!hadChance) continue;
    const age = formatAge(lastSeenMs - rpc.trigger.invokedAt);
    const fact = `its entry in 'callback_times' was still there after ${age}`;
    const text = `${describeRemoval(rpc)}, but ${fact}`;
    return callProblem(rpc, "keeps-timestamps", text);
  }
  return undefined;
}
