/** Messages as JSON: types, decoding and encoding with checks. */
import { isThenable } from "../../util/guard.ts";
import { isObject } from "../../util/is_object.ts";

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
  /** The number of the message among all of the run. Set by Maelstrom. */
  id?: number;
  /** The id of the sender: a node, a client or a service. */
  src: string;
  /** The id of the receiver. */
  dest: string;
  /** The body. */
  body: B;
}

/** The error of {@linkcode decode} for a line that is not a valid message. */
export class InvalidMessageError extends Error {
  /** "InvalidMessageError". */
  override name = "InvalidMessageError";
  /** The fields needed for an error reply, if the line contains them. */
  readonly replyTo: { src: string; dest: string; msgId: number } | undefined;

  /**
   * Creates an error.
   *
   * @param reason The problem with the line.
   * @param line The parsed line, as far as possible. It may contain the sender.
   */
  constructor(reason: string, line?: unknown) {
    super(reason);
    const { src, dest, body } = (line ?? {}) as Partial<Message>;
    if (
      isId(src) && isObject(body) && isMsgId(body.msg_id) &&
      !isMsgId(body.in_reply_to) // a reply gets no reply
    ) {
      this.replyTo = {
        src,
        dest: isId(dest) ? dest : "",
        msgId: body.msg_id,
      };
    }
  }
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

/** Maximum length of a value in an error message, in characters. */
const SHOWN = 40;

const QUOTE = '"'.charCodeAt(0);
const BACKSLASH = "\\".charCodeAt(0);
const COLON = ":".charCodeAt(0);
const OPENING_BRACKET = "[".charCodeAt(0);
const OPENING_BRACE = "{".charCodeAt(0);
const CLOSING_BRACKET = "]".charCodeAt(0);
const CLOSING_BRACE = "}".charCodeAt(0);
const ZERO = "0".charCodeAt(0);
const NINE = "9".charCodeAt(0);

/** A JavaScript number represents all integers with fewer digits exactly. */
const LONG_INTEGER = 16;
/** A JSON number without its sign. */
const NUMBER = /[\d.eE+-]+/y;

function isId(value: unknown): value is string {
  return typeof value === "string" && value !== "";
}

function isMsgId(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/**
 * Parses a line, and checks that it is a valid message: `src`, `dest` and
 * `body.type` are strings, `msg_id` and `in_reply_to` are absent or integers from 0
 * to below 2^53, and the message is within {@linkcode MAX_DEPTH} and
 * {@linkcode MAX_PARTS}. Ids that are `null` are removed.
 *
 * JavaScript numbers can't represent all integers above 2^53. Such an integer is
 * accepted if a number equals it, or is written with the same digits, so a node reads
 * all that a node writes. A message with any other integer is rejected. An accepted
 * integer may be sent on with other digits: 1152921504606846976 becomes
 * 1152921504606847000.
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
  const excess = excessOf(line);
  if (excess !== undefined) {
    throw new InvalidMessageError(excess, outline(line));
  }
  let message;
  try {
    message = JSON.parse(line);
  } catch (error) {
    throw new InvalidMessageError(`not JSON: ${(error as Error).message}`);
  }
  const problem = problemOf(message) ?? problemOfIntegers(line);
  if (problem !== undefined) throw new InvalidMessageError(problem, message);
  dropNullIds(message.body);
  return message;
}

/**
 * Converts a message to a line that {@linkcode decode} accepts.
 *
 * @param onEmptyObject Called if a value may have become `{}`, as a `Map` does.
 * @throws {TypeError} The message is invalid, or JSON can't represent it, for example because of a promise.
 * @throws {RangeError} The message exceeds {@linkcode MAX_DEPTH} or {@linkcode MAX_PARTS}.
 */
export function encode(
  message: Message,
  onEmptyObject?: (body: Body) => void,
): string {
  const problem = problemOf(message);
  if (problem !== undefined) throw new TypeError(`Cannot send as ${problem}`);
  const { toJSON } = message.body;
  if (typeof toJSON === "function") { // its result may not be a valid body
    throw new TypeError("Cannot send as 'body.toJSON' is a function");
  }
  let hasObjects = false;
  for (const key in message.body) {
    const value = message.body[key];
    if (typeof value !== "object" && typeof value !== "function") continue;
    hasObjects = true;
    if (!isThenable(value)) continue;
    throw new TypeError(`Cannot send as 'body.${key}' is a promise: await it`);
  }
  const line = JSON.stringify(message);
  const excess = excessOf(line);
  if (excess !== undefined) throw new RangeError(`Cannot send as ${excess}`);
  if (hasObjects && line.includes("{}")) onEmptyObject?.(message.body);
  return line;
}

/** Removes ids that are `null`. Nodes in Rust write absent ids that way. */
export function dropNullIds(body: Body): void {
  const ids: { msg_id?: unknown; in_reply_to?: unknown } = body;
  if (ids.msg_id === null) delete ids.msg_id;
  if (ids.in_reply_to === null) delete ids.in_reply_to;
}

/** Formats the start of a value for an error message. */
export function show(value: unknown): string {
  if (Array.isArray(value)) return "an array";
  if (typeof value === "object" && value !== null) return "an object";
  const text = typeof value === "string"
    ? JSON.stringify(value.slice(0, SHOWN))
    : String(value);
  return text.slice(0, SHOWN);
}

/**
 * Returns the reason why a value is not a valid message; `undefined` if it is one.
 *
 * @param message Any value.
 */
export function problemOf(message: unknown): string | undefined {
  if (!isObject(message)) return "the message is not an object";
  const { src, dest, body } = message;
  if (!isId(src)) return "'src' is not a non-empty string";
  if (!isId(dest)) return "'dest' is not a non-empty string";
  if (!isObject(body)) return "'body' is not an object";
  const { type, msg_id, in_reply_to } = body;
  if (typeof type !== "string") return "'body.type' is not a string";
  return problemOfId("msg_id", msg_id) ??
    problemOfId("in_reply_to", in_reply_to);
}

function problemOfId(key: string, id: unknown): string | undefined {
  if (id === undefined || id === null || isMsgId(id)) return undefined;
  return `'body.${key}' is not a non-negative integer below 2^53: ${show(id)}`;
}

/** Returns an error for the first integer in a line of JSON that a number would round. */
function problemOfIntegers(line: string): string | undefined {
  if (!hasLongInteger(line)) return undefined; // nearly all lines
  for (let at = 0; at < line.length; at++) {
    const char = line.charCodeAt(at);
    if (char === QUOTE) at = endOfString(line, at);
    else if (isDigit(char)) {
      NUMBER.lastIndex = at;
      const [literal] = NUMBER.exec(line)!;
      if (/^\d{16,}$/.test(literal) && isRounded(literal)) {
        return `the integer ${
          literal.slice(0, SHOWN)
        } is too large for a JavaScript number, which would round it: send it as a string`;
      }
      at += literal.length - 1;
    }
  }
  return undefined;
}

/** Whether a line has enough digits in a row for an integer that may be rounded. */
function hasLongInteger(line: string): boolean {
  // A run of 16 digits includes a position that is a multiple of 16.
  for (let at = 0; at < line.length; at += LONG_INTEGER) {
    if (!isDigit(line.charCodeAt(at))) continue;
    let start = at;
    let end = at + 1;
    while (isDigit(line.charCodeAt(start - 1))) start--;
    while (isDigit(line.charCodeAt(end))) end++;
    if (end - start >= LONG_INTEGER) return true;
  }
  return false;
}

function isDigit(char: number): boolean {
  return char >= ZERO && char <= NINE;
}

/** Whether the nearest number has other digits and another value. */
function isRounded(integer: string): boolean {
  const number = Number(integer);
  // JavaScript writes 2^60, which ends in 6976, as 1152921504606847000.
  if (String(number) === integer) return false;
  return number === Infinity || BigInt(number) !== BigInt(integer);
}

/** Returns the reason why a line of JSON is too large to be parsed; `undefined` if it is not. */
export function excessOf(line: string): string | undefined {
  // Counting characters, including those in strings, is ten times as fast. It is
  // enough for most lines.
  if (hasMore(line, "[{", MAX_DEPTH) && cut(line, MAX_DEPTH) !== line) {
    return `the message is nested deeper than ${MAX_DEPTH} levels`;
  }
  if (hasMore(line, "[{:", MAX_PARTS) && partsOf(line) > MAX_PARTS) {
    return `the message has more than ${MAX_PARTS} objects, arrays and fields`;
  }
  return undefined;
}

/** Whether a line of JSON has more than `limit` of the given characters. */
function hasMore(line: string, chars: string, limit: number): boolean {
  if (line.length <= 2 * limit) return false;
  let count = 0;
  for (const char of chars) {
    for (let at = line.indexOf(char); at !== -1;) {
      if (++count > limit) return true;
      at = line.indexOf(char, at + 1);
    }
  }
  return false;
}

/** Returns the number of objects, arrays and fields in a line of JSON. */
function partsOf(line: string): number {
  let count = 0;
  for (let at = 0; at < line.length; at++) {
    const char = line.charCodeAt(at);
    if (char === QUOTE) at = endOfString(line, at);
    else if (
      char === OPENING_BRACKET || char === OPENING_BRACE || char === COLON
    ) count++;
  }
  return count;
}

/** Replaces all values in a line of JSON that are nested deeper than `levels` by `null`. */
function cut(line: string, levels: number): string {
  let kept = "";
  let from = 0;
  let depth = 0;
  for (let at = 0; at < line.length; at++) {
    const char = line.charCodeAt(at);
    if (char === QUOTE) at = endOfString(line, at);
    else if (char === OPENING_BRACKET || char === OPENING_BRACE) {
      if (depth++ !== levels) continue;
      kept += line.slice(from, at) + "null";
      from = line.length; // in case the value never ends
    } else if (char === CLOSING_BRACKET || char === CLOSING_BRACE) {
      if (--depth === levels) from = at + 1;
    }
  }
  return kept + line.slice(from);
}

/** Returns the index of the end of the string that begins at `start`. It may be the end of the line. */
function endOfString(line: string, start: number): number {
  for (let end = start;;) {
    end = line.indexOf('"', end + 1);
    if (end === -1) return line.length;
    let escapes = 0;
    while (line.charCodeAt(end - 1 - escapes) === BACKSLASH) escapes++;
    if (escapes % 2 === 0) return end;
  }
}

/** Parses a line without deeply nested values, to find its sender; `undefined` if that is impossible. */
function outline(line: string): unknown {
  const outer = cut(line, 2);
  if (excessOf(outer) !== undefined) return undefined;
  try {
    return JSON.parse(outer);
  } catch {
    return undefined;
  }
}
