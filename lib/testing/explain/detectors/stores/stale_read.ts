/**
 * Finds a node that relied on an outdated value from a key-value store. The
 * sequential store, seq-kv, and the last-write-wins store, lww-kv, may both
 * return such values.
 */
import type { HistoryEntry } from "../../../checkers/history.ts";
import { findWriters, findWrongValues } from "../../messages/focus.ts";
import { containsUnderKey } from "../../messages/relevance.ts";
import type { Subject } from "../../messages/subject.ts";
import type { Remedy } from "../cause.ts";
import { type Access, findSource, isDuring, lastPerPlace } from "./accesses.ts";
import { explainsProblem } from "./missed_version.ts";
import { type StaleRead, toStoredVersion } from "./misuse.ts";
import { areEquivalent, decode, isAboutCounter } from "./versions.ts";

/** A read whose `value` differs from the one that `latest` had stored. */
type StaleAccess = Access & { latest: Access };

/**
 * Finds an old value among the last ones that a node read for an operation.
 *
 * @param suspects The accesses to search.
 * @param allAccesses The accesses of the whole run.
 */
export function findStaleRead(
  operation: HistoryEntry,
  suspects: readonly Access[],
  allAccesses: readonly Access[],
  subject: Subject,
): StaleRead | undefined {
  const isCounter = isAboutCounter(subject);
  let sources = suspects.filter((access) => isDuring(access, operation));
  if (isCounter && sources.length === 0) {
    // The node may have kept a sum from earlier reads.
    sources = suspects.filter(({ reply }) =>
      reply.dest === operation.node && reply.arrivedMs <= operation.invokedAt
    );
  }
  const stale = selectStale(sources, subject).find((access) => {
    const { request, value: actual, latest: { value: missed } } = access;
    return isCounter || explainsProblem({ request, missed, actual }, subject);
  });
  return stale ? toStaleRead(stale, operation, allAccesses) : undefined;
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
  if (!values.every(Array.isArray)) return undefined;
  const [key] = keys;
  for (const append of findWriters(subject)) {
    // This is the value that the other node appended: 2 in the example.
    const displaced = findWrongValues(subject).find((value) =>
      !containsUnderKey(append.request, key, value)
    );
    if (displaced === undefined) continue;
    const hasDisplaced = ({ value }: Access) =>
      containsUnderKey(decode(value), key, displaced);
    const sources = accesses.filter((access) => isDuring(access, append));
    const stale = selectStale(sources, subject).find((read) =>
      hasDisplaced(read.latest) && !hasDisplaced(read)
    );
    if (stale) {
      return { ...toStaleRead(stale, append, accesses), operations: [append] };
    }
  }
  return undefined;
}

/** Returns the last access to each key, if it read an old value. */
function selectStale(
  accesses: readonly Access[],
  subject: Subject,
): StaleAccess[] {
  const isStale = (access: Access): access is StaleAccess =>
    access.latest !== undefined &&
    !areEquivalent(access.value, access.latest.value, subject);
  return lastPerPlace(accesses).filter(isRead).filter(isStale);
}

/** Whether an access is a `read`, or a `cas` that only confirmed a value. */
function isRead({ request, reply, isStored }: Access): boolean {
  if (request.body.type === "read") return true;
  return !isStored && reply.body.type === "cas_ok";
}

function toStaleRead(
  stale: StaleAccess,
  operation: HistoryEntry,
  accesses: readonly Access[],
): StaleRead {
  const { request, reply, value, latest } = stale;
  return {
    kind: "stale-read",
    node: request.src,
    atMs: reply.sentMs,
    messages: [request, latest.request, reply],
    latest: toStoredVersion(latest),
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
  // A node catches up with seq-kv by storing a value that the key has never
  // had.
  const hasSynced = listPreparations(stale, operation, accesses)
    .some((access) => access.isStored && !findSource(access));
  return hasSynced ? undefined : { kind: "sync" };
}

/** Returns the node's accesses to the same store that led up to a read. */
function listPreparations(
  read: Access,
  operation: HistoryEntry,
  accesses: readonly Access[],
): Access[] {
  const { src, dest, m } = read.request;
  const earlier = accesses.filter(({ request }) =>
    request.src === src && request.dest === dest && request.m < m
  );
  if (isDuring(read, operation)) {
    return earlier.filter((access) => isDuring(access, operation));
  }
  // The read served no client, so the node polls the key. Return its accesses
  // since the previous poll.
  const previous = earlier.findLastIndex(({ place }) => place === read.place);
  return earlier.slice(previous + 1);
}
