/** Pairs replies with their requests, message by message. */
import type { TracedBody } from "../../trace/event.ts";
import { isClient, type TracedMessage } from "./message.ts";

export type AddressedBody = Pick<TracedMessage, "src" | "dest" | "body">;

/** A message, and the request that a {@linkcode Linker} has found for it. */
export type Linked = AddressedBody & { request?: unknown };

/** Whether a message is a reply. Go writes 0 for a missing id, so that counts only with a `request`. */
export function isReply(
  { body, request }: Pick<Linked, "body" | "request">,
): boolean {
  return request !== undefined || Boolean(body.in_reply_to);
}

/** Whether a message has an id, and is no reply. */
export function asksForReply(message: Linked): boolean {
  return message.body.msg_id != null && !isReply(message);
}

/** Whether a body has a type that Maelstrom reserves for replies. */
function hasReplyType({ type }: TracedBody): boolean {
  return /_ok$|^error$/.test(type);
}

/** Whether a message is a reply, or has the type of one. */
export function isAnswer(message: Pick<Linked, "body" | "request">): boolean {
  return isReply(message) || hasReplyType(message.body);
}

/** Keeps a value for each request. Ids with the same text are equal, such as 1 and "1". */
export class Linker<Value> {
  /** Nested tables are several times as fast as one whose keys join both ends and the id. */
  readonly #bySender = new Map<string, Map<string, Map<Id, Value>>>();
  /** The types that had an `in_reply_to` of 0 without such a request. */
  readonly #padded = new Set<string>();

  /** Reads the next message. Returns the value of the request that it answers, or else keeps `value` for it. */
  add(message: AddressedBody, value: Value | undefined): Value | undefined {
    const { body } = message;
    const request = this.#requestOf(message);
    if (value !== undefined && !isReply({ body, request })) {
      this.set(message, value);
    }
    return request;
  }

  /** Returns the value of the last request with the same ends and `msg_id`. */
  get({ src, dest, body }: AddressedBody): Value | undefined {
    return this.#link(src, dest).get(keyOf(body.msg_id));
  }

  set({ src, dest, body: { msg_id: id } }: AddressedBody, value: Value): void {
    if (id != null) this.#link(src, dest).set(keyOf(id), value);
  }

  #requestOf({ src, dest, body }: AddressedBody): Value | undefined {
    const { in_reply_to: id, type } = body;
    // A client recognizes its id only as a number.
    if (id == null || typeof keyOf(id) !== typeof id && isClient(dest)) {
      return undefined;
    }
    const request = this.#link(dest, src).get(keyOf(id));
    if (id || hasReplyType(body) || isClient(dest)) return request;
    if (request === undefined) this.#padded.add(type);
    return this.#padded.has(type) ? undefined : request;
  }

  #link(src: string, dest: string): Map<Id, Value> {
    let byReceiver = this.#bySender.get(src);
    if (!byReceiver) this.#bySender.set(src, byReceiver = new Map());
    let byId = byReceiver.get(dest);
    if (!byId) byReceiver.set(dest, byId = new Map());
    return byId;
  }
}

type Id = number | bigint | string;

function keyOf(id: unknown): Id {
  if (typeof id === "number" || typeof id === "bigint") return id;
  const text = `${id}`;
  return `${Number(text)}` === text ? Number(text) : text;
}
