/** Remembers the inputs that a node may have been handling when it crashed. */

/** The times after which a node is assumed to have got past an input, in µs. */
interface Delays {
  /** For a node that still prints. */
  printingUs: number;
  /** For a silent node, which may be slow to log its error and to exit. */
  silentUs: number;
}

const DELAYS = {
  virtual: { printingUs: 1000, silentUs: 1000 },
  real: { printingUs: 20_000, silentUs: 500_000 },
} as const satisfies Record<string, Delays>;

interface Input {
  line: string;
  atUs: number;
}

/**
 * The inputs that a process may not have got past. Gyre sees when it writes a
 * line, but not when the node reads it.
 */
export class LastInputs {
  readonly #delays: Delays;
  /** The inputs that the node may still be handling, the oldest first. */
  readonly #open: Input[] = [];
  #lastLine: string | undefined;

  constructor(time: keyof typeof DELAYS) {
    this.#delays = DELAYS[time];
  }

  /** The inputs that the node may still be handling, or else its last one. */
  get lines(): string[] {
    if (this.#open.length > 0) return this.#open.map(({ line }) => line);
    return this.#lastLine === undefined ? [] : [this.#lastLine];
  }

  add(line: string, atUs: number): void {
    this.#forgetBefore(atUs - this.#delays.silentUs);
    this.#open.push({ line, atUs });
    this.#lastLine = line;
  }

  /** Notes that the node has printed a line. After several inputs, that doesn't show how far it has got. */
  notePrint(atUs: number): void {
    if (this.#open.length === 1) this.#open.pop();
    else this.#forgetBefore(atUs - this.#delays.printingUs);
  }

  #forgetBefore(us: number): void {
    while (this.#open[0] && this.#open[0].atUs < us) this.#open.shift();
  }
}
