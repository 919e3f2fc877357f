/**
 * Finds a node that relied on an outdated value from a key-value store. The
 * sequential store, seq-kv, and the last-write-wins store, lww-kv, may both
 * return such values.
 */
import type { HistoryEntry } from "../../../checkers/history.ts";
import { findWriters, findWrongValues } from "../../messages/focus.ts";
import { wasSentBefore } from "../../messages/message.ts";
import { containsUnderKey } from "../../messages/relevance.ts";
import type { Subject } from "../../messages/subject.ts";
import type { Remedy } from "../cause.ts";
import {
  type Access,
  findWriteOfSameValue,
  isDuring,
  selectLastPerKey,
} from "./accesses.ts";
import { explainsProblem } from "./missed_version.ts";
import { type StaleRead, toStoredVersion } from "./misuse.ts";
import { areEquivalent, decode, isAboutCounter } from "./versions.ts";

/** A read that returned something other than the value of the last write. */
type StaleAccess = Access & { lastWrite: Access };

/**
 * Finds a stale read that explains the result of `operation`. Only the node's
 * last access to each key is considered.
 *
 * @param suspects The accesses to search. For a counter, these must be limited
 * to the keys that make up its sum.
 * @param allAccesses The accesses of the whole run.
 */
export function findStaleRead(
  operation: HistoryEntry,
  suspects: readonly Access[],
  allAccesses: readonly Access[],
  subject: Subject,
): StaleRead | undefined {
  const isCounter = isAboutCounter(subject);
  const freshAccesses = suspects.filter((access) =>
    isDuring(access, operation)
  );
  const mayHaveCachedSum = isCounter && freshAccesses.length === 0;
  const accessesBehindResult = mayHaveCachedSum
    ? suspects.filter((access) => isAnsweredBefore(access, operation))
    : freshAccesses;
  const staleReads = selectStaleLastReads(accessesBehindResult, subject);
  const isRelevant = ({ request, value: actual, lastWrite }: StaleAccess) =>
    explainsProblem({ request, missed: lastWrite.value, actual }, subject);
  // All of a counter's keys contribute to its sum, so any stale read matters.
  const stale = isCounter ? staleReads[0] : staleReads.find(isRelevant);
  return stale ? toStaleRead(stale, operation, allAccesses) : undefined;
}

/** Whether the operation's node had the store's reply when the operation began. */
function isAnsweredBefore({ reply }: Access, operation: HistoryEntry): boolean {
  return reply.dest === operation.node &&
    reply.arrivedMs <= operation.invokedAt;
}

/**
 * Explains two results that disagree on a list, such as `[1, 2]` and `[1, 3]`:
 * the node that appended 3 had read an old version of the list, without the 2.
 */
export function findStaleAppend(
  accesses: readonly Access[],
  subject: Subject,
): StaleRead | undefined {
  const { keys = [], values = [] } = subject.problem;
  const [key] = keys;
  const comparesListsOfKey = key !== undefined && values.every(Array.isArray);
  if (!comparesListsOfKey) return undefined;
  for (const append of findWriters(subject)) {
    const otherWritersValue = findWrongValues(subject).find((value) =>
      !containsUnderKey(append.request, key, value)
    );
    if (otherWritersValue === undefined) continue;
    const containsOtherWritersValue = ({ value }: Access) =>
      containsUnderKey(decode(value), key, otherWritersValue);
    const missesOtherWritersValue = (read: StaleAccess) =>
      containsOtherWritersValue(read.lastWrite) &&
      !containsOtherWritersValue(read);
    const accessesDuringAppend = accesses.filter((access) =>
      isDuring(access, append)
    );
    const staleReads = selectStaleLastReads(accessesDuringAppend, subject);
    const stale = staleReads.find(missesOtherWritersValue);
    if (stale) {
      return { ...toStaleRead(stale, append, accesses), operations: [append] };
    }
  }
  return undefined;
}

/**
 * Takes the last access to each key, and returns the stale reads among them.
 */
function selectStaleLastReads(
  accesses: readonly Access[],
  subject: Subject,
): StaleAccess[] {
  const isStale = (access: Access): access is StaleAccess =>
    access.lastWrite !== undefined &&
    !areEquivalent(access.value, access.lastWrite.value, subject);
  return selectLastPerKey(accesses).filter(isRead).filter(isStale);
}

/** Whether an access is a `read`, or a `cas` that only confirmed a value. */
function isRead({ request, reply, didWrite }: Access): boolean {
  if (request.body.type === "read") return true;
  return !didWrite && reply.body.type === "cas_ok";
}

function toStaleRead(
  stale: StaleAccess,
  operation: HistoryEntry,
  accesses: readonly Access[],
): StaleRead {
  const { request, reply, value, lastWrite } = stale;
  return {
    kind: "stale-read",
    node: request.src,
    atMs: reply.sentMs,
    messages: [request, lastWrite.request, reply],
    latest: toStoredVersion(lastWrite),
    seen: value,
    remedy: chooseRemedy(stale, operation, accesses),
  };
}

function chooseRemedy(
  stale: Access,
  operation: HistoryEntry,
  accesses: readonly Access[],
): Remedy | undefined {
  if (stale.request.dest === "lww-kv") return { kind: "use-lin-kv" };
  // A node forces seq-kv to return current values by first writing a value that
  // the written key has never held.
  const hasSynced = listPrecedingAccesses(stale, operation, accesses)
    .some((access) => access.didWrite && !findWriteOfSameValue(access));
  return hasSynced ? undefined : { kind: "sync" };
}

/** Returns the node's accesses to the same store that led up to a read. */
function listPrecedingAccesses(
  read: Access,
  operation: HistoryEntry,
  accesses: readonly Access[],
): Access[] {
  const { src, dest } = read.request;
  const earlier = accesses.filter(({ request }) =>
    request.src === src && request.dest === dest &&
    wasSentBefore(request, read.request)
  );
  if (isDuring(read, operation)) {
    return earlier.filter((access) => isDuring(access, operation));
  }
  // The read happened outside the operation, so assume that the node polls the
  // key. Return the node's accesses since the previous poll.
  const previousPollIndex = earlier.findLastIndex(({ storeKey }) =>
    storeKey === read.storeKey
  );
  const isFirstPoll = previousPollIndex === -1;
  return isFirstPoll ? earlier : earlier.slice(previousPollIndex + 1);
}
