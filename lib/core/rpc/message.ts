/** Messages as JSON: types, decoding and encoding with checks. */
import { isThenable } from "../../util/guard.ts";
import { isObject } from "../../util/is_object.ts";
import { isSafeInteger } from "../../util/is_integer.ts";
import {
  MAX_INTEGER_DIGITS,
  needsBigint,
  parseJson,
  stringifyJson,
} from "../../util/json.ts";
import {
  countParts,
  mayExceedCount,
  pruneBelow,
} from "../../util/json_scan.ts";
import { describeLostContents } from "../../util/lost_contents.ts";
import { orElse } from "../../util/or_else.ts";
import { findUnreadableNumber, hasChangedNumber } from "./exact_numbers.ts";

/** The body of a message. */
export interface Body {
  /** The type of the message. */
  type: string;
  /** The sender's id for this message. */
  msg_id?: number;
  /** In a reply: the `msg_id` of the request. */
  in_reply_to?: number;
  /** Further fields, depending on the type. */
  [key: string]: unknown;
}

/** A message between two nodes, or between a client and a node. */
export interface Message<B = Body> {
  /** The message's sequence number within the whole run. Set by Maelstrom. */
  id?: number;
  /** The id of the sender: a node, a client or a service. */
  src: string;
  /** The id of the receiver. */
  dest: string;
  /** The payload: the message's type, ids and other fields. */
  body: B;
}

/** Thrown by {@linkcode decode} for a line that is not a valid message. */
export class InvalidMessageError extends Error {
  /** Always "InvalidMessageError". */
  override name = "InvalidMessageError";
  /**
   * The fields needed for an error reply, if the line is a request with a valid
   * `src` and `msg_id`. A missing or invalid `dest` becomes "".
   */
  readonly replyTo: { src: string; dest: string; msgId: number } | undefined;

  /**
   * Creates an error.
   *
   * @param reason The problem with the line.
   * @param line Whatever could be parsed from the line. Used to fill in `replyTo`.
   */
  constructor(reason: string, line?: unknown) {
    super(reason);
    this.replyTo = findReplyAddress(line);
  }
}

function findReplyAddress(message: unknown): InvalidMessageError["replyTo"] {
  if (!isObject(message)) return undefined;
  const { src, dest, body } = message;
  if (!isAddress(src) || !isObject(body)) return undefined;
  const { msg_id, in_reply_to } = body;
  const expectsReply = isMsgId(msg_id) && !isMsgId(in_reply_to);
  if (!expectsReply) return undefined;
  return { src, dest: isAddress(dest) ? dest : "", msgId: msg_id };
}

/**
 * Maximum nesting depth of a message, including the message and its body. Go's
 * `encoding/json` has the same limit. V8 needs more than linear time for deeply
 * nested values, and recursive functions run out of stack.
 */
export const MAX_DEPTH = 10_000;

/**
 * Maximum number of objects, arrays and fields in a message. V8 needs 1 to 3 µs to
 * parse and write each of them, but only 0.1 µs for a number or string. A message
 * within the limit takes less than a second.
 */
export const MAX_PARTS = 250_000;

/**
 * JSON of up to this length is within both limits, because each level or part
 * takes at least two characters.
 */
const MAX_UNCHECKED_LENGTH = 2 * Math.min(MAX_DEPTH, MAX_PARTS);

/** Maximum length of a value in an error message, in characters. */
const MAX_SHOWN_LENGTH = 40;

/** The nesting depth needed to reach `src` and `body.msg_id`. */
const ENVELOPE_DEPTH = 2;

function isAddress(value: unknown): value is string {
  return typeof value === "string" && value !== "";
}

function isMsgId(value: unknown): value is number {
  return isSafeInteger(value) && value >= 0;
}

/**
 * Parses a line, and checks that it is a valid message:
 *
 * - `src` and `dest` are non-empty strings, and `body.type` is a string.
 * - `msg_id` and `in_reply_to` are absent, or integers from 0 to below 2^53. Ids
 *   that are `null` are removed.
 * - The message is within {@linkcode MAX_DEPTH} and {@linkcode MAX_PARTS}.
 * - Each number keeps its value. An integer that a JavaScript number would change
 *   becomes a `bigint`, of at most 1,000 digits. Other such numbers, like 1e400, are
 *   invalid.
 *
 * @example
 * ```ts
 * import { decode } from "@gyre/node";
 * import { assertEquals } from "@std/assert";
 *
 * const message = decode('{"src":"c1","dest":"n1","body":{"type":"read","msg_id":1}}');
 * assertEquals(message.body.type, "read");
 * ```
 *
 * @param line One line of input.
 * @throws {InvalidMessageError} The line is not a valid message.
 */
export function decode(line: string): Message {
  const message = decodeForRouting(line);
  if (!hasChangedNumber(line, message.body)) return message;
  const unreadable = findUnreadableNumber(line);
  if (unreadable !== undefined) {
    throw new InvalidMessageError(describeUnreadable(unreadable), message);
  }
  const exact: Message = parseJson(line);
  dropNullIds(exact.body);
  return exact;
}

function describeUnreadable(number: string): string {
  const shown = number.slice(0, MAX_SHOWN_LENGTH);
  const problem = needsBigint(number)
    ? `the integer ${shown}… has more than ${MAX_INTEGER_DIGITS} digits`
    : `JavaScript would change the number ${shown} to ${Number(number)}`;
  return `${problem}: send it as a string`;
}

/**
 * Like {@linkcode decode}, but accepts any number. It is for code that passes the
 * line itself on, and reads only the addresses, the type and the ids.
 */
