/** Hands a node's messages to its transport. */
import { type Body, dropNullIds, encode } from "../rpc/message.ts";
import { checkLimit } from "../../util/clock.ts";
import type { SendBody } from "./handler.ts";
import { NotConnectedError } from "./log_facts.ts";
import { MAX_FIRST_MSG_ID, NODE_DEFAULTS, type Transport } from "./options.ts";
import { copyOf } from "./replies.ts";

/** Numbers, encodes and counts outgoing messages. */
export class Sender {
  /** Undefined until the node is connected. */
  transport: Transport | undefined;
  #nextMsgId: number;
  /** The number of the latest RPC. */
  #rpcMsgId: number | undefined;
  #sent = 0;

  constructor(firstMsgId: number = NODE_DEFAULTS.firstMsgId) {
    checkLimit(firstMsgId, "firstMsgId", 0, MAX_FIRST_MSG_ID);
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

  /**
   * Marks a message as an RPC, so that `send` gives it a `msg_id`. No argument
   * can say that: an RPC passes through `Node.send`, which programs may replace.
   */
  expectReplyTo(msgId: number): void {
    this.#rpcMsgId = msgId;
  }

  /** Removes the mark of an RPC that could not be sent. */
  expectNoReply(): void {
    this.#rpcMsgId = undefined;
  }

  /** Sends a body of `Node.send`, and returns its number. Only an RPC gets a `msg_id`. */
  send(
    src: string,
    dest: string,
    body: SendBody,
    expiresAt: number | undefined,
  ): number {
    const number = this.takeMsgId();
    const sent = copyOf(body);
    if (number === this.#rpcMsgId) sent["msg_id"] = number;
    else if (sent["msg_id"] !== undefined) sent["msg_id"] = undefined;
    dropNullIds(sent);
    this.transmit(src, dest, sent, number, expiresAt);
    return number;
  }

  /**
   * Sends a message with the most specific method that the transport has.
   *
   * @param number The result of `takeMsgId`. It becomes free again if sending fails.
   * @param expiresAt The time after which a reply to a client must not be sent.
   */
  transmit(
    src: string,
    dest: string,
    body: SendBody,
    number: number,
    expiresAt: number | undefined,
  ): void {
    try {
      const { transport } = this;
      if (transport === undefined) {
        throw new NotConnectedError("Cannot send as the node is not connected");
      }
      if (src === "") {
        throw new Error("Cannot send as the node has not been initialized");
      }
      const line = encode({ src, dest, body });
      if (expiresAt !== undefined && transport.sendReply !== undefined) {
        transport.sendReply(line, expiresAt);
      } else if (transport.sendTo !== undefined) {
        const { in_reply_to, msg_id }: Body = body;
        const isReply = in_reply_to !== undefined;
        transport.sendTo(line, dest, isReply ? undefined : msg_id);
      } else transport.send(line);
      this.#sent++;
    } catch (error) {
      if (this.#nextMsgId === number + 1) this.#nextMsgId = number;
      throw error;
    }
  }
}
