/** Validates the lines that a simulated node sends. */
import type { Message } from "../../../core/rpc/message.ts";
import { isObject } from "../../../util/is_object.ts";
import { parseJson } from "../../../util/json.ts";
import { type Envelope, UNSENT } from "./envelope.ts";

/**
 * Puts a node's lines into envelopes, and checks their sender and `msg_id`. A
 * node numbers its messages consecutively. A message that expects no reply
 * may omit its `msg_id`, but still uses up a number.
 */
export class SentLineReader {
  readonly #src: string;
  /** The text that precedes the receiver's id in a line of this node. */
  readonly #prefix: string;
  #nextMsgId: number;
  #checksMsgIds = true;

  /**
   * @param src The node's id.
   * @param firstMsgId The `msg_id` of the node's first message.
   */
  constructor(src: string, firstMsgId: number) {
    this.#src = src;
    this.#nextMsgId = firstMsgId;
    this.#prefix = `{"src":${JSON.stringify(src)},"dest":"`;
  }

  /**
   * Stops checking ids, because an override of `send` may drop, delay or repeat
   * a request.
   */
  acceptAnyId(): void {
    this.#checksMsgIds = false;
  }

  /**
   * Returns a line's envelope, and advances the expected `msg_id`. Returns
   * `undefined` if the line is malformed, or has the wrong sender or `msg_id`.
   * A request in the usual layout is assumed to be valid JSON.
   */
  read(line: string): Envelope | undefined {
    const envelope = this.#scanRequest(line) ?? this.#parse(line);
    if (envelope !== undefined) this.#nextMsgId++;
    return envelope;
  }

  /**
   * The fast path. Parsing every line would take half of a simulation's time,
   * so requests in this usual layout are recognized without parsing:
   *
   *     {"src":"n0","dest":"n1","body":{"type":"ping","msg_id":7}}
   *
   * Returns `undefined` if the line needs the parser.
   */
  #scanRequest(line: string): Envelope | undefined {
    if (!line.startsWith(this.#prefix)) return undefined;
    const expectedSuffix = `,"msg_id":${this.#nextMsgId}}}`;
    const hasValidId = line.endsWith(expectedSuffix) ||
      !line.includes('"msg_id":');
    if (!hasValidId) return undefined;
    const mayBeReply = line.includes('"in_reply_to":');
    // Replies need a parsed `message`, so that they can be matched to their RPCs.
    if (mayBeReply) return undefined;
    const destStart = this.#prefix.length;
    const dest = line.slice(destStart, line.indexOf('"', destStart));
    if (dest.includes("\\")) return undefined; // escapes need the parser
    return { src: this.#src, dest, line, number: UNSENT, message: undefined };
  }

  #parse(line: string): Envelope | undefined {
    let message: unknown;
    try {
      message = parseJson(line);
    } catch {
      return undefined;
    }
    if (!this.#isValidMessage(message)) return undefined;
    const { src, dest } = message;
    return { src, dest, line, number: UNSENT, message };
  }

  #isValidMessage(value: unknown): value is Message {
    if (!isObject(value)) return false;
    const { src, dest, body } = value;
    if (!isObject(body)) return false;
    const { type, msg_id } = body;
    if (src !== this.#src) return false;
    if (typeof dest !== "string" || typeof type !== "string") return false;
    if (!this.#checksMsgIds) return true;
    return msg_id === undefined || msg_id === this.#nextMsgId;
  }
}
