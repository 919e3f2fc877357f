/** Finds out which RPC a line answers, even if the line can't be parsed or kept. */
import { isSafeInteger } from "../../util/is_integer.ts";
import { orElse } from "../../util/or_else.ts";

const QUOTE = '"'.charCodeAt(0);
const BACKSLASH = "\\".charCodeAt(0);
const COLON = ":".charCodeAt(0);
const COMMA = ",".charCodeAt(0);
const SPACE = " ".charCodeAt(0);
const OPENING_BRACKET = "[".charCodeAt(0);
const OPENING_BRACE = "{".charCodeAt(0);
const CLOSING_BRACKET = "]".charCodeAt(0);
const CLOSING_BRACE = "}".charCodeAt(0);

/** The depth of the fields of `body`. Those of the message have depth 1. */
const BODY_DEPTH = 2;
/** Enough for the longest name of a destination, even if it consists of escapes. */
const MAX_TOKEN_BYTES = 2000;

/** The fields by which a reply is matched to its RPC. */
export interface ReplyAddress {
  src: string;
  inReplyTo: number;
}

/** Describes a line that was too long, or not UTF-8, and so never became a string. */
export class SkippedLineError extends Error {
  /** Set if the line is a reply. */
  readonly reply: ReplyAddress | undefined;

  constructor(reason: string, reply: ReplyAddress | undefined) {
    super(reason);
    this.reply = reply;
  }
}

/**
 * Reads `src` and `body.in_reply_to` from the bytes of one line, in constant memory.
 * It follows only strings and brackets, so the other values may be anything, such as
 * the `NaN` that Python writes. The line must start with a complete object.
 */
export class ReplyFinder {
  #phase: "before" | "inside" | "complete" | "no object" = "before";
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  /** The bytes of the current key or value, down to `BODY_DEPTH`. */
  #token: number[] = [];
  /** The current key at each depth. */
  readonly #keys: unknown[] = [];
  #src: unknown;
  #inReplyTo: unknown;

  /** The result for the bytes so far; `undefined` unless they are a reply. */
  get address(): ReplyAddress | undefined {
    const src = this.#src;
    const inReplyTo = this.#inReplyTo;
    const isReply = this.#phase === "complete" && typeof src === "string" &&
      isSafeInteger(inReplyTo);
    return isReply ? { src, inReplyTo } : undefined;
  }

  /** Reads the next bytes of the line. */
  add(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; at++) {
      const byte = bytes[at]!;
      if (this.#isInString) this.#readInString(byte);
      else if (byte <= SPACE) continue;
      else if (this.#phase === "inside") this.#readOutsideString(byte);
      else if (this.#phase === "before") this.#readFirst(byte);
      else return;
    }
  }

  #readFirst(byte: number): void {
    this.#phase = byte === OPENING_BRACE ? "inside" : "no object";
    this.#depth = 1;
  }

  #readInString(byte: number): void {
    this.#isInString = this.#isEscaped || byte !== QUOTE;
    this.#isEscaped = !this.#isEscaped && byte === BACKSLASH;
    this.#addToToken(byte);
  }

  #readOutsideString(byte: number): void {
    if (byte === OPENING_BRACE || byte === OPENING_BRACKET) {
      this.#depth++;
    } else if (byte === CLOSING_BRACE || byte === CLOSING_BRACKET) {
      this.#endField();
      this.#depth--;
      if (this.#depth === 0) this.#phase = "complete";
    } else if (byte === COMMA) {
      this.#endField();
    } else if (byte === COLON && this.#depth <= BODY_DEPTH) {
      this.#startField();
    } else {
      this.#isInString = byte === QUOTE;
      this.#addToToken(byte);
    }
  }

  #addToToken(byte: number): void {
    const isKept = this.#depth <= BODY_DEPTH &&
      this.#token.length < MAX_TOKEN_BYTES;
    if (isKept) this.#token.push(byte);
  }

  #startField(): void {
    const key = this.#parseToken();
    this.#keys[this.#depth] = key;
    this.#token = [];
    // As in `JSON.parse`, a second body replaces the first.
    if (this.#depth === 1 && key === "body") this.#inReplyTo = undefined;
  }

  #endField(): void {
    if (this.#depth > BODY_DEPTH) return;
    const [, messageKey, bodyKey] = this.#keys;
    if (this.#depth === 1 && messageKey === "src") {
      this.#src = this.#parseToken();
    } else if (messageKey === "body" && bodyKey === "in_reply_to") {
      this.#inReplyTo = this.#parseToken();
    }
    this.#keys[this.#depth] = undefined;
    this.#token = [];
  }

  #parseToken(): unknown {
    const text = new TextDecoder().decode(Uint8Array.from(this.#token));
    return orElse(() => JSON.parse(text), undefined);
  }
}

/** Returns the address of the reply in a line; `undefined` if the line isn't a reply. */
export function findReplyIn(line: string): ReplyAddress | undefined {
  const finder = new ReplyFinder();
  finder.add(new TextEncoder().encode(line));
  return finder.address;
}
