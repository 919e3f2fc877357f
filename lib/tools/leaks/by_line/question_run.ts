/**
 * Runs one question of a leak check, such as "do lost messages leave memory
 * behind?". It plays rounds of requests and faults on a cluster, and samples
 * the memory of each site (usually a source line) until the samples answer the
 * question. Some questions also need controls: clusters that get the same
 * requests without the fault.
 */
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import { inTurn } from "../../runner/in_turn.ts";
import { isTooLarge, type LeakOptions } from "../sample.ts";
import { failureOf, type Lingering, type NoVerdict } from "../verdict.ts";
import type { Cluster, Measurement } from "./cluster.ts";
import { estimateEntries } from "./entries.ts";
import { findLingering } from "./lingering.ts";
import type { Held, Live } from "./probes.ts";
import type { Question } from "./questions.ts";
import {
  controlsOf,
  firstRoundOf,
  lengthOf,
  type Round,
  roundOf,
  withoutFaults,
  withoutRequests,
} from "./rounds.ts";
import { judge, type Judgement } from "./rule.ts";
import {
  isInLeakyLibrary,
  lastThree,
  lastTwo,
  type LineSample,
} from "./samples.ts";
import { deadlineOf, THRESHOLDS } from "./thresholds.ts";

/** Starts a new cluster. */
export type OpenCluster = () => Promise<Cluster>;

/** A short step adds this fraction to the rounds so far. Others double them. */
const SHORT_STEP_SHARE = 1 / 4;

/** The rounds between two samples. */
interface Step {
  count: number;
  /** Whether these rounds have no requests. */
  isQuiet: boolean;
}

