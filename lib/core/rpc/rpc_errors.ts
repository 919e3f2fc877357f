/** Errors of RPCs, other than the reaper's timeouts. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { isSafeInteger } from "../../util/is_integer.ts";
import type { Body, Message } from "./message.ts";
import type { ReplyAddress } from "./reply_finder.ts";

/**
 * Maximum length of a destination's name, in UTF-16 code units. It limits the
 * memory per pending RPC. Maelstrom's names are shorter than ten characters.
 */
const MAX_DEST_LENGTH = 255;

/** Rejects a destination whose name is too long. */
export function checkDest(dest: string): void {
  if (dest.length > MAX_DEST_LENGTH) {
    throw new RpcError(
      ErrorCode.malformedRequest,
      `a destination's name has at most ${MAX_DEST_LENGTH} characters, got ${dest.length}`,
    );
  }
}

/** Creates the error for an RPC that is refused because too many are pending. */
export function createOverloadError(count: number, reason: string): RpcError {
  return new RpcError(
    ErrorCode.temporarilyUnavailable,
    `${count} ${count === 1 ? "RPC is" : "RPCs are"} pending: ${reason}`,
  );
}

/**
 * Converts an error reply to an `RpcError`. A missing or invalid code becomes
 * `crash`.
 */
export function parseErrorReply(body: Body): RpcError {
  const { code, text } = body;
  return new RpcError(
    isSafeInteger(code) ? code : ErrorCode.crash,
    typeof text === "string" ? text : "",
    { details: body },
  );
}

/**
 * Creates the error reply that stands in for a reply that can't be read. Its code is
 * indefinite, because the peer may have acted.
 */
export function replaceUnreadableReply(
  { src, inReplyTo }: ReplyAddress,
  dest: string,
  problem: string,
): Message {
  const text = `the reply from ${src} can't be read: ${problem}`;
  const code = ErrorCode.crash;
  return {
    src,
    dest,
    body: { type: "error", code, text, in_reply_to: inReplyTo },
  };
}

/** Creates the error that all RPCs cancelled by a signal share. */
export function createAbortError({ reason: cause }: AbortSignal): RpcError {
  return Object.freeze(
    new RpcError(ErrorCode.crash, "RPC cancelled: aborted", { cause }),
  );
}
