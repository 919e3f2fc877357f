/**
 * Replays the requests to key-value stores, to reconstruct the value of each
 * key over time.
 */
import { canonical } from "../../../../util/canonical.ts";
import { ErrorCode } from "../../../../util/errors.ts";
import { isAddition } from "../../../checkers/data_kind.ts";
import type { HistoryEntry } from "../../../checkers/history.ts";
import { isStore, type TracedMessage } from "../../messages/message.ts";
import type { MessageTable } from "../../messages/table.ts";
import { isAtOrBefore, isSentDuring } from "../../messages/timing.ts";
import { areEqual } from "./versions.ts";

/** A request that a store has answered. */
export interface Access {
  request: TracedMessage;
  reply: TracedMessage;
  /** The key, prefixed with the name of its store. */
  storeKey: string;
  /** Whether the request was a `write` or `cas` that took effect. */
  didWrite: boolean;
  /** The value that the request wrote or read, if any. */
  value: unknown;
  /** The most recent write to the same key before this access. */
  lastWrite: Access | undefined;
}

/**
 * Returns the accesses of a run, in the order in which the stores handled them.
 * Skips requests whose error reveals nothing about the key's value.
 */
export function replayStores(table: MessageTable): Access[] {
  const accesses: Access[] = [];
  const lastWriteByKey = new Map<string, Access>();
  for (const reply of table.internal) {
    const request = table.requestAnsweredBy(reply);
    if (!request || !isStore(reply.src) || !revealsState(reply)) continue;
    const storeKey = toStoreKey(request);
    const lastWrite = lastWriteByKey.get(storeKey);
    const { didWrite, value } = determineEffect(request, reply, lastWrite);
    const access = { request, reply, storeKey, didWrite, value, lastWrite };
    accesses.push(access);
    if (didWrite) lastWriteByKey.set(storeKey, access);
  }
  return accesses;
}

/**
 * Whether a reply is a success, or an error that says something about the key's
 * value.
 */
function revealsState({ body: { code } }: TracedMessage): boolean {
  return code === undefined || code === ErrorCode.keyDoesNotExist ||
    code === ErrorCode.preconditionFailed;
}

/**
 * Determines whether a request stored a value, and which value it stored or
 * read.
 */
function determineEffect(
  request: TracedMessage,
  reply: TracedMessage,
  lastWrite: Access | undefined,
): Pick<Access, "didWrite" | "value"> {
  const { type, from, to, value } = request.body;
  const hasFailed = reply.body["code"] !== undefined;
  if (hasFailed || type === "read") {
    return { didWrite: false, value: reply.body["value"] };
  }
  if (type !== "cas") return { didWrite: true, value };
  // seq-kv may evaluate a no-op `cas`, whose `from` equals its `to`, against a
  // stale value. Treat such a `cas` as a read, because it leaves the latest
  // value unchanged. Without an earlier write, however, it created the key.
  const isNoOpCas = reply.src === "seq-kv" && lastWrite !== undefined &&
    areEqual(from, to);
  return { didWrite: !isNoOpCas, value: to };
}

/** Returns a request's key, prefixed with the name of its store. */
export function toStoreKey({ dest, body }: TracedMessage): string {
  return `${dest} ${canonical(body["key"])}`;
}

/**
 * Whether an access is a `cas` that failed because the key had another value.
 */
export function isConflict({ reply }: Access): boolean {
  return reply.body["code"] === ErrorCode.preconditionFailed;
}

/** Returns the most recent earlier write of the same value to the same key. */
export function findWriteOfSameValue(
  { value, lastWrite }: Access,
): Access | undefined {
  let earlier = lastWrite;
  while (earlier && !areEqual(earlier.value, value)) {
    earlier = earlier.lastWrite;
  }
  return earlier;
}

/** Returns the last access to each key of each store. */
export function selectLastPerKey(accesses: readonly Access[]): Access[] {
  const lastAccessByKey = new Map(
    accesses.map((access) => [access.storeKey, access]),
  );
  return [...lastAccessByKey.values()];
}

/**
 * Returns the accesses that the stores had handled when an operation completed.
 */
export function selectUntil(
  accesses: readonly Access[],
  { completedAt }: HistoryEntry,
): Access[] {
  return accesses.filter(({ reply }) => reply.sentMs <= completedAt);
}

/**
 * Whether the node that served `operation` made the access while serving it.
 */
export function isDuring(access: Access, operation: HistoryEntry): boolean {
  return isSentDuring(access.request, operation) &&
    access.reply.sentMs <= operation.completedAt;
}

/** Whether a node made the access while serving any of `operations`. */
export function isDuringAny(
  access: Access,
  operations: readonly HistoryEntry[],
): boolean {
  return operations.some((operation) => isDuring(access, operation));
}

/**
 * Returns the accesses that their nodes made while serving no operation. It
 * takes one pass, where {@linkcode isDuringAny} would take one for each access.
 */
export function selectBackground(
  accesses: readonly Access[],
  history: readonly HistoryEntry[],
): Access[] {
  // Of a node's operations that have begun, the one that ends last decides.
  const lastToEnd = new Map<string, HistoryEntry>();
  const unbegun = history.toSorted((a, b) => b.invokedAt - a.invokedAt);
  return accesses.toSorted((a, b) => a.request.sentMs - b.request.sentMs)
    .filter((access) => {
      const { src, sentMs } = access.request;
      while (isAtOrBefore(unbegun.at(-1)?.invokedAt ?? Infinity, sentMs)) {
        const begun = unbegun.pop()!;
        const latestEndMs = lastToEnd.get(begun.node)?.completedAt ?? -Infinity;
        if (begun.completedAt > latestEndMs) lastToEnd.set(begun.node, begun);
      }
      const operation = lastToEnd.get(src);
      return operation === undefined || !isDuring(access, operation);
    });
}

/**
 * Returns the `add` operations that a node was serving during an access.
 * Returns an empty array if the node was also serving another kind of
 * operation, because the access may belong to that operation instead.
 */
export function findPendingAdditions(
  access: Access,
  { history, dataKind }: MessageTable,
): HistoryEntry[] {
  const pending = history.filter((operation) => isDuring(access, operation));
  return pending.every((entry) => isAddition(entry, dataKind)) ? pending : [];
}
