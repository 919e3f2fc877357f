/** Tells the user what has failed while a search is still working on its verdict. */

/** A verdict that comes within this time needs no announcement, in ms. */
const DELAY_MS = 500;

/** Prints the latest announced failure after a short delay. */
export class EarlyFailure {
  readonly #print: (line: string) => void;
  #lines: readonly string[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(print: (line: string) => void) {
    this.#print = print;
  }

  /** Replaces the lines that are waiting, without delaying them further. */
  announce(lines: readonly string[]): void {
    this.#lines = lines;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      for (const line of this.#lines) this.#print(line);
    }, DELAY_MS);
  }

  /** Drops the lines that are waiting, because the verdict is ready. */
  cancel(): void {
    clearTimeout(this.#timer);
  }
}
