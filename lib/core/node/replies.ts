/** Bodies of replies. */
import { isOldEngine } from "../../util/v8_version.ts";
import { type Message, show } from "../rpc/message.ts";
import type { ReplyBody, SendBody } from "./handler.ts";
import type { BodyIds } from "./protocol.ts";
import type { TimedRequest } from "./reply_limits.ts";

/** The fields of a request that its reply needs. They are copied, because the handler may change the request. */
export interface Origin extends TimedRequest {
  dest: string;
  msgId: number | undefined;
}

/** Copies the fields of a request that its reply needs. */
export function originOf(
  { src, dest, body: { type, msg_id } }: Message<{ type: string } & BodyIds>,
  readableAt: number | undefined,
): Origin {
  return { src, dest, type, msgId: msg_id ?? undefined, readableAt };
}

/**
 * Returns the type of a reply: `<request type>_ok`, unless the body is an error
 * or has another type of its own.
 *
 * @param isPassedOn Whether the body is that of another node's reply, whose type is replaced.
 */
export function replyTypeOf(
  requestType: string,
  { type }: ReplyBody,
  isPassedOn: boolean,
): string {
  if (type === "error") return type;
  const isCopied = type === requestType || isPassedOn;
  return (isCopied ? undefined : type) ?? `${requestType}_ok`;
}

/** Returns the type of the request that a reply of this type answers. */
export function requestTypeOf(replyType: unknown): string {
  return String(replyType).replace(/_ok$/, "");
}

/**
 * Rejects values that are not plain objects, such as an array, a `Map` or a `Date`.
 *
 * @throws {TypeError} The value is not a plain object.
 */
export function checkReplyBody(body: unknown): void {
  const kind = Object.prototype.toString.call(body);
  if (kind === "[object Object]") return;
  const shown = typeof body === "object" ? kind : show(body);
  throw new TypeError(
    `Cannot reply with ${shown}: a reply's body is an object with fields, such as { value: 1 }`,
  );
}

/** Rejects an RPC with an `in_reply_to`: the receiver would take it for a reply. */
export function checkNoReply({ in_reply_to }: SendBody): void {
  if (in_reply_to !== undefined && in_reply_to !== null) {
    throw new TypeError(
      `Cannot send an RPC with an 'in_reply_to', got ${
        show(in_reply_to)
      }: use send or reply to send a reply`,
    );
  }
}

/**
 * Copies a body, to add fields to it. Usually this spreads it. In V8 before 11.7,
 * such as in Node.js 20, adding a field to a spread copy takes 1 µs.
 */
export const copyOf: <B extends object>(body: B) => B = isOldEngine
  ? (body) =>
    Object.hasOwn(body, "__proto__")
      ? { ...body } // `assign` would set the prototype
      : Object.assign({}, body)
  : (body) => ({ ...body });

/**
 * Copies a body for a reply. Once `type` and the ids are set, its fields have the
 * order of the exercise's samples: `type`, the other fields, `in_reply_to`, `msg_id`.
 */
export function withTypeFirst(body: ReplyBody): ReplyBody {
  if (!("msg_id" in body || "in_reply_to" in body)) {
    return { type: "", ...body };
  }
  const { msg_id: _id, in_reply_to: _requestId, ...fields } = body;
  return { type: "", ...fields };
}
