/**
 * Pairs replies with their requests, message by message.
 *
 * The id 0 needs care. It is a valid `msg_id`, but Go also serializes an unset
 * integer field as 0, so `in_reply_to: 0` alone doesn't make a message a reply.
 */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type { TracedBody } from "../../trace/event.ts";
import { isClient, type TracedMessage } from "./message.ts";

/** A body with its sender and its receiver. */
export type AddressedBody = Pick<TracedMessage, "src" | "dest" | "body">;

/** A message, and the request that a {@linkcode Linker} has found for it. */
export interface LinkedMessage extends AddressedBody {
  /** Callers represent a request as they like: only its presence matters here. */
  request?: unknown;
}

type Id = number | bigint | string;

/** Maelstrom reserves "error" and the types that end in "_ok" for replies. */
const REPLY_TYPE = /_ok$|^error$/;

/** Whether an id is neither missing nor one of Go's zero values, 0 and "". */
export function isNonZeroId(id: unknown): boolean {
  return Boolean(id);
}

/**
 * Whether a message is linked to a request, or has a non-zero `in_reply_to`.
 */
export function isReply(
  { body, request }: Pick<LinkedMessage, "body" | "request">,
): boolean {
  return request !== undefined || isNonZeroId(body.in_reply_to);
}

/** Whether a message has a `msg_id`, and is not itself a reply. */
export function asksForReply(message: LinkedMessage): boolean {
  return message.body.msg_id != null && !isReply(message);
}

/** Whether a message is a reply, or at least has the type of one. */
export function isReplyLike(
  message: Pick<LinkedMessage, "body" | "request">,
): boolean {
  return isReply(message) || hasReplyType(message.body);
}

/**
 * Whether a message can be the reply to the request that its id matches. An
 * `in_reply_to` of 0 may just be unset, which it is if that request was lost.
 */
export function mayAnswer(
  { body }: AddressedBody,
  { isRequestLost }: { isRequestLost: boolean },
): boolean {
  return isReplyLike({ body }) || !isRequestLost;
}

function hasReplyType({ type }: TracedBody): boolean {
  return REPLY_TYPE.test(type);
}

/**
 * Associates a caller-supplied value with each request, and looks the value up
 * when a reply to that request is added.
 */
export class Linker<Value> {
  /**
   * The stored values, keyed by sender, receiver and `msg_id`. Nested maps are
   * several times as fast as one map with joined keys.
   */
  readonly #bySender = new Map<string, Map<string, Map<Id, Value>>>();
  /**
   * The message types that have been seen with an `in_reply_to` of 0 or "" but
   * no matching request. For these types, such an id means "unset".
   */
  readonly #typesWithUnsetId = new Set<string>();

  /**
   * Processes the next message, in send order. For a reply, returns the value
   * of its request. For a request, stores `value` unless that is `undefined`.
   */
  add(message: AddressedBody, value: Value | undefined): Value | undefined {
    const { body } = message;
    const request = this.#matchReply(message);
    if (value !== undefined && !isReply({ body, request })) {
      this.set(message, value);
    }
    return request;
  }

  /**
   * Returns the value of the last request with the same sender, receiver and
   * `msg_id`.
   */
  get({ src, dest, body }: AddressedBody): Value | undefined {
    return this.#lookUp(src, dest, normalizeId(body.msg_id));
  }

  /** Stores the value for a request, unless it has no `msg_id`. */
  set({ src, dest, body }: AddressedBody, value: Value): void {
    if (body.msg_id == null) return;
    const byReceiver = getOrInsert(this.#bySender, src, createMap);
    const byId = getOrInsert(byReceiver, dest, createMap);
    byId.set(normalizeId(body.msg_id), value);
  }

  /**
   * Returns the value of the request that a message answers. A zero id is
   * ambiguous unless the message goes to a client or has a reply type. If an
   * ambiguous id matches no request, records that the message's type leaves ids
   * unset.
   */
  #matchReply({ src, dest, body }: AddressedBody): Value | undefined {
    const { in_reply_to: id, type } = body;
    if (id == null) return undefined;
    const key = normalizeId(id);
    // The request travelled in the opposite direction, from `dest` to `src`.
    const request = this.#lookUp(dest, src, key);
    // A client doesn't accept "1" in reply to 1.
    const isExactId = key === id;
    if (isClient(dest)) return isExactId ? request : undefined;
    if (isNonZeroId(id) || hasReplyType(body)) return request;

    // The id is zero, and may just be unset. Trust it only as long as every
    // such message of this type has matched a request.
    if (request === undefined) this.#typesWithUnsetId.add(type);
    return this.#typesWithUnsetId.has(type) ? undefined : request;
  }

  #lookUp(src: string, dest: string, id: Id): Value | undefined {
    return this.#bySender.get(src)?.get(dest)?.get(id);
  }
}

function createMap<Key, Value>(): Map<Key, Value> {
  return new Map();
}

/** Returns the same key for ids that have the same text, such as 1 and "1". */
function normalizeId(id: unknown): Id {
  if (typeof id === "number" || typeof id === "bigint") return id;
  const text = `${id}`;
  const number = Number(text);
  return String(number) === text ? number : text;
}
