/** Hands a node's messages to its transport. */
import { type Body, dropNullIds, encode } from "../rpc/message.ts";
import { checkLimit } from "../../util/check_range.ts";
import type { SendBody } from "./handler.ts";
import { MAX_FIRST_MSG_ID, type Transport } from "./options.ts";

/** Thrown if a node sends a message before it has a transport. */
export class NotConnectedError extends Error {}

/**
 * The number of random ids. They have at most 15 digits, so a receiver needs no check
 * for rounding. Two processes that send a million messages each share an id with a
 * chance of less than 1 in 100 million.
 */
const RANDOM_ID_COUNT = 2 ** 48;

/** Draws an id that is far from the ids of a node's other processes. */
export function drawMsgId(random: () => number): number {
  return Math.floor(random() * RANDOM_ID_COUNT);
}

/** Allocates message ids, and encodes and counts outgoing messages. */
export class Sender {
  /** Undefined until the node is connected. */
  transport: Transport | undefined;
  /**
   * Decides, at the first RPC, whether an earlier process of this node may have used
   * the next ids. If so, they jump by a random amount, so that no reply to that
   * process matches an RPC of this one.
   */
  mayRepeatIds: () => boolean;
  readonly #random: () => number;
  #nextMsgId: number;
  #firstRpcId = Infinity;
  #sentCount = 0;

  constructor(firstMsgId: number | undefined, random: () => number) {
    this.#nextMsgId = firstMsgId ?? 0;
    checkLimit(this.#nextMsgId, "firstMsgId", 0, MAX_FIRST_MSG_ID);
    this.#random = random;
    this.mayRepeatIds = () => firstMsgId === undefined;
  }

  /** The number of messages sent. */
  get sentCount(): number {
    return this.#sentCount;
  }

  takeMsgId(): number {
    return this.#nextMsgId++;
  }

  takeRpcId(): number {
    if (this.#firstRpcId === Infinity) {
      if (this.mayRepeatIds()) this.#nextMsgId += drawMsgId(this.#random);
      this.#firstRpcId = this.#nextMsgId;
    }
    return this.takeMsgId();
  }

  /** Whether an id lies in the range that this node's RPCs have used. */
  mayBeRpcId(id: number): boolean {
    return id >= this.#firstRpcId && id < this.#nextMsgId;
  }

  /** Frees the id of a message that wasn't sent, unless a later id has been allocated. */
  releaseMsgId(msgId: number): void {
    if (this.#nextMsgId === msgId + 1) this.#nextMsgId = msgId;
  }

  /**
   * Sends a message that expects no reply. It uses up an id, which is returned
   * but not sent.
   */
  sendOneWay(
    src: string | undefined,
    dest: string,
    body: SendBody,
    expiresAt: number | undefined,
  ): number {
    const msgId = this.takeMsgId();
    this.writeOrReleaseId(
      src,
      dest,
      withMsgId(body, undefined),
      msgId,
      expiresAt,
    );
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
      this.releaseMsgId(msgId);
      throw error;
    }
  }

  /**
   * Sends a message through the first of these methods that the transport has:
   * `sendReply` (only if the message expires), `sendTo`, `send`.
   *
   * @param src The node's id, which is unknown before `init`.
   * @param expiresAt The time after which a reply to a client must not be sent.
   * @throws {NotConnectedError} The node has no transport.
   * @throws {Error} The node has no id yet, or encoding or sending fails.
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
    const line = encode({ src, dest, body });
    if (expiresAt !== undefined && transport.sendReply !== undefined) {
      transport.sendReply(line, expiresAt);
    } else if (transport.sendTo !== undefined) {
      const { in_reply_to, msg_id }: Body = body;
      const isReply = in_reply_to !== undefined;
      // A reply has a `msg_id` too, but expects no answer.
      const rpcId = isReply ? undefined : msg_id;
      transport.sendTo(line, dest, rpcId);
    } else {
      transport.send(line);
    }
    this.#sentCount++;
  }
}

/**
 * Copies a body, and replaces or clears its `msg_id`. Ids that are `null` are
 * removed.
 */
export function withMsgId(body: SendBody, msgId: number | undefined): SendBody {
  const copy = { ...body };
  // The condition avoids adding `msg_id: undefined` to a body without an id.
  if (copy["msg_id"] !== msgId) copy["msg_id"] = msgId;
  dropNullIds(copy);
  return copy;
}
