/** Stops reading samples that have many broken lines. A file may have millions of them. */
import { UsageError } from "../../../util/command_line.ts";
import { describeDoubt, type Doubt } from "./doubts.ts";
import type { Line } from "./lines.ts";

/** Samples with up to this many broken lines in all still run, because an exercise may mean them. */
export const MAX_BROKEN_LINES = 20;

/** Counts the broken lines in the samples of one page or folder. */
export class BrokenLines {
  readonly #lines = new Set<Line>();
  #first: Doubt | undefined;

  /**
   * Counts the line of a doubt, unless it has been counted.
   *
   * @throws {UsageError} There are too many broken lines.
   */
  add(doubt: Doubt): void {
    this.#first ??= doubt;
    this.#lines.add(doubt.line);
    if (this.#lines.size <= MAX_BROKEN_LINES) return;
    const first = describeDoubt(this.#first);
    throw new UsageError(
      `${first}. Gyre stopped reading after ${MAX_BROKEN_LINES} more broken lines. Copy the samples again`,
    );
  }
}
