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
import { estimateEntries, isTable } from "./entries.ts";
import { findLingering } from "./lingering.ts";
import type { Held, Live } from "./probes.ts";
import type { Question } from "./questions.ts";
import {
  controlsOf,
  firstRoundOf,
  repeated,
  type Round,
  roundOf,
  roundsIn,
  waitOf,
  withoutFaults,
} from "./rounds.ts";
import { judge, type Judgement } from "./rule.ts";
import {
  gainOf,
  isInLeakyLibrary,
  lastThree,
  lastTwo,
  levelOf,
  type LineSample,
  splitAtWait,
} from "./samples.ts";
import { deadlineOf, THRESHOLDS, timeOf } from "./thresholds.ts";

/** Starts a new cluster. */
export type OpenCluster = () => Promise<Cluster>;

/** A short step adds this fraction to the rounds so far. Others double them. */
const SHORT_STEP_SHARE = 1 / 4;
/** A timer must fire this often to show steady growth. */
const SLOW_TIMER_FIRINGS = 3;
/**
 * The samples of a wait are closer together than `THRESHOLDS.steadyMs`, so they
 * show each drop of memory that has grown steadily.
 */
const SAMPLES_PER_WAIT = 7;

/** The numbers of rounds between two samples. */
interface Step {
  /** The rounds of a wait, which come first. */
  quiet: number;
  /** The rounds with the question's requests. */
  busy: number;
  /** The rounds of a wait that follows them. */
  quietAfter?: number;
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
      this.lingering = await findLingering(cluster, this.samples);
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
    // With a control, the fault itself is under test, so a wait omits it.
    const quiet = hasControl ? withoutFaults(usual) : usual;
    const usualOfEach = [usual, ...controlsOf(this.question, usual)];