/** The clusters, samples and answer of one question. */
export class QuestionRun {
  readonly question: Question;
  readonly samples: LineSample[] = [];
  /** The answer that the samples so far give. */
  judgement: Judgement = judge([]);
  /**
   * Whether this run has reproduced a leak that was found with fewer nodes.
   */
  hasConfirmed = false;
  /** Memory for lost messages that was freed, but only after a long time. */
  lingering: Lingering | undefined;
  /**
   * The ids of sites that are known to have a limit. The samples leave them
   * out.
   */
  readonly bounded: ReadonlySet<string>;
  readonly #options: LeakOptions;
  /**
   * The share of the time limit that was spent at the start, and at each
   * sample.
   */
  readonly #spentShares: number[] = [];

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
   * Opens the clusters, and samples them until the question is answered.
   * Returns a reason if a problem must end the other questions too.
   *
   * @param knownLeaks The ids of the sites that leak with fewer nodes. Their
   * steady growth ends the run.
   */
  async run(
    open: OpenCluster,
    knownLeaks: readonly string[] = [],
  ): Promise<NoVerdict | undefined> {
    const { question } = this;
    const { load, pace, spent } = this.#options;
    this.#spentShares.push(spent());
    const cluster = await open();
    const firstReport = await cluster.use(() => cluster.measure());
    if (firstReport === undefined) return withoutProbe(cluster.probeFailure);

    const usual = roundOf(question, load.leakLoad);
    const controls: Cluster[] = [];
    for (const _ of controlsOf(question, usual)) controls.push(await open());
    // The usual round of a question without controls has only reads, so the
    // nodes need some data first.
    if (controls.length === 0) {
      await cluster.use(() => cluster.play(firstRoundOf(question)));
    }
    const problem = await this.#collectSamples(
      [cluster, ...controls],
      usual,
      knownLeaks,
    );
    if (problem) return problem;
    // In real time, memory that is freed very late is already reported as a
    // leak.
    const isVirtualTime = Boolean(pace);
    const isClear = this.judgement.state === "clear";
    if (question === "lost" && isVirtualTime && isClear) {
      this.lingering = await findLingering(cluster, this.samples, usual);
    }
    return undefined;
  }

  /**
   * Plays and measures rounds until the question is answered. Returns a reason
   * if it can't go on.
   *
   * @param clusters The cluster under test, followed by its controls.
   */
  async #collectSamples(
    clusters: [Cluster, ...Cluster[]],
    usual: Round,
    knownLeaks: readonly string[],
  ): Promise<NoVerdict | undefined> {
    const hasControl = clusters.length > 1;
    // With a control, the fault itself is under test, so the quiet rounds omit
    // it too.
    const quiet = withoutRequests(hasControl ? withoutFaults(usual) : usual);

    for (let step = this.#planStep(usual); step; step = this.#planStep(usual)) {
      const round = step.isQuiet ? quiet : usual;
      const roundOfEach = [round, ...controlsOf(this.question, round)];
      const measured = await measureAll(clusters, roundOfEach, step.count);
      if ("verdict" in measured) return measured;
      this.#addSample(step, measured);
      const { state, sites } = this.judgement;
      this.hasConfirmed = state === "steady" &&
        sites.some((id) => knownLeaks.includes(id));
      if (this.hasConfirmed) break;
    }
    return undefined;
  }

  #addSample(
    { count, isQuiet }: Step,
    [own, ...controls]: NonEmpty<Measurement>,
  ): void {
    const { nodeIds, spent, onSample } = this.#options;
    const sample: LineSample = {
      question: this.question,
      nodes: nodeIds.length,
      rounds: this.#roundsSoFar + count,
      isQuiet,
      ...own,
      live: this.#mergeByLargest([own]),
    };
    if (controls.length > 0) sample.control = this.#mergeByLargest(controls);
    this.samples.push(sample);
    this.#spentShares.push(spent());
    onSample(sample);
    this.judgement = judge(this.samples);
  }

  get #roundsSoFar(): number {
    return this.samples.at(-1)?.rounds ?? 0;
  }

  /**
   * Returns the largest size of each site across the measurements, without the
   * `bounded` sites.
   */
  #mergeByLargest(measurements: readonly Measurement[]): Live {
    const largest: Record<string, Held> = {};
    for (const { live } of measurements) {
      for (const [id, held] of Object.entries(live)) {
        const isLarger = held.bytes > (largest[id]?.bytes ?? 0);
        if (isLarger && !this.bounded.has(id)) largest[id] = held;
      }
    }
    return largest;
  }

  /**
   * Chooses the rounds before the next sample. Returns `undefined` if the
   * question has its answer.
   */
  #planStep(round: Round): Step | undefined {
    const doubling = { count: Math.max(1, this.#roundsSoFar), isQuiet: false };
    switch (this.judgement.state) {
      case "open":
        return doubling;
      case "steady":
        return this.#hasGrownEnough() ? this.#planQuietStep(round) : doubling;
      case "level": // this needs only a short confirmation
        return { count: this.#shortStepCount, isQuiet: false };
      default:
        return undefined;
    }
  }

  get #shortStepCount(): number {
    return Math.ceil(this.#roundsSoFar * SHORT_STEP_SHARE);
  }

  /** Chooses the rounds without requests, which tell a backlog from a leak. */
  #planQuietStep(round: Round): Step {
    // The quiet rounds must cover a whole deadline, because a timeout that
    // counts ticks doesn't advance while the nodes are suspended.
    const forTimeouts = Math.ceil(deadlineOf(this.#options) / lengthOf(round));
    // Without a control, they must also detect growth over time. For that, they
    // double the run's length, because hash tables grow in jumps.
    const hasControl = this.samples[0]?.control !== undefined;
    const forGrowth = hasControl ? this.#shortStepCount : this.#roundsSoFar;
    return { count: Math.max(forTimeouts, forGrowth), isQuiet: true };
  }

  /**
   * Whether steady growth has lasted long enough to rule out a table with a
   * size limit, or as long as the machine and the time limit allow.
   */
  #hasGrownEnough(): boolean {
    const { sites } = this.judgement;
    const latest = lastTwo(this.samples);
    if (!latest) return false;
    const [before, last] = latest;
    // A library with a known leak has no size limit to rule out.
    if (sites.some((id) => isInLeakyLibrary(id, last))) return true;
    if (isTooLargeToDouble(last)) return true;
    if (last.ms < timeToRevealExpiry(deadlineOf(this.#options))) return false;
    // The sites have kept growing after `before`, so they have passed its size.
    const exceedsTableLimit =
      estimateEntries(sites, before) >= this.#options.tableLimit;
    return exceedsTableLimit || !this.#hasTimeToDouble();
  }

  /**
   * Whether doubling the rounds would fit into this question's share of time.
   */
  #hasTimeToDouble(): boolean {
    const [start = 0] = this.#spentShares;
    const [older, previous, now] = lastThree(this.#spentShares) ??
      [start, start, start];
    const nextCost = predictNextCost(previous - older, now - previous);
    const budget = THRESHOLDS.timeShare * (1 - start);
    return now + nextCost - start <= budget;
  }
}

function isTooLargeToDouble({ bytes, threads, files }: LineSample): boolean {
  return isTooLarge({
    bytes: 2 * bytes,
    threads: 2 * threads,
    files: 2 * files,
  });
}

/**
 * Returns the length of a run, in ms, that tells a leak from entries that expire
 * at the deadline. Those also grow steadily at first. In a run of this length,
 * they grow in the second half at only `speed.least` times their earlier speed.
 */
function timeToRevealExpiry(deadlineMs: number): number {
  return 2 * deadlineMs / (1 + THRESHOLDS.speed.least);
}

/**
 * Predicts the cost of the next doubling from the last two. It can rise by more
 * than a factor of 2, for example if the nodes send all their data in each
 * message.
 */
function predictNextCost(earlierCost: number, lastCost: number): number {
  if (lastCost === 0) return 0;
  return lastCost * Math.max(2, lastCost / earlierCost);
}

/**
 * Lets each cluster play its own round `count` times, and measures them.
 *
 * @param roundOfEach One round for each cluster, in the same order.
 */
async function measureAll(
  clusters: Readonly<NonEmpty<Cluster>>,
  roundOfEach: readonly Round[],
  count: number,
): Promise<NonEmpty<Measurement> | NoVerdict> {
  const reports = await Promise.all(
    clusters.map((cluster, index) => {
      const round = inTurn(roundOfEach, index);
      return cluster.use(() => cluster.measureAfter(count, round));
    }),
  );
  const silent = clusters.find((_, index) => reports[index] === undefined);
  const measured = reports.filter((report) => report !== undefined);
  if (silent || !isNonEmpty(measured)) {
    return explainMissingReport(silent ?? clusters[0]);
  }
  if (measured.some(isTooLarge)) {
    return { verdict: "unknown", reason: "too-large" };
  }
  return measured;
}

/** Returns the reason why a running cluster could not be measured. */
export function explainMissingReport({ probeFailure }: Cluster): NoVerdict {
  if (probeFailure) return withoutProbe(probeFailure);
  return failureOf(
    "a node's probe has stopped answering, as if the node were stuck",
  );
}

function withoutProbe(probeFailure: string | undefined): NoVerdict {
  return { verdict: "unknown", reason: "no-probe", probeFailure };
}
