/** Storage that outlives a process. */

/**
 * Lines of text that outlive the process that writes them. `FileJournal` of
 * `@gyre/node/journal` keeps them in a file.
 */
export interface Journal {
  /** Returns all lines, oldest first. */
  read(): readonly string[];
  /**
   * Adds a line, and returns once it is stored durably. Call
   * {@linkcode Journal.replace} first in each process, and again after an error:
   * the last line may be incomplete.
   *
   * @param line The line, without a line break.
   */
  append(line: string): void;
  /**
   * Replaces all lines with one, atomically, and returns once it is stored
   * durably.
   *
   * @param line The line, without a line break.
   */
  replace(line: string): void;
  /**
   * Backs up the lines. Called before an outdated journal is overwritten without
   * being read.
   */
  setAside?(): void;
}

/** A journal in memory, for simulated processes. */
export class MemoryJournal implements Journal {
  #lines: string[] = [];

  read(): readonly string[] {
    return [...this.#lines];
  }

  append(line: string): void {
    this.#lines.push(line);
  }

  replace(line: string): void {
    this.#lines = [line];
  }

  /** Deletes all lines, to simulate the loss of a disk. */
  wipe(): void {
    this.#lines = [];
  }
}
