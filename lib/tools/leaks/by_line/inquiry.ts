/**
 * Runs one scenario, round by round, until it is clear whether memory leaks
 * in it.
 */
import { isTooLarge, type LeakOptions } from "../sample.ts";
import { failureOf, type Lingering, type NoVerdict } from "../verdict.ts";
import type { Cluster, Measurement } from "./cluster.ts";
import { findLingering } from "./lingering.ts";
import { type Held, leakyLibraryOf, type Live } from "./probes.ts";
import {
  controlsOf,
  firstRoundOf,
  lengthOf,
  type Round,
  roundOf,
  withoutFaults,
  withoutRequests,
} from "./rounds.ts";
import { entriesOf, judge, type Judgement } from "./rule.ts";
import { type LineSample, type Question, siteOf } from "./samples.ts";
import { deadlineOf, THRESHOLDS } from "./thresholds.ts";

/** Starts a new cluster. */
export type OpenCluster = () => Promise<Cluster>;

export class Inquiry {
  readonly question: Question;
  readonly samples: LineSample[] = [];
  judgement: Judgement = judge([]);
  /**
   * Whether this inquiry has reproduced a leak that was found with fewer nodes.
   */
  hasConfirmed = false;
  lingering: Lingering | undefined;
  /** The ids of sites that are known to have a limit. The samples leave them out. */
  readonly bounded: ReadonlySet<string>;
  readonly #options: LeakOptions;
  /** The share of the time limit that was spent at the start, and at each sample. */
  readonly #spent: number[] = [];

  constructor(
    question: Question,
    options: LeakOptions,
    bounded: ReadonlySet<string> = new Set(),
  ) {
    this.bounded = bounded;
    this.question = question;
    this.#options = options;
  }

