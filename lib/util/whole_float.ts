/** Represents numbers that JavaScript would respell, such as `1.0`, which Maelstrom distinguishes from 1. */
import { SOURCE_JSON } from "./source_json.ts";

/** A JSON number such as `1.0`. It equals neither the integer 1 nor the text "1.0". */
export class WholeFloat {
  readonly #value: number;

  constructor(value: number) {
    this.#value = value;
  }

  toString(): string {
    return this.#value.toFixed(1);
  }

  toJSON(): object {
    return SOURCE_JSON.rawJSON(this.toString());
  }
}

/** A JSON number that keeps its spelling, such as `1e400`. */
export class VerbatimNumber {
  readonly #literal: string;

  constructor(literal: string) {
    this.#literal = literal;
  }

  toJSON(): object {
    return SOURCE_JSON.rawJSON(this.#literal);
  }
}
