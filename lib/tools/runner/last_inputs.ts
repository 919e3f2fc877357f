/** Remembers the inputs that a node may have been handling when it crashed. */

/**
 * The time for which a node may go on getting inputs after the fatal one, in
 * µs. In real time, a runtime is slow to print its error and to exit.
 */
const DYING_US = { virtual: 1000, real: 100_000 };

interface Input {
  line: string;
  atUs: number;
}

/**
 * The last input of a process, and the earlier ones that it may not have got
 * past. Gyre sees when it writes a line, but not when the node reads it.
 */
export class LastInputs {
  readonly #dyingUs: number;
  #inputs: Input[] = [];
  /** Whether the node has reacted to its only input, so that the next one replaces it. */
  #hasCaughtUp = false;

  constructor(time: keyof typeof DYING_US) {
    this.#dyingUs = DYING_US[time];
  }

  /** The inputs in the order of their arrival. */
  get lines(): string[] {
    return this.#inputs.map(({ line }) => line);
  }

  add(line: string, atUs: number): void {
    if (this.#hasCaughtUp) this.#inputs = [];
    this.#hasCaughtUp = false;
    const isOld = (input: Input) => atUs - input.atUs > this.#dyingUs;
    while (this.#inputs[0] && isOld(this.#inputs[0])) this.#inputs.shift();
    this.#inputs.push({ line, atUs });
  }

  /** Notes that the node has printed a line. After several inputs, that doesn't show how far it has got. */
  notePrint(): void {
    this.#hasCaughtUp = this.#inputs.length === 1;
  }
}
