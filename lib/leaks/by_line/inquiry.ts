/**
 * Runs one scenario of `QUESTIONS`, round by round, until it is clear whether
 * memory leaks in it.
 */
import { isTooLarge, type LeakOptions } from "../sample.ts";
import { failureOf, type Lingering, type NoVerdict } from "../verdict.ts";
import type { Cluster } from "./cluster.ts";
import { findLingering } from "./lingering.ts";
import { leakyLibraryOf } from "./probes.ts";
import {
  firstRoundOf,
  lengthOf,
  type Round,
  roundOf,
  withoutLoss,
  withoutRequests,
} from "./rounds.ts";
import { entriesOf, judge, type Judgement } from "./rule.ts";
import { type LineSample, type Question, siteOf } from "./samples.ts";
import { deadlineOf, THRESHOLDS } from "./thresholds.ts";

/** The functions that an {@linkcode Inquiry} needs from its caller. */
export interface InquiryContext {
  /** Starts a new cluster. */
  open(): Promise<Cluster>;
  onSample(sample: LineSample): void;
  /** Whether a run with fewer nodes has found that this site leaks. Its steady growth then ends the inquiry. */
  isKnownLeak(id: string): boolean;
}

export class Inquiry {
  readonly question: Question;
  readonly samples: LineSample[] = [];
  judgement: Judgement = judge([]);
  /**
   * Whether this inquiry has reproduced a leak that was found with fewer nodes.
   */
  hasConfirmed = false;
  lingering: Lingering | undefined;
  readonly #options: LeakOptions;
  /** The share of the time limit that was spent at the start, and at each sample. */
  readonly #spent: number[] = [];

  constructor(question: Question, options: LeakOptions) {
    this.question = question;
    this.#options = options;
  }

  /**
   * Runs the scenario. Returns a reason if a problem must end the other
   * scenarios too.
   */
  async run(context: InquiryContext): Promise<NoVerdict | undefined> {
    const { question, samples } = this;
    const { load, nodeIds, spent } = this.#options;
    this.#spent.push(spent());
    const cluster = await context.open();
    if (!await cluster.use((one) => one.measure())) {
      return withoutProbe(cluster.probeFailure);
    }
    const control = question === "lost" ? await context.open() : undefined;
    if (!control) await cluster.use((one) => one.play(firstRoundOf(question)));
    const usual = roundOf(question, load.leakLoad);
    const quiet = withoutRequests(control ? withoutLoss(usual) : usual);
    for (let next; (next = this.#next(usual));) {
      const { count, isQuiet } = next;
      const round = isQuiet ? quiet : usual;
      const [measured, other] = await Promise.all([
        cluster.use((one) => one.measureAfter(count, round)),
        control?.use((one) => one.measureAfter(count, withoutLoss(round))),
      ]);
      if (!measured || control && !other) {
        const probeFailure = (measured ? control! : cluster).probeFailure;
        return probeFailure ? withoutProbe(probeFailure) : failureOf(
          "a node's probe has stopped answering, as if the node were stuck",
        );
      }
      const sample: LineSample = {
        question,
        nodes: nodeIds.length,
        rounds: (samples.at(-1)?.rounds ?? 0) + count,
        isQuiet,
        ...measured,
        ...other && { control: other.live },
      };
      if (isTooLarge(sample) || other && isTooLarge(other)) {
        return { verdict: "unknown", reason: "too-large" };
      }
      samples.push(sample);
      this.#spent.push(spent());
      context.onSample(sample);
      const { state, sites } = this.judgement = judge(samples);
      this.hasConfirmed = state === "steady" && sites.some(context.isKnownLeak);
      if (this.hasConfirmed) break;
    }
    // Look for memory that is freed very late. This is needed only in virtual
    // time: in real time, such memory is already reported as a leak.
    if (control && this.#options.pace && this.judgement.state === "clear") {
      this.lingering = await findLingering(cluster, samples, usual);
    }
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
      this.question === "lost" ? quarter : rounds,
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

function withoutProbe(probeFailure: string | undefined): NoVerdict {
  return { verdict: "unknown", reason: "no-probe", probeFailure };
}
