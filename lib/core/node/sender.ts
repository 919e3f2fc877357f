/** Hands a node's messages to its transport. */
import { type Body, dropNullIds, encode } from "../rpc/message.ts";
import { checkLimit } from "../../util/check_range.ts";
import type { Mistakes } from "../../util/mistakes.ts";
import type { SendBody } from "./handler.ts";
import { warnOfLostContents } from "./lost_contents.ts";
import { MAX_FIRST_MSG_ID, NODE_DEFAULTS, type Transport } from "./options.ts";
import { copyOf } from "./replies.ts";

/** Thrown if a node sends a message before it has a transport. */
export class NotConnectedError extends Error {}

/** Numbers, encodes and counts outgoing messages. */
export class Sender {
  /** Undefined until the node is connected. */
  transport: Transport | undefined;
  readonly #warnOfLostContents: (body: Body) => void;
  #nextMsgId: number;
  #sent = 0;

  constructor(
    mistakes: Mistakes,
    firstMsgId: number = NODE_DEFAULTS.firstMsgId,
  ) {
    checkLimit(firstMsgId, "firstMsgId", 0, MAX_FIRST_MSG_ID);
    this.#warnOfLostContents = (body) => warnOfLostContents(body, mistakes);
    this.#nextMsgId = firstMsgId;
  }

  /** The number of messages sent. */
  get sent(): number {
    return this.#sent;
  }

  get nextMsgId(): number {
    return this.#nextMsgId;
  }

  takeMsgId(): number {
    return this.#nextMsgId++;
  }

  /** Frees the id of a message that wasn't sent, unless a later one is taken. */
  release(msgId: number): void {
    if (this.#nextMsgId === msgId + 1) this.#nextMsgId = msgId;
  }

  /** Sends a message that expects no reply. It uses up an id, which is returned but not sent. */
  sendOneWay(
    src: string | undefined,
    dest: string,
    body: SendBody,
    expiresAt: number | undefined,
  ): number {
    const msgId = this.takeMsgId();
    this.writeOrReleaseId(src, dest, withId(body, undefined), msgId, expiresAt);
    return msgId;
  }

  /**
   * Writes a message, and releases its id if that fails.
   *
   * @param msgId The result of `takeMsgId`.
   */
  writeOrReleaseId(
    src: string | undefined,
    dest: string,
    body: SendBody,
    msgId: number,
    expiresAt?: number,
  ): void {
    try {
      this.write(src, dest, body, expiresAt);
    } catch (error) {
      this.release(msgId);
      throw error;
    }
  }

  /**
   * Sends a message with the most specific method that the transport has.
   *
   * @param src The node's id, which is unknown before `init`.
   * @param expiresAt The time after which a reply to a client must not be sent.
   */
  write(
    src: string | undefined,
    dest: string,
    body: SendBody,
    expiresAt?: number,
  ): void {
    const { transport } = this;
    if (transport === undefined) {
      throw new NotConnectedError("Cannot send as the node is not connected");
    }
    if (!src) {
      throw new Error("Cannot send as the node has not been initialized");
    }
    const line = encode({ src, dest, body }, this.#warnOfLostContents);
    if (expiresAt !== undefined && transport.sendReply !== undefined) {
      transport.sendReply(line, expiresAt);
    } else if (transport.sendTo !== undefined) {
      const { in_reply_to, msg_id }: Body = body;
      const isReply = in_reply_to !== undefined;
      transport.sendTo(line, dest, isReply ? undefined : msg_id);
    } else transport.send(line);
    this.#sent++;
  }
}

/** Copies a body, and replaces or removes its `msg_id`. */
export function withId(body: SendBody, msgId: number | undefined): SendBody {
  const copy = copyOf(body);
  // The test avoids adding a field that is `undefined`.
  if (copy["msg_id"] !== msgId) copy["msg_id"] = msgId;
  dropNullIds(copy);
  return copy;
}
