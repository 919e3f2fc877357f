/** Sends and receives the messages of one node or client on NATS. */
import type { Msg, Subscription } from "@nats-io/transport-node";
import type { SendBody } from "../../core/node/handler.ts";
import { decodeForRouting } from "../../core/rpc/message.ts";
import { findReplyIn } from "../../core/rpc/reply_finder.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import { guard } from "../../util/guard.ts";
import type { Connection } from "./connection.ts";
import { isToken, notRunning, type Subjects } from "./subjects.ts";

/** The routing information of an outgoing message. */
export interface Recipient {
  /** The id of the receiver. */
  dest: string;
  /** The `msg_id`, if the sender expects a reply. */
  msgId: number | undefined;
}

/** A liveness probe and its reply. The endpoint handles both, so the node sees neither. */
const PING = '{"ping":true}';
const PONG = '{"pong":true}';

/** A ping needs a `msg_id`, because only requests get a notice if undelivered. */
const PING_MSG_ID = 0;

/** UTF-8 needs at most this many bytes per UTF-16 code unit. */
const MAX_BYTES_PER_CODE_UNIT = 3;

/** Error messages truncate an invalid id to this many characters. */
const MAX_SHOWN_ID_LENGTH = 40;

/** The mailbox of a node, service or client in a cluster. */
export class Endpoint {
  /** The ids of the nodes that have sent a message to this endpoint. */
  readonly heardFrom: Set<string> = new Set();
  /** Whether a message has arrived from a sender outside `nodeIds`. */
  hasClients = false;
  readonly #nodeIds: ReadonlySet<string>;
  readonly #connection: Connection;
  readonly #subjects: Subjects;
  readonly #id: string;
  readonly #receive: (line: string) => void;
  readonly #decoder = new TextDecoder();
  #onPong = () => {};
  #subscription: Subscription | undefined;

  /**
   * @param connection The connection to the server.
   * @param subjects The cluster's subjects.
   * @param id The id of the node, service or client.
   * @param receive Called with the JSON text of each incoming message.
   * @param nodeIds The senders to record in `heardFrom`. Any other sender counts as
   * a client.
   */
  constructor(
    connection: Connection,
    subjects: Subjects,
    id: string,
    receive: (line: string) => void,
    nodeIds: readonly string[] = [],
  ) {
    this.#nodeIds = new Set(nodeIds);
    this.#connection = connection;
    this.#subjects = subjects;
    this.#id = id;
    this.#receive = receive;
  }

  /**
   * Subscribes to this endpoint's messages. Until then, requests to the endpoint
   * fail with a "not running" error.
   *
   * @throws {Error} The server denies the subscription.
   */
  async open(): Promise<void> {
    let refusal: Error | undefined;
    this.#subscription = this.#connection.client.subscribe(
      this.#subjects.to(this.#id),
      {
        callback: (error, message) => {
          if (error) refusal = error;
          // An exception in this callback would stop the NATS client's read loop.
          else guard(() => this.#handleMessage(message), () => {});
        },
      },
    );
    // Wait for a possible denial. While disconnected, the client subscribes on
    // reconnect.
    await this.#connection.flush();
    if (refusal === undefined) return;
    throw new Error(
      `the NATS server doesn't let this user run ${this.#id}: ${refusal.message}`,
    );
  }

  /** Stops receiving messages. */
  close(): void {
    this.#subscription?.unsubscribe();
    this.#subscription = undefined;
  }

  /**
   * Sends a message.
   *
   * @param line The message as JSON.
   * @param recipient The destination, and the `msg_id` of a request.
   * @throws {RpcError} The message was definitely not sent: there is no
   * connection (code 11), or it is too long or has an invalid receiver (code
   * 12).
   */
  send(line: string, { dest, msgId }: Recipient): void {
    if (!this.#connection.isConnected) {
      throw new RpcError(
        ErrorCode.temporarilyUnavailable,
        "there is no connection to the NATS server",
      );
    }
    if (!isToken(dest)) {
      const id = JSON.stringify(dest.slice(0, MAX_SHOWN_ID_LENGTH));
      throw new RpcError(
        ErrorCode.malformedRequest,
        `the receiver's id must consist of letters, digits, - and _, got ${id}`,
      );
    }
    this.#checkLength(line);
    const { client } = this.#connection;
    const subject = this.#subjects.message(dest, this.#id);
    if (msgId === undefined) return client.publish(subject, line);
    // If nobody receives the request, the server sends a notice to its reply subject.
    const reply = this.#subjects.undelivered(this.#id, dest, msgId);
    client.publish(subject, line, { reply });
  }

