/**
 * Tells leaked handles (threads or open files) from handles that merely wait
 * for a timeout.
 */
import type { Sample } from "../sample.ts";
import type { Growth } from "./growth.ts";

/**
 * A node could run out of threads or files before its timeouts release them. So
 * once it has gained this many, Gyre pauses it until the timeouts have expired.
 */
const HANDLE_GAIN_BEFORE_PAUSE = 600;

/** Watches one kind of handle, and decides when to pause the node. */
export class HandleWatch {
  readonly resource: "threads" | "files";
  /** The first sample, or the one after the last pause that released handles. */
  #baseline: Sample;
  /** The sample after each pause since the baseline. */
  #samplesAfterPauses: Sample[] = [];
  /** The number of handles at which the next pause is due. */
  #pauseAt: number;

  constructor(resource: "threads" | "files", first: Sample) {
    this.resource = resource;
    this.#baseline = first;
    this.#pauseAt = first[resource] + HANDLE_GAIN_BEFORE_PAUSE;
  }

  needsPause(sample: Sample): boolean {
    return sample[this.resource] >= this.#pauseAt;
  }

  /** Records that timeouts have released handles, and allows twice the last peak. */
  startOver(peak: Sample, after: Sample): void {
    this.#baseline = after;
    this.#samplesAfterPauses = [];
    this.#pauseAt = 2 * peak[this.resource];
  }

  /**
   * Records the samples before and after a pause. Returns the growth once the
   * handles have outlasted three pauses in a row.
   */
  addPause(before: Sample, after: Sample): Growth | undefined {
    const { resource } = this;
    const previous = this.#samplesAfterPauses.at(-1) ?? this.#baseline;
    const retainedGain = after[resource] - previous[resource];
    if (retainedGain < HANDLE_GAIN_BEFORE_PAUSE) {
      this.startOver(before, after);
      return undefined;
    }
    const [first, second] = this.#samplesAfterPauses;
    if (first && second) return [first, second, after];
    this.#samplesAfterPauses.push(after);
    this.#pauseAt = after[resource] + HANDLE_GAIN_BEFORE_PAUSE;
    return undefined;
  }
}