export function decodeForRouting(line: string): Message {
  const limitProblem = findExceededLimit(line);
  if (limitProblem !== undefined) {
    throw new InvalidMessageError(limitProblem, parseEnvelope(line));
  }
  let parsed: unknown;
  try {
    parsed = JSON.parse(line);
  } catch (error) {
    throw new InvalidMessageError(
      `not JSON: ${(error as SyntaxError).message}`,
    );
  }
  const problem = findShapeProblem(parsed);
  if (problem !== undefined) throw new InvalidMessageError(problem, parsed);
  const message = parsed as Message; // `findShapeProblem` has checked it
  dropNullIds(message.body);
  return message;
}

/**
 * Converts a message to a line that {@linkcode decode} accepts.
 *
 * @throws {TypeError} The message is invalid, or JSON can't represent it, for
 * example because of a promise, a `Map` or `NaN`.
 * @throws {RangeError} The message exceeds {@linkcode MAX_DEPTH} or
 * {@linkcode MAX_PARTS}, or has a `bigint` of more than 1,000 digits.
 */
export function encode(message: Message): string {
  const problem = findShapeProblem(message);
  if (problem !== undefined) throw new TypeError(`Cannot send as ${problem}`);
  const { toJSON } = message.body;
  if (typeof toJSON === "function") { // its result may not be a valid body
    throw new TypeError("Cannot send as 'body.toJSON' is a function");
  }
  let mayLoseContents = false; // most bodies are flat, which saves the search
  for (const key in message.body) {
    const value = message.body[key];
    if (typeof value === "number" && !Number.isFinite(value)) {
      mayLoseContents = true;
    }
    if (typeof value !== "object" && typeof value !== "function") continue;
    if (isThenable(value)) {
      throw new TypeError(
        `Cannot send as 'body.${key}' is a promise: await it`,
      );
    }
    mayLoseContents = true;
  }
  const line = stringifyJson(message);
  const limitProblem = findExceededLimit(line);
  if (limitProblem !== undefined) {
    throw new RangeError(`Cannot send as ${limitProblem}`);
  }
  // Looking for the replacements in the text is faster than a search of the body.
  if (mayLoseContents && (line.includes("{}") || line.includes("null"))) {
    const loss = describeLostContents(message.body, "body");
    if (loss !== undefined) throw new TypeError(`Cannot send as ${loss}`);
  }
  return line;
}

/** Removes ids that are `null`. Nodes in Rust write absent ids that way. */
export function dropNullIds(body: Body): void {
  const ids: { msg_id?: unknown; in_reply_to?: unknown } = body;
  if (ids.msg_id === null) delete ids.msg_id;
  if (ids.in_reply_to === null) delete ids.in_reply_to;
}

/**
 * Formats a value for an error message. Long values are truncated, and the
 * contents of arrays and objects are omitted.
 */
export function show(value: unknown): string {
  if (Array.isArray(value)) return "an array";
  if (typeof value === "object" && value !== null) return "an object";
  const text = typeof value === "string"
    ? JSON.stringify(value.slice(0, MAX_SHOWN_LENGTH))
    : String(value);
  return text.slice(0, MAX_SHOWN_LENGTH);
}

/**
 * Returns the reason why a value is not a valid message; `undefined` if it is one.
 * Size limits are left to {@linkcode findExceededLimit}.
 */
export function findShapeProblem(message: unknown): string | undefined {
  if (!isObject(message)) return "the message is not an object";
  const { src, dest, body } = message;
  if (!isAddress(src)) return "'src' is not a non-empty string";
  if (!isAddress(dest)) return "'dest' is not a non-empty string";
  if (!isObject(body)) return "'body' is not an object";
  const { type, msg_id, in_reply_to } = body;
  if (typeof type !== "string") return "'body.type' is not a string";
  return findIdProblem("msg_id", msg_id) ??
    findIdProblem("in_reply_to", in_reply_to);
}

function findIdProblem(key: string, id: unknown): string | undefined {
  if (id === undefined || id === null || isMsgId(id)) return undefined;
  const mayBeRounded = Number.isInteger(id) && Math.abs(Number(id)) > 2 ** 53;
  const shown = mayBeRounded ? `about ${id}` : show(id);
  return `'body.${key}' is not a non-negative integer below 2^53: ${shown}`;
}

/**
 * Returns the reason why a line of JSON is too large to be parsed; `undefined`
 * if it is not.
 */
export function findExceededLimit(line: string): string | undefined {
  if (line.length <= MAX_UNCHECKED_LENGTH) return undefined; // fast path
  // Pruning changes a line only if it has a value beyond the maximum depth.
  const isTooDeep = mayExceedCount(line, "[{", MAX_DEPTH) &&
    pruneBelow(line, MAX_DEPTH) !== line;
  if (isTooDeep) return `the message is nested deeper than ${MAX_DEPTH} levels`;
  const hasTooManyParts = mayExceedCount(line, "[{:", MAX_PARTS) &&
    countParts(line) > MAX_PARTS;
  if (hasTooManyParts) {
    return `the message has more than ${MAX_PARTS} objects, arrays and fields`;
  }
  return undefined;
}

/**
 * Parses only the outer levels of a line, to find its sender; `undefined` if
 * that is impossible.
 */
function parseEnvelope(line: string): unknown {
  const envelope = pruneBelow(line, ENVELOPE_DEPTH);
  if (findExceededLimit(envelope) !== undefined) return undefined;
  return orElse(() => JSON.parse(envelope), undefined);
}
