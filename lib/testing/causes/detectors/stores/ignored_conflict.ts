/**
 * Finds a node that acknowledged an addition to a counter although its `cas`
 * had failed.
 */
import type { HistoryEntry } from "../../../checkers/history.ts";
import { wasSentBefore } from "../../messages/message.ts";
import type { Subject } from "../../messages/subject.ts";
import {
  type Access,
  findPendingAdditions,
  isConflict,
  isDuring,
  selectBackground,
} from "./accesses.ts";
import { type FaultyUpdate, toFaultyUpdate } from "./misuse.ts";
import { areEquivalent } from "./versions.ts";

/** Limits the search, because each conflict costs a pass over the run. */
const MAX_EXAMINED_CONFLICTS = 1000;

/**
 * Finds the first failed `cas` after which the node acknowledged the addition
 * without a successful retry. Gives up if a node appears to store its sum in
 * the background.
 *
 * @param accesses The accesses to the counter's keys.
 */
export function findIgnoredConflict(
  accesses: readonly Access[],
  subject: Subject,
): FaultyUpdate | undefined {
  const { history, table } = subject;
  const wouldChangeSum = ({ request: { body } }: Access) =>
    !areEquivalent(body["from"], body["to"], subject);
  const conflicts = accesses
    .filter((access) => isConflict(access) && wouldChangeSum(access))
    .slice(0, MAX_EXAMINED_CONFLICTS);
  // A node that stores its sum in the background may retry after it has replied
  // to the client.
  const storesInBackground = selectBackground(conflicts, history).length > 0;
  if (storesInBackground) return undefined;

  for (const conflict of conflicts) {
    // The `cas` may belong to any of these additions, so report it only if all
    // of them were lost.
    const additions = findPendingAdditions(conflict, table);
    const isIgnored = additions.length > 0 &&
      additions.every((addition) => isLostAfter(conflict, addition, accesses));
    if (!isIgnored) continue;
    return {
      ...toFaultyUpdate("ignored-conflict", conflict),
      operations: additions,
      remedy: { kind: "repeat-cas" },
    };
  }
  return undefined;
}

/**
 * Whether a node acknowledged an addition without storing anything after a
 * conflict. An addition of 0 needs no write, so it is never lost.
 */
function isLostAfter(
  conflict: Access,
  addition: HistoryEntry,
  accesses: readonly Access[],
): boolean {
  if (addition.status !== "ok" || addition.value === 0) return false;
  const isRetry = (access: Access) =>
    wasSentBefore(conflict.reply, access.reply) && isDuring(access, addition);
  return !accesses.some((access) => access.didWrite && isRetry(access));
}
