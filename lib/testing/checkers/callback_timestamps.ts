/** Checks that a node of the callback exercise removes each timestamp with its callback. */
import { countLeading } from "./count_leading.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import { callProblem } from "./callback_calls.ts";
import {
  type CallbackCount,
  findCountBefore,
  formatAge,
  MAX_LIFETIME_MS,
} from "./callback_counts.ts";
import type { CallGroup } from "./callback_groups.ts";
import type { Problem } from "./finding.ts";

/**
 * Finds a timestamp that has outlived its callback. A node may keep the timestamp of
 * an answered RPC until its deadline.
 *
 * Promise: A node removes old entries from `callback_times`.
 * Source: docs/solutions/callback-exercise.md#whether-callbacks-are-called
 *
 * @param counts All counts of the node, in order. They must be correct.
 * @param graceMs The extra time that the node gets.
 */
export function findKeptTimestamp(
  groups: readonly CallGroup[],
  counts: readonly CallbackCount[],
  graceMs: number,
): Problem | undefined {
  const rpcs = groups.flatMap(({ rpcs, calls }) => {
    const call = rpcs.length === 1 ? calls[0] : undefined;
    return rpcs.map((rpc) => ({ ...rpc, call }));
  }).sort((a, b) => a.atMs - b.atMs);
  const sightingsById = groupBy(rpcs, ({ oldestId }): unknown => oldestId);
  for (const rpc of rpcs) {
    const sightings = sightingsById.get(rpc.msgId) ?? [];
    if (!isNonEmpty(sightings)) continue;
    // The time counts from the first sighting, because the table may have other keys than `msg_id`s.
    const firstSeenMs = sightings[0].trigger.completedAt;
    const lastSeenMs = lastItem(sightings).trigger.invokedAt;
    // An entry may stay for as long as its callback does.
    const callAgeMs = rpc.call ? rpc.call.atMs - rpc.atMs : 0;
    const calledMs = rpc.trigger.completedAt + callAgeMs;
    const deadlineMs = Math.max(firstSeenMs + MAX_LIFETIME_MS, calledMs) +
      graceMs;
    // A node may reap only when it gets input.
    const firstAfterDeadline = countLeading(
      counts,
      ({ entry }) => entry.invokedAt <= deadlineMs,
    );
    const chance = findCountBefore(counts, firstAfterDeadline, lastSeenMs);
    if (chance === undefined) continue;
    const age = formatAge(lastSeenMs - rpc.trigger.invokedAt);
    const { node } = rpc.trigger;
    const text =
      `${node} had sent the RPC with the 'msg_id' ${rpc.msgId}, and its entry in 'callback_times' was still there after ${age}`;
    return callProblem(node, rpc, "keeps-timestamps", text);
  }
  return undefined;
}
