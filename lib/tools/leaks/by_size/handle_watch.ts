/** Tells leaked threads or files from those that wait for a timeout. */
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import type { Sample } from "../sample.ts";
import type { Growth } from "./growth.ts";

/**
 * A node could run out of threads or files before its timeouts release them. So
 * once it has gained this many, Gyre suspends it until the timeouts have
 * expired.
 */
const MORE_HANDLES = 600;

export class HandleWatch {
  readonly resource: "threads" | "files";
  /** The samples after recent pauses, each higher than the one before. */
  #stairs: NonEmpty<Sample>;
  #pauseAt: number;

  constructor(resource: "threads" | "files", first: Sample) {
    this.resource = resource;
    this.#stairs = [first];
    this.#pauseAt = first[resource] + MORE_HANDLES;
  }

  needsPause(sample: Sample): boolean {
    return sample[this.resource] >= this.#pauseAt;
  }

  /** Takes the samples around a pause. Returns the growth once the handles have outlasted three pauses in a row. */
  addPause(before: Sample, after: Sample): Growth | undefined {
    const { resource } = this;
    const haveRemained =
      after[resource] >= lastItem(this.#stairs)[resource] + MORE_HANDLES;
    if (!haveRemained) {
      this.#stairs = [after];
      this.#pauseAt = 2 * before[resource];
      return undefined;
    }
    const [, first, second] = this.#stairs;
    if (first && second) return [first, second, after];
    this.#stairs.push(after);
    this.#pauseAt = after[resource] + MORE_HANDLES;
    return undefined;
  }
}
