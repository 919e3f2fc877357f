/**
 * Replays the requests to key-value stores, to learn each key's value at each
 * moment. A place is one key of one store.
 */
import { canonical } from "../../../../util/canonical.ts";
import { ErrorCode } from "../../../../util/errors.ts";
import type { HistoryEntry } from "../../../checkers/history.ts";
import { isStore, type TracedMessage } from "../../messages/message.ts";
import type { MessageTable } from "../../messages/table.ts";
import { isSentDuring } from "../../messages/timing.ts";
import { areEqual } from "./versions.ts";

/** A request that a store has answered. */
export interface Access {
  request: TracedMessage;
  reply: TracedMessage;
  /** Identifies the store and the key. */
  place: string;
  /** Whether the request stored a value. */
  isStored: boolean;
  /** The value that it stored or read; `undefined` if there is none. */
  value: unknown;
  /** The last earlier access that stored a value in the same place. */
  latest: Access | undefined;
}

/**
 * Returns the accesses of a run, in the order in which the stores handled them.
 */
export function replayStores(table: MessageTable): Access[] {
  const accesses: Access[] = [];
  const latestByPlace = new Map<string, Access>();
  for (const reply of table.internal) {
    const request = table.at(reply.request);
    if (!request || !isStore(reply.src) || !revealsState(reply)) continue;
    const place = placeOf(request);
    const latest = latestByPlace.get(place);
    const { isStored, value } = interpret(request, reply, latest);
    const access = { request, reply, place, isStored, value, latest };
    accesses.push(access);
    if (isStored) latestByPlace.set(place, access);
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
function interpret(
  request: TracedMessage,
  reply: TracedMessage,
  latest: Access | undefined,
): Pick<Access, "isStored" | "value"> {
  const { type, from, to, value } = request.body;
  const hasFailed = reply.body["code"] !== undefined;
  if (hasFailed || type === "read") {
    return { isStored: false, value: reply.body["value"] };
  }
  if (type !== "cas") return { isStored: true, value };
  // seq-kv may check a `cas` whose `from` equals its `to` against an old value.
  // Such a `cas` counts as a read, because it leaves the latest value in place.
  const isLikeRead = reply.src === "seq-kv" && latest !== undefined &&
    areEqual(from, to);
  return { isStored: !isLikeRead, value: to };
}

/** Returns a text that identifies the store and the key of a request. */
export function placeOf({ dest, body }: TracedMessage): string {
  return `${dest} ${canonical(body["key"])}`;
}

/**
 * Whether an access is a `cas` that failed because the key had another value.
 */
export function isConflict({ reply }: Access): boolean {
  return reply.body["code"] === ErrorCode.preconditionFailed;
}

/**
 * Returns the last earlier access that stored the same value in the same place.
 */
export function findSource({ value, latest }: Access): Access | undefined {
  let earlier = latest;
  while (earlier && !areEqual(earlier.value, value)) earlier = earlier.latest;
  return earlier;
}

/** Returns the last access to each place. */
export function lastPerPlace(accesses: readonly Access[]): Access[] {
  const byPlace = new Map(accesses.map((access) => [access.place, access]));
  return [...byPlace.values()];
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

/** Whether an operation's node made an access while the client was waiting. */
export function isDuring(access: Access, operation: HistoryEntry): boolean {
  return isSentDuring(access.request, operation) &&
    access.reply.sentMs <= operation.completedAt;
}

/**
 * Whether a node made an access while it was serving any of some operations.
 */
export function isDuringAny(
  access: Access,
  operations: readonly HistoryEntry[],
): boolean {
  return operations.some((operation) => isDuring(access, operation));
}

/**
 * Returns the additions that a node was serving during an access. Returns none
 * if it was also serving another operation, to which the access may belong.
 */
export function findOpenAdditions(
  access: Access,
  history: readonly HistoryEntry[],
): HistoryEntry[] {
  const open = history.filter((operation) => isDuring(access, operation));
  return open.every(({ f }) => f === "add") ? open : [];
}
