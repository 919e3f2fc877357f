/**
 * A short trial with late and repeated replies. It measures one cluster before
 * and after they arrive. Most nodes keep nothing, and so need none of the slow
 * questions of `REPLY_QUESTIONS`. Only those can prove a leak.
 */
import type { LeakOptions } from "../sample.ts";
import type { NoVerdict } from "../verdict.ts";
import type { Cluster, Measurement } from "./cluster.ts";
import { probeSilence } from "./question_run.ts";
import { busyPhaseOf, type Phase } from "./rounds.ts";
import { changeOf, type LineSample } from "./samples.ts";
import { faultsToBeatNoise, samplingNoise } from "./sensitivity.ts";
import { THRESHOLDS } from "./thresholds.ts";

const QUIET: Phase = { loses: false };

export class ReplyTrial {
  /** The number of late and repeated replies that the nodes got. */
  replies = 0;
  /** The ids of the sites that grew when those arrived, and that may have no limit. */
  readonly suspects: Set<string> = new Set();
  /** The ids of the sites that grew, but only up to a limit. */
  readonly bounded: Set<string> = new Set();
  readonly #options: LeakOptions;
  readonly #withLoss: readonly LineSample[];

  /**
   * Prepares a trial in which replies come late or twice.
   *
   * @param withLoss The samples of the question "lost", if that has ended. They
   * set the trial's length.
   */
  constructor(options: LeakOptions, withLoss: readonly LineSample[]) {
    this.#options = options;
    this.#withLoss = withLoss;
  }

  async run(cluster: Cluster): Promise<NoVerdict | undefined> {
    await this.#collectReplies(cluster);
    // In the quiet phase, retries succeed and new data stops spreading. A few
    // replies run their code for the first time, which may allocate memory once.
    const measureAfter = (releases: "some" | "all") =>
      cluster.measureAfter(1, [{ ...QUIET, releases }]);
    const before = await measureAfter("some");
    const after = await measureAfter("all");
    if (!before || !after) return probeSilence(cluster);
    this.replies = after.released;
    if (this.replies === 0) return undefined;
    const floor = Math.max(
      THRESHOLDS.bytesPerEvent * this.replies / 2,
      samplingNoise(before),
    );
    for (const id of Object.keys(after.live)) {
      if (growthOf(id, before, after) >= floor) this.suspects.add(id);
    }
    await this.#findLimits(cluster, after, floor);
    return undefined;
  }

  async #collectReplies(cluster: Cluster): Promise<void> {
    const { late } = THRESHOLDS;
    const [first] = this.#withLoss;
    const wanted = Math.max(late.replies, first ? faultsToBeatNoise(first) : 0);
    const busy = {
      ...busyPhaseOf(this.#options.load.leakLoad),
      maxReplies: wanted,
    };
    await cluster.play([{ ...busy, replies: "repeated" }]);
    let phasesLeft = this.#withLoss.at(-1)?.rounds ?? late.realTimePhases;
    do {
      await cluster.play([{ ...busy, replies: "late" }]);
    } while (--phasesLeft > 0 && cluster.held.size < wanted);
  }

  /**
   * Clears the suspects that are tables of recent ids. A node may send too few
   * RPCs to fill such a table in time, so it gets made-up replies. No network
   * would send those, so they never prove a leak.
   */
  async #findLimits(
    cluster: Cluster,
    start: Measurement,
    floor: number,
  ): Promise<void> {
    // A thread for each of those replies could exhaust the machine.
    if ([...this.suspects].some((id) => start.live[id]?.site.unit)) return;
    // The real replies may be too few for a sampling probe, so all its sites get the first step.
    const isSampled = samplingNoise(start) > 0;
    let growing = isSampled ? Object.keys(start.live) : [...this.suspects];
    let sent = 0;
    let previous = start;
    const { late, little } = THRESHOLDS;
    const most = late.imitationsPerEntry * this.#options.tableLimit;
    while (growing.length > 0 && sent < most) {
      // Each step at least doubles all replies so far, so that no spare capacity can hold it.
      const count = Math.max(sent + this.replies, late.firstImitations);
      await cluster.held.imitate(count);
      const now = await cluster.measureAfter(1, [QUIET]);
      if (!now) return;
      const threshold = (id: string) =>
        sent === 0 ? floor : little * growthOf(id, start, previous);
      const goesOn = (id: string) =>
        growthOf(id, previous, now) >= threshold(id);
      // A site that ignores the first step shows nothing about its limit.
      const full = sent > 0 ? growing.filter((id) => !goesOn(id)) : [];
      for (const id of full) {
        this.suspects.delete(id);
        this.bounded.add(id);
      }
      growing = growing.filter(goesOn);
      for (const id of growing) this.suspects.add(id);
      sent += count;
      previous = now;
    }
  }
}

function growthOf(id: string, from: Measurement, to: Measurement): number {
  return changeOf(id, from.live, to.live).bytes;
}
