/**
 * Tells leaked handles (threads or open files) from handles that merely wait
 * for a timeout.
 */
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import type { Sample } from "../sample.ts";
import type { Growth } from "./growth.ts";

/**
 * A node could run out of threads or files before its timeouts release them. So
 * once it has gained this many, Gyre suspends it until the timeouts have
 * expired.
 */
const MORE_HANDLES = 600;

/** Watches one kind of handle, and decides when to pause the node. */
export class HandleWatch {
  readonly resource: "threads" | "files";
  /**
   * A baseline sample, followed by the sample after each pause in a row that
   * the handles have outlasted.
   */
  #risingSamples: NonEmpty<Sample>;
  /** The number of handles at which the next pause is due. */
  #pauseAt: number;

  constructor(resource: "threads" | "files", first: Sample) {
    this.resource = resource;
    this.#risingSamples = [first];
    this.#pauseAt = first[resource] + MORE_HANDLES;
  }

  needsPause(sample: Sample): boolean {
    return sample[this.resource] >= this.#pauseAt;
  }

  /**
   * Records the samples before and after a pause. Returns the growth once the
   * handles have outlasted three pauses in a row.
   */
  addPause(before: Sample, after: Sample): Growth | undefined {
    const { resource } = this;
    const haveRemained =
      after[resource] >= lastItem(this.#risingSamples)[resource] + MORE_HANDLES;
    if (!haveRemained) {
      // The timeouts released handles. Start over, and allow twice the last
      // peak.
      this.#risingSamples = [after];
      this.#pauseAt = 2 * before[resource];
      return undefined;
    }
    const [first, second] = this.#risingSamples.slice(1); // without the baseline
    if (first && second) return [first, second, after];
    this.#risingSamples.push(after);
    this.#pauseAt = after[resource] + MORE_HANDLES;
    return undefined;
  }
}
