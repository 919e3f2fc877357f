/** Floats without a fraction, which Maelstrom tells from integers. */

/** Stands before the digits of a number that JSON text carries in a string. */
export const NUMBER_MARK = "\0number ";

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
    return NUMBER_MARK + this;
  }
}

/** Turns the marked strings in JSON text into numbers. */
export function unmark(json: string): string {
  return json.includes("\\")
    ? json.replace(/"\\u0000number ([-+.e\d]+)"/g, "$1")
    : json;
}
