/** Messages between the parts of a simulation. */
import { parseJson, stringifyJson } from "../../../util/json.ts";
import type { Message } from "../../../core/rpc/message.ts";

/** The `number` of an envelope that has not been sent. */
export const UNSENT = -1;

/** A message as a line of JSON, with the fields that the network needs. */
export interface Envelope {
  /** The sender. */
  readonly src: string;
  /** The receiver. */
  readonly dest: string;
  /** The serialized message, without a line break. */
  readonly line: string;
  /** The message's number in the trace, or {@linkcode UNSENT}. */
  number: number;
  /** Caches the parsed line. {@linkcode messageOf} fills it in on demand. */
  message: Message | undefined;
  /**
   * The time at which the receiving process could read the line, in ms on its
   * clock. Absent if the line was read as soon as it arrived.
   */
  readonly readableAt?: number;
  /**
   * The time at which the sending process sent the line, in ms on its clock.
   */
  sentAt?: number;
  /** Whether the network corrupted the line, so that it is not a message. */
  readonly garbled?: boolean;
}

/**
 * Parses an envelope's line, and caches the message in the envelope. The result
 * is not validated, so the envelope must not be garbled.
 */
export function messageOf(envelope: Envelope): Message {
  envelope.message ??= parseJson(envelope.line) as Message;
  return envelope.message;
}

/** Serializes a message into an unsent envelope. */
export function toEnvelope(message: Message): Envelope {
  const { src, dest } = message;
  return { src, dest, line: stringifyJson(message), number: UNSENT, message };
}
