/** Derives a reply from its request and from a handler's result. */
import { type Message, show } from "../rpc/message.ts";
import { isObject } from "../../util/is_object.ts";
import { describeHiddenContents } from "../../util/lost_contents.ts";
import type { ReplyBody } from "./handler.ts";
import type { BodyIds } from "./protocol.ts";
import type { TimedRequest } from "./reply_limits.ts";

/**
 * The fields of a request that its reply needs. They are copied, because the
 * handler may change the request.
 */
export interface Origin extends TimedRequest {
  dest: string;
  msgId: number | undefined;
}

/** The origin of a request with a known arrival time. */
export interface TimedOrigin extends Origin {
  readableAt: number;
}

/** The fields of a body that do not depend on its type. */
type BodyHeader = { type: string } & BodyIds;

/** An origin whose type tells whether `readableAt` is known. */
type OriginWith<Time> = Origin & { readableAt: Time };

/** Copies the fields of a request that its reply needs. */
export function originOf<Time extends number | undefined>(
  { src, dest, body: { type, msg_id } }: Message<BodyHeader>,
  readableAt: Time,
): OriginWith<Time> {
  // A request that the program has built may have `null` for an absent id.
  return { src, dest, type, msgId: msg_id ?? undefined, readableAt };
}

/**
 * Returns the type of a reply: `<request type>_ok`, unless the body is an error
 * or has another type of its own.
 *
 * @param isForwardedReply Whether the body is a reply received from another
 * node. If so, its type is replaced.
 */
export function chooseReplyType(
  requestType: string,
  { type }: ReplyBody,
  isForwardedReply: boolean,
): string {
  if (type === "error") return type;
  const isTypeInherited = type === requestType || isForwardedReply;
  if (isTypeInherited) return `${requestType}_ok`;
  return type ?? `${requestType}_ok`;
}

/**
 * Infers a request's type from its reply's type, by removing any `_ok` suffix.
 *
 * @param replyType May be any value, because a body is validated only when it
 * is encoded.
 */
export function requestTypeOf(replyType: unknown): string {
  return String(replyType).replace(/_ok$/, "");
}

/**
 * Checks that a value is a plain object or an instance of an ordinary class.
 *
 * @throws {TypeError} The value is a primitive, a built-in such as an array
 * or a `Map`, or an instance with only private fields.
 */
export function checkReplyBody(body: unknown): asserts body is ReplyBody {
  if (isObjectLiteral(body)) return; // fast path
  const tag = Object.prototype.toString.call(body);
  let shown = typeof body === "object" ? tag : show(body);
  if (tag === "[object Object]") {
    const hidden = describeHiddenContents(body as object);
    if (hidden === undefined) return;
    shown = hidden.name;
  }
  throw new TypeError(
    `Cannot reply with ${shown}: a reply's body is an object with fields, such as { value: 1 }`,
  );
}

/**
 * Whether a value is an ordinary object literal. Some built-ins have the same
 * constructor, such as `Math` and `arguments`.
 */
function isObjectLiteral(value: unknown): boolean {
  if (!isObject(value) || value.constructor !== Object) return false;
  return !(Symbol.toStringTag in value || Symbol.iterator in value);
}

/**
 * Copies a body for a reply. Once `type` and the ids are set, its fields have the
 * order `type`, the other fields, `in_reply_to`, `msg_id`. That matters to tests
 * that compare a node's output as text. The empty `type` only reserves the first
 * position: the caller overwrites it.
 */
export function withTypeFirst(body: ReplyBody): ReplyBody {
  const hasIds = "msg_id" in body || "in_reply_to" in body;
  if (!hasIds) return { type: "", ...body }; // the usual case, with only one copy
  const { msg_id: _id, in_reply_to: _requestId, ...fields } = body;
  return { type: "", ...fields };
}