    for (let step = this.#planStep(usual); step; step = this.#planStep(usual)) {
      const roundsOfEach = usualOfEach.map((round) => [
        ...waitOf(step.quiet, quiet),
        ...repeated(step.busy, round),
        ...waitOf(step.quietAfter ?? 0, quiet),
      ]);
      const measured = await measureAll(clusters, roundsOfEach);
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
    { quiet, busy, quietAfter = 0 }: Step,
    [own, ...controls]: NonEmpty<Measurement>,
  ): void {
    const { nodeIds, spent, onSample } = this.#options;
    const sample: LineSample = {
      question: this.question,
      nodes: nodeIds.length,
      rounds: this.#roundsSoFar + quiet + busy + quietAfter,
      isQuiet: busy === 0,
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
    const doubling = { quiet: 0, busy: Math.max(1, this.#roundsSoFar) };
    switch (this.judgement.state) {
      case "open":
        return doubling;
      case "steady":
        return this.#hasGrownEnough() ? this.#planWait(round) : doubling;
      case "in-wait":
        return splitAtWait(this.samples).wait.length < SAMPLES_PER_WAIT
          ? this.#planWait(round)
          : this.#planRepeat();
      case "level": // this needs only a short confirmation
        return { quiet: 0, busy: shortened(this.#roundsSoFar) };
      case "clear":
        return this.#mayMissSlowTimers() ? doubling : undefined;
      default:
        return undefined;
    }
  }

  /** Whether a healthy cluster has run too briefly to show the leak of a slow timer. */
  #mayMissSlowTimers(): boolean {
    const ms = this.samples.at(-1)?.ms ?? 0;
    return this.question === "healthy" && timeOf(this.#options) === "virtual" &&
      ms < SLOW_TIMER_FIRINGS * THRESHOLDS.slowTimerMs;
  }

  /** Chooses the next part of a wait, in which timeouts expire and a backlog drains. */
  #planWait(round: Round): Step {
    // A library with a known leak has no timeouts, so the short wait suffices.
    const ms = this.#growsInLeakyLibrary()
      ? THRESHOLDS.deadlineMs.real
      : deadlineOf(this.#options);
    // Without a control, the rounds must also detect growth over time. For that,
    // they double the run's length, because hash tables grow in jumps.
    const hasControl = this.samples[0]?.control !== undefined;
    const rounds = splitAtWait(this.samples).before.at(-1)?.rounds ?? 0;
    const forGrowth = hasControl ? shortened(rounds) : rounds;
    const total = Math.max(roundsIn(ms, round), forGrowth);
    return { quiet: Math.ceil(total / SAMPLES_PER_WAIT), busy: 0 };
  }

  /**
   * Chooses the rounds after a wait. There are no more of them than before the
   * wait, so that memory that has expired stays below its earlier peak.
   */
  #planRepeat(): Step | undefined {
    const { before, wait } = splitAtWait(this.samples);
    const busy = before.at(-1);
    const [earlierQuiet, quiet] = lastTwo(wait) ?? [];
    if (!busy || !earlierQuiet || !quiet) return undefined;
    const earlierWait = before.findLast(({ isQuiet }) => isQuiet);
    const rounds = busy.rounds - (earlierWait?.rounds ?? 0);
    const waitRounds = quiet.rounds - busy.rounds;
    const grown = this.judgement.sites.filter((id) =>
      gainOf([id], busy, quiet) > THRESHOLDS.little * levelOf(id, busy)
    );
    // A table that has grown during the wait jumps again only after as long a wait.
    const needsWait = grown.length > 0 &&
      grown.every((id) => isTable(id, busy));
    const step = { quiet: needsWait ? waitRounds : 0, busy: rounds };
    if (!wouldBeTooLarge(quiet, 2)) return step;
    // Memory that timeouts leave behind comes late, and fewer rounds may end before it.
    const comesLate = grown.some((id) =>
      gainOf([id], earlierQuiet, quiet) <= 0
    );
    const quietAfter = comesLate ? waitRounds : 0;
    return { ...step, busy: shortened(rounds), quietAfter };
  }

  /**
   * Whether steady growth has lasted long enough to rule out a table with a
   * size limit, or as long as the machine and the time limit allow. The rounds
   * after the wait double the growth once more.
   */
  #hasGrownEnough(): boolean {
    const last = this.samples.at(-1);
    if (!last) return false;
    // A library with a known leak has no size limit to rule out.
    if (this.#growsInLeakyLibrary() || wouldBeTooLarge(last, 4)) return true;
    if (last.ms < THRESHOLDS.steadyMs[timeOf(this.#options)]) return false;
    const entries = estimateEntries(this.judgement.sites, last);
    return entries >= this.#options.tableLimit || !this.#hasTimeToDouble();
  }

  #growsInLeakyLibrary(): boolean {
    const last = this.samples.at(-1);
    return last !== undefined &&
      this.judgement.sites.some((id) => isInLeakyLibrary(id, last));
  }

  /**
   * Whether doubling the rounds, and repeating them after the wait, would fit
   * into this question's share of time.
   */
  #hasTimeToDouble(): boolean {
    const [start = 0] = this.#spentShares;
    const [older, previous, now] = lastThree(this.#spentShares) ??
      [start, start, start];
    const nextCost = predictNextCost(previous - older, now - previous);
    const repeatCost = predictNextCost(now - previous, nextCost);
    const budget = THRESHOLDS.timeShare * (1 - start);
    return now + nextCost + repeatCost - start <= budget;
  }
}

/** Returns the number of rounds in a short step. */
function shortened(rounds: number): number {
  return Math.ceil(rounds * SHORT_STEP_SHARE);
}

/** Whether growth by a factor would endanger the machine. */
function wouldBeTooLarge(
  { bytes, threads, files }: LineSample,
  factor: number,
): boolean {
  return isTooLarge({
    bytes: factor * bytes,
    threads: factor * threads,
    files: factor * files,
  });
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
 * Lets each cluster play its own rounds, and measures them.
 *
 * @param roundsOfEach The rounds of each cluster, in the same order.
 */
async function measureAll(
  clusters: Readonly<NonEmpty<Cluster>>,
  roundsOfEach: readonly Round[][],
): Promise<NonEmpty<Measurement> | NoVerdict> {
  const reports = await Promise.all(
    clusters.map((cluster, index) =>
      cluster.use(() => cluster.measureAfter(inTurn(roundsOfEach, index)))
    ),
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