  /**
   * Runs the scenario. Returns a reason if a problem must end the other
   * scenarios too.
   *
   * @param knownLeaks The ids of the sites that leak with fewer nodes. Their
   * steady growth ends the inquiry.
   */
  async run(
    open: OpenCluster,
    knownLeaks: readonly string[] = [],
  ): Promise<NoVerdict | undefined> {
    const { question, samples } = this;
    const { load, nodeIds, spent, onSample } = this.#options;
    this.#spent.push(spent());
    const cluster = await open();
    if (!await cluster.use((one) => one.measure())) {
      return withoutProbe(cluster.probeFailure);
    }
    const usual = roundOf(question, load.leakLoad);
    const { length: controls } = controlsOf(question, usual);
    const clusters = [cluster];
    for (let i = 0; i < controls; i++) clusters.push(await open());
    if (controls === 0) {
      await cluster.use((one) => one.play(firstRoundOf(question)));
    }
    const quiet = withoutRequests(controls > 0 ? withoutFaults(usual) : usual);
    for (let next; (next = this.#next(usual));) {
      const { count, isQuiet } = next;
      const round = isQuiet ? quiet : usual;
      const rounds = [round, ...controlsOf(question, round)];
      const measured = await measureAll(clusters, rounds, count);
      if ("verdict" in measured) return measured;
      const [own, ...others] = measured;
      const sample: LineSample = {
        question,
        nodes: nodeIds.length,
        rounds: (samples.at(-1)?.rounds ?? 0) + count,
        isQuiet,
        ...own,
        live: this.#largestOf([own]),
        ...controls > 0 && { control: this.#largestOf(others) },
      };
      samples.push(sample);
      this.#spent.push(spent());
      onSample(sample);
      const { state, sites } = this.judgement = judge(samples);
      this.hasConfirmed = state === "steady" &&
        sites.some((id) => knownLeaks.includes(id));
      if (this.hasConfirmed) break;
    }
    // Look for memory that is freed very late. This is needed only in virtual
    // time: in real time, such memory is already reported as a leak.
    if (
      question === "lost" && this.#options.pace &&
      this.judgement.state === "clear"
    ) {
      this.lingering = await findLingering(cluster, samples, usual);
    }
  }

  /** Returns the largest size that each site has in some measurements. */
  #largestOf(measurements: readonly Measurement[]): Live {
    const largest: Record<string, Held> = {};
    for (const { live } of measurements) {
      for (const [id, held] of Object.entries(live)) {
        const isLarger = held.bytes > (largest[id]?.bytes ?? 0);
        if (isLarger && !this.bounded.has(id)) largest[id] = held;
      }
    }
    return largest;
  }

  /** Chooses the rounds before the next sample. Returns `undefined` if the question has its answer. */
  #next(round: Round): { count: number; isQuiet: boolean } | undefined {
    const { state } = this.judgement;
    const rounds = this.samples.at(-1)?.rounds ?? 0;
    const quarter = Math.ceil(rounds / 4);
    if (state === "level") return { count: quarter, isQuiet: false };
    if (state === "open" || state === "steady" && !this.#hasGrownEnough()) {
      return { count: Math.max(1, rounds), isQuiet: false };
    }
    if (state !== "steady") return undefined;
    // The quiet rounds must cover a whole deadline, because a timeout that
    // counts ticks doesn't advance while the nodes are suspended. To detect
    // growth over time, they must also double the run's length, because hash
    // tables grow in jumps.
    const count = Math.max(
      Math.ceil(deadlineOf(this.#options) / lengthOf(round)),
      this.samples[0]?.control ? quarter : rounds,
    );
    return { count, isQuiet: true };
  }

  /**
   * Whether steady growth has lasted long enough to rule out a table with a
   * size limit, or as long as the machine and the time limit allow.
   */
  #hasGrownEnough(): boolean {
    const { sites } = this.judgement;
    const [before, last] = this.samples.slice(-2) as [LineSample, LineSample];
    const hasNoLimit = sites.some((id) => leakyLibraryOf(siteOf(id, last)!));
    const { bytes, threads, files } = last;
    const doubled = {
      bytes: 2 * bytes,
      threads: 2 * threads,
      files: 2 * files,
    };
    if (hasNoLimit || isTooLarge(doubled)) return true;
    // Entries that expire also grow steadily at first. Run until their expiry
    // would have slowed the growth noticeably.
    const flatMs = 2 * deadlineOf(this.#options) / (1 + THRESHOLDS.speed.least);
    if (last.ms < flatMs) return false;
    return entriesOf(sites, before) >= this.#options.tableLimit ||
      !this.#hasTimeToDouble();
  }

  #hasTimeToDouble(): boolean {
    const start = this.#spent[0]!;
    const [a, b, c] = this.#spent.slice(-3) as [number, number, number];
    // Estimate the cost of the next doubling. It can be more than twice that of
    // the last one, for example if the nodes send all their data in each
    // message.
    const next = (c - b) * Math.max(2, (c - b) / (b - a) || 0);
    return c + next - start <= THRESHOLDS.timeShare * (1 - start);
  }
}

/** Lets each cluster play its own round `count` times, and measures them. */
async function measureAll(
  clusters: readonly Cluster[],
  rounds: readonly Round[],
  count: number,
): Promise<[Measurement, ...Measurement[]] | NoVerdict> {
  const reports = await Promise.all(
    clusters.map((cluster, i) =>
      cluster.use((one) => one.measureAfter(count, rounds[i]!))
    ),
  );
  const silent = clusters[reports.indexOf(undefined)];
  if (silent) return probeSilence(silent);
  const measured = reports as [Measurement, ...Measurement[]];
  return measured.some(isTooLarge)
    ? { verdict: "unknown", reason: "too-large" }
    : measured;
}

/** Returns the reason why a running cluster could not be measured. */
export function probeSilence({ probeFailure }: Cluster): NoVerdict {
  return probeFailure ? withoutProbe(probeFailure) : failureOf(
    "a node's probe has stopped answering, as if the node were stuck",
  );
}

function withoutProbe(probeFailure: string | undefined): NoVerdict {
  return { verdict: "unknown", reason: "no-probe", probeFailure };
}