  /**
   * Replies to a request with an error, on behalf of the node. Ignores other
   * messages.
   */
  refuse(line: string, error: SendBody): void {
    const { src, body: { msg_id, in_reply_to } } = decodeForRouting(line);
    const isRequest = msg_id !== undefined && in_reply_to === undefined;
    if (isRequest) this.reply(src, { ...error, in_reply_to: msg_id });
  }

  /** Sends a message that expects no reply. */
  reply(dest: string, body: SendBody): void {
    const line = stringifyExact({ src: this.#id, dest, body });
    this.send(line, { dest, msgId: undefined });
  }

  /**
   * Resolves when `dest` confirms that it is open. If `dest` has no subscriber,
   * the promise stays pending, and `receive` gets a "not running" error instead.
   *
   * Only one ping can be in flight: after another call, the earlier promise never
   * settles.
   *
   * @throws {RpcError} Synchronously, if {@linkcode Endpoint.send} throws.
   */
  ping(dest: string): Promise<void> {
    this.send(PING, { dest, msgId: PING_MSG_ID });
    return new Promise((resolve) => {
      this.#onPong = resolve;
    });
  }

  #checkLength(line: string): void {
    const limit = this.#connection.maxMessageBytes;
    // Fast path: a short line fits whatever its characters are.
    if (MAX_BYTES_PER_CODE_UNIT * line.length <= limit) return;
    const { length } = new TextEncoder().encode(line);
    if (length <= limit) return;
    throw new RpcError(
      ErrorCode.malformedRequest,
      `the message has ${length} bytes, but the NATS server accepts at most ${limit}`,
    );
  }

  #handleMessage({ subject, data }: Msg): void {
    const isClosed = this.#subscription === undefined;
    if (isClosed) return;
    const { src, msgId } = this.#subjects.parse(subject);
    // Only the reply subject that `send` attaches to a request has a message id.
    const isDeliveryFailure = msgId !== undefined;
    if (isDeliveryFailure) return this.#failRequest(src, msgId);
    const line = this.#decoder.decode(data);
    if (line === PING) return this.send(PONG, { dest: src, msgId: undefined });
    if (line === PONG) return this.#onPong();
    if (hasForgedSender(line, src)) return;
    if (this.#nodeIds.has(src)) this.heardFrom.add(src);
    else this.hasClients = true;
    this.#receive(line);
  }

  /** Answers an undelivered request with an error, in the name of its receiver. */
  #failRequest(unreachedId: string, msgId: number): void {
    const body = { ...notRunning(unreachedId), in_reply_to: msgId };
    this.#receive(JSON.stringify({ src: unreachedId, dest: this.#id, body }));
  }
}

/**
 * Whether a message's `src` differs from the sender in its subject. Only the
 * subject can be trusted, because the server's permissions don't cover payloads.
 */
function hasForgedSender(line: string, src: string): boolean {
  // Fast path: avoid parsing if the message starts with the expected sender. A
  // second "src" key would override the first, and could be hidden by Unicode
  // escapes.
  const expectedPrefix = `{"src":"${src}",`;
  const mayRepeatSrc = line.includes('"src"', expectedPrefix.length) ||
    line.includes("\\u");
  if (line.startsWith(expectedPrefix) && !mayRepeatSrc) return false;
  try {
    return JSON.parse(line)?.src !== src;
  } catch {
    // The node rejects and logs a line that is not JSON, but lets a reply end its RPC.
    const reply = findReplyIn(line);
    return reply !== undefined && reply.src !== src;
  }
}
