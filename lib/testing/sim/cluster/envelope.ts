/** Messages between the parts of a simulation. */
import type { Message } from "../../../core/rpc/message.ts";

/** A message as a line of JSON, with the fields that the network needs. */
export interface Envelope {
  /** The sender. */
  readonly src: string;
  /** The receiver. */
  readonly dest: string;
  /** The line. */
  readonly line: string;
  /** The message's number in the trace; -1 before it is sent. */
  number: number;
  /** The parsed message, if it was needed: see {@linkcode messageOf}. */
  message: Message | undefined;
  /** The time at which the receiving process could read the line, in ms on its clock. Absent if it read the line at once. */
  readonly readableAt?: number;
  /** The time at which the sending process sent the line, in ms on its clock. */
  sentAt?: number;
  /** Whether the network corrupted the line, so that it is not a message. */
  readonly garbled?: boolean;
}

/** Returns the message in an envelope. It is parsed only once. */
export function messageOf(envelope: Envelope): Message {
  return envelope.message ??= JSON.parse(envelope.line) as Message;
}

/** Puts a message into an envelope. */
export function seal(message: Message): Envelope {
  const { src, dest } = message;
  return { src, dest, line: JSON.stringify(message), number: -1, message };
}

/** Reads the lines that a node sends, and checks their sender and their `msg_id`s. */
export class Opener {
  readonly #src: string;
  readonly #start: string;
  #nextId: number;
  #checksIds = true;

  /**
   * Creates an opener for a node that has sent nothing yet.
   *
   * @param src Its id.
   * @param firstId The `msg_id` of its first message.
   */
  constructor(src: string, firstId = 0) {
    this.#src = src;
    this.#nextId = firstId;
    this.#start = `{"src":${JSON.stringify(src)},"dest":"`;
  }

  /** Stops checking ids. An override of `send` may drop, delay or repeat a request. */
  acceptAnyId(): void {
    this.#checksIds = false;
  }

  /**
   * Reads a line. Lines that look like a node's requests are not parsed, which
   * would take half of a simulation's time. A message that expects no reply has
   * a number, but no `msg_id`.
   *
   * @returns `undefined` if it is not a message from this node, or its `msg_id` is not its number.
   */
  open(line: string): Envelope | undefined {
    const { length } = this.#start;
    if (
      line.startsWith(this.#start) &&
      (line.endsWith(`,"msg_id":${this.#nextId}}}`) ||
        !line.includes('"msg_id":')) &&
      !line.includes('"in_reply_to":')
    ) {
      const dest = line.slice(length, line.indexOf('"', length));
      if (!dest.includes("\\")) {
        this.#nextId++;
        return {
          src: this.#src,
          dest,
          line,
          number: -1,
          message: undefined,
        };
      }
    }
    const message = this.#parse(line);
    if (message === undefined) return undefined;
    this.#nextId++;
    return {
      src: message.src,
      dest: message.dest,
      line,
      number: -1,
      message,
    };
  }

  #parse(line: string): Message | undefined {
    try {
      const message: Message = JSON.parse(line);
      const { src, dest, body } = message;
      const { type, msg_id } = body;
      const isNext = msg_id === undefined || msg_id === this.#nextId;
      return src === this.#src && typeof dest === "string" &&
          typeof type === "string" && (isNext || !this.#checksIds)
        ? message
        : undefined;
    } catch {
      return undefined;
    }
  }
}
