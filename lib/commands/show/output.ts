/** The standard output of `gyre show`, which may be far larger than a pipe's buffer. */
import process from "node:process";
import { sanitizeForTerminal } from "../../tools/util/sanitize_for_terminal.ts";

/** Writes lines to stdout in batches, no faster than its reader takes them. */
export class BatchedOutput {
  /** The number of lines so far. */
  lines = 0;
  /** The first error of stdout. Nothing is written after it. */
  error: Error | undefined;
  #batch = "";

  constructor() {
    process.stdout.on("error", (error) => this.error ??= error);
  }

  add(line: string): void {
    this.lines++;
    this.#batch += `${line}\n`;
  }

  /** Writes the collected lines, and waits until stdout has taken them. Returns whether stdout is still open. */
  async flush(): Promise<boolean> {
    const text = sanitizeForTerminal(this.#batch);
    this.#batch = "";
    if (text !== "" && !this.error) {
      const error = await new Promise<Error | null | undefined>((resolve) =>
        process.stdout.write(text, resolve)
      );
      this.error ??= error ?? undefined;
    }
    return !this.error;
  }
}
