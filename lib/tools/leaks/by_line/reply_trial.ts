/**
 * A short trial with late and repeated replies. The trial measures the memory
 * of each site (usually a source line) before and after such replies arrive.
 * Most nodes keep nothing, and can skip the slow runs of `REPLY_QUESTIONS`. The
 * trial only finds suspects; proving a leak takes those runs.
 */
import type { LeakOptions } from "../sample.ts";
import type { NoVerdict } from "../verdict.ts";
import type { Cluster, Measurement } from "./cluster.ts";
import { explainMissingReport } from "./question_run.ts";
import { busyPhaseOf, IDLE, roundsIn } from "./rounds.ts";
import { changeOf, type LineSample } from "./samples.ts";
import { faultsToBeatNoise, samplingNoise } from "./sensitivity.ts";
import { delayOf, THRESHOLDS } from "./thresholds.ts";

/** The result of a trial. */
export interface TrialFindings {
  /** The number of late and repeated replies that the nodes got. */
  replies: number;
  /** The ids of the sites that grew with the replies, and may have no limit. */
  suspects: ReadonlySet<string>;
  /** The ids of the sites that grew, but only up to a limit. */
  bounded: ReadonlySet<string>;
}

/** One trial, whose findings can be read even if it is abandoned halfway. */
export class ReplyTrial {
  #replies = 0;
  readonly #suspects: Set<string> = new Set();
  readonly #bounded: Set<string> = new Set();
  readonly #options: LeakOptions;
  readonly #withLoss: readonly LineSample[];

  /**
   * Prepares a trial in which replies come late or twice.
   *
   * @param withLoss The samples of the run with lost messages, if that run has
   * ended. They set the trial's length.
   */
  constructor(options: LeakOptions, withLoss: readonly LineSample[]) {
    this.#options = options;
    this.#withLoss = withLoss;
  }

  /** The findings so far. */
  get findings(): TrialFindings {
    return {
      replies: this.#replies,
      suspects: this.#suspects,
      bounded: this.#bounded,
    };
  }

  /** Runs the trial. Returns a reason if the cluster could not be measured. */
  async run(cluster: Cluster): Promise<NoVerdict | undefined> {
    await this.#holdBackReplies(cluster);
    // While the replies are held, RPCs time out, retries succeed, and new data
    // stops spreading.
    const phases = roundsIn(delayOf(this.#options), IDLE);
    for (let i = 0; i < phases; i++) await cluster.play(IDLE);
    // A few replies run their code for the first time, which may allocate
    // memory once.
    const measureAfter = (releases: "some" | "all") =>
      cluster.measureAfter([[{ loses: false, releases }]]);
    const before = await measureAfter("some");
    const after = await measureAfter("all");
    if (!before || !after) return explainMissingReport(cluster);
    this.#replies = after.released;
    if (this.#replies === 0) return undefined;
    // A site is a suspect if it keeps half of `bytesPerEvent` for each reply,
    // and its growth stands out from the probe's noise.
    const minGrowth = Math.max(
      THRESHOLDS.bytesPerEvent * this.#replies / 2,
      samplingNoise(before),
    );
    for (const id of Object.keys(after.live)) {
      if (growthOf(id, before, after) >= minGrowth) this.#suspects.add(id);
    }
    await this.#ruleOutBoundedSites(cluster, after, minGrowth);
    return undefined;
  }

  /**
   * Plays one phase whose replies are copied, and then phases whose replies are
   * delayed, until the cluster holds enough replies.
   */
  async #holdBackReplies(cluster: Cluster): Promise<void> {
    const { late } = THRESHOLDS;
    const [first] = this.#withLoss;
    const wanted = Math.max(late.replies, first ? faultsToBeatNoise(first) : 0);
    const busy = {
      ...busyPhaseOf(this.#options.load.leakLoad),
      maxReplies: wanted,
    };
    await cluster.play([{ ...busy, replies: "repeated" }]);
    // The trial lasts no longer than the run with loss, if that has ended.
    let phasesLeft = this.#withLoss.at(-1)?.rounds ?? late.realTimePhases;
    do {
      await cluster.play([{ ...busy, replies: "late" }]);
      phasesLeft--;
    } while (phasesLeft > 0 && cluster.held.size < wanted);
  }

  /**
   * Moves the suspects that stop growing, such as tables of recent ids, to the
   * bounded sites. A node may send too few RPCs to fill such a table in time,
   * so the node gets imitations (made-up replies) in growing batches. No network
   * would send them, so they never prove a leak.
   */
  async #ruleOutBoundedSites(
    cluster: Cluster,
    start: Measurement,
    minGrowth: number,
  ): Promise<void> {
    // A site with a unit counts threads or the like, and a thread for each
    // made-up reply could exhaust the machine.
    const hasUnit = (id: string) => Boolean(start.live[id]?.site.unit);
    if ([...this.#suspects].some(hasUnit)) return;
    // The real replies may have been too few for a sampling probe to notice, so
    // all its sites are watched during the first batch.
    const isSampled = samplingNoise(start) > 0;
    let growing = isSampled ? Object.keys(start.live) : [...this.#suspects];
    let sent = 0;
    let previous = start;
    const { late } = THRESHOLDS;
    const maxImitations = late.imitationsPerEntry * this.#options.tableLimit;
    while (growing.length > 0 && sent < maxImitations) {
      // Each batch at least doubles the replies so far, so that it can't fit
      // into a table's spare capacity.
      const count = Math.max(sent + this.#replies, late.firstImitations);
      await cluster.held.deliverImitations(count);
      const now = await cluster.measureAfter([IDLE]);
      if (!now) return;
      growing = sent === 0
        ? this.#judgeFirstBatch(growing, { start, now }, minGrowth)
        : this.#judgeLaterBatch(growing, { start, previous, now });
      sent += count;
      previous = now;
    }
  }

  /**
   * Returns the sites that have grown with the first batch, and makes them
   * suspects. The other sites have shown nothing about their limits, so they
   * don't count as bounded.
   */
  #judgeFirstBatch(
    ids: readonly string[],
    { start, now }: Record<"start" | "now", Measurement>,
    minGrowth: number,
  ): string[] {
    const growing = ids.filter((id) => growthOf(id, start, now) >= minGrowth);
    for (const id of growing) this.#suspects.add(id);
    return growing;
  }

  /**
   * Returns the suspects that have kept up a small share of their earlier
   * growth, and moves the others to the bounded sites.
   */
  #judgeLaterBatch(
    ids: readonly string[],
    { start, previous, now }: Record<"start" | "previous" | "now", Measurement>,
  ): string[] {
    const growing: string[] = [];
    for (const id of ids) {
      const minGrowth = THRESHOLDS.little * growthOf(id, start, previous);
      if (growthOf(id, previous, now) >= minGrowth) {
        growing.push(id);
      } else {
        this.#suspects.delete(id);
        this.#bounded.add(id);
      }
    }
    return growing;
  }
}

function growthOf(id: string, from: Measurement, to: Measurement): number {
  return changeOf(id, from.live, to.live).bytes;
}
