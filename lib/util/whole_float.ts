/** Represents numbers that JavaScript would respell, such as `1.0`, which Maelstrom distinguishes from 1. */

/**
 * `JSON.stringify` can write neither `1.0` nor a bigint. Such a number is written as
 * a string with this prefix, and {@linkcode unmark} then removes prefix and quotes.
 */
export const NUMBER_MARK = "\0number ";

/** Matches a marked string as it appears in JSON, and captures the number. */
const MARKED_NUMBER = /"\\u0000number ([-+.eE\d]+)"/g;

/** A JSON number such as `1.0`. It equals neither the integer 1 nor the text "1.0". */
export class WholeFloat {
  readonly #value: number;

  constructor(value: number) {
    this.#value = value;
  }

  toString(): string {
    return this.#value.toFixed(1);
  }

  toJSON(): string {
    return NUMBER_MARK + this.toString();
  }
}

/** A JSON number that keeps its spelling, such as `1e400`. */
export class VerbatimNumber {
  readonly #literal: string;

  constructor(literal: string) {
    this.#literal = literal;
  }

  toJSON(): string {
    return NUMBER_MARK + this.#literal;
  }
}

/** Turns the marked strings in JSON text into numbers. */
export function unmark(json: string): string {
  if (!json.includes("\\")) return json; // fast path: every mark contains a backslash
  return json.replace(MARKED_NUMBER, "$1");
}
