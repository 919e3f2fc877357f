/** Asks the three questions of a program with a probe, each with clusters of its own. */
import { openMachine } from "../../process/open_machine.ts";
import { SetUpFailure } from "../../runner/set_up.ts";
import { type Deferred, deferred } from "../../util/deferred.ts";
import { isTooLarge, type LeakOptions } from "../sample.ts";
import { failureOf, type LeakResult, type NoVerdict } from "../verdict.ts";
import { Cluster, type Round } from "./cluster.ts";
import { type Answer, resultOf } from "./conclusion.ts";
import { leakyLibraryOf } from "./probes.ts";
import {
  judge,
  type LineSample,
  type Question,
  QUESTIONS,
  QUICK_SAMPLES,
} from "./rule.ts";

const READS = 48;
const ROUNDS: Readonly<Record<Question, Omit<Round, "pauseMs">>> = {
  lost: { loses: [true, false], writes: true, reads: 1 },
  healthy: { loses: [false, false], writes: false, reads: READS },
  outage: { loses: [true, true], writes: false, reads: READS },
};
const HEALED = [false, false] as const;
/** The longest deadline that is no leak. */
const DEADLINE_MS = { virtual: 120_000, real: 60_000 };
/** A table with a limit gets this many events in each node to reach it, unless a limit of the run comes first. */
const ENOUGH = { events: 1500, messages: 30_000, handles: 1000, rounds: 128 };
/** In real time, only this many rounds outlast such a deadline. */
const REAL_ROUNDS = 16;

export class LineRun {
  readonly #options: LeakOptions;
  readonly #onSample: (sample: LineSample) => void;
  readonly #abandoned: Promise<NoVerdict>;
  /** Resolves when the run can't go on, or when a leak makes the other questions needless. */
  readonly #ended: Deferred<NoVerdict | undefined> = deferred();
  readonly #answers: Answer[] = [];
  #log: readonly string[] = [];

  constructor(
    options: LeakOptions,
    onSample: (sample: LineSample) => void,
    abandoned: Promise<NoVerdict>,
  ) {
    this.#options = options;
    this.#onSample = onSample;
    this.#abandoned = abandoned;
  }

  /**
   * Runs the nodes. No process outlives it.
   *
   * @throws {MachineError}
   */
  async run(): Promise<LeakResult> {
    const { pace, nodeIds, load: { peer } } = this.#options;
    const questions = nodeIds.length > 1 || peer
      ? QUESTIONS
      : ["healthy"] as const;
    const { promise, resolve } = this.#ended;
    let isEnded = false;
    this.#abandoned.then(resolve);
    promise.then(() => isEnded = true);
    // Real time is mostly idle, so its questions run side by side.
    const asked: Promise<void>[] = [];
    for (const question of questions) {
      if (isEnded) break;
      asked.push(this.#ask(question));
      // The first leak in this order is the one that explains most.
      const turn = Promise.all(asked).then(() => {
        if (
          this.#answers.find((one) => one.question === question)!.judgement
            .state === "leak"
        ) resolve(undefined);
      });
      asked.push(turn);
      if (pace) await turn;
    }
    await Promise.all(asked);
    resolve(undefined);
    return resultOf(this.#answers, await promise, this.#log, {
      nodes: nodeIds.length,
      deadlineMs: DEADLINE_MS[pace ? "virtual" : "real"],
      isRealTime: !pace,
    });
  }

  async #ask(question: Question): Promise<void> {
    const answer: Answer = {
      question,
      samples: [],
      judgement: judge([], false),
    };
    const clusters: Cluster[] = [];
    let opening: Promise<Cluster> | undefined;
    const open = async () => {
      const cluster =
        await (opening = openMachine(this.#options).then((machine) => {
          clusters.push(
            new Cluster(this.#options, machine, this.#ended.resolve),
          );
          return clusters.at(-1)!;
        }));
      await cluster.use((one) => one.start());
      return cluster;
    };
    this.#answers.push(answer);
    try {
      await Promise.race([this.#ended.promise, this.#play(answer, open)]);
    } catch (error) {
      if (!(error instanceof SetUpFailure)) throw error;
      this.#ended.resolve(failureOf(error.message));
    } finally {
      await opening?.catch(() => {}); // the race has reported that
      this.#log = clusters[0]?.log ?? [];
      for (const cluster of clusters.reverse()) await cluster.close();
    }
  }

  async #play(answer: Answer, open: () => Promise<Cluster>): Promise<void> {
    const { question, samples } = answer;
    const usual = { ...ROUNDS[question], pauseMs: 0 };
    const cluster = await open();
    if (!await cluster.use((one) => one.measure())) {
      return this.#ended.resolve({ verdict: "unknown", reason: "no-probe" });
    }
    const control = question === "lost" ? await open() : undefined;
    if (!control) {
      await cluster.use((one) =>
        one.play({ ...usual, writes: true, reads: 0 })
      );
    }
    for (
      let rounds = 0;
      ["open", "convicted"].includes(answer.judgement.state);
    ) {
      const isQuiet = answer.judgement.state === "convicted";
      const count = isQuiet && control ? rounds / 4 : Math.max(1, rounds);
      const pauses = this.#options.pace && samples.length >= QUICK_SAMPLES;
      const round: Round = {
        ...usual,
        ...pauses && { pauseMs: DEADLINE_MS.virtual },
        ...isQuiet &&
          { writes: false, reads: 0, ...control && { loses: HEALED } },
      };
      const measure = (round: Round) => async (one: Cluster) => {
        // Otherwise a table would reach a new peak before its entries expire.
        if (samples.length === QUICK_SAMPLES) await one.pause(round.pauseMs);
        for (let i = 0; i < count; i++) await one.play(round);
        return await one.measure();
      };
      const [measured, other] = await Promise.all([
        cluster.use(measure(round)),
        control?.use(measure({ ...round, loses: HEALED })),
      ]);
      if (!measured || control && !other) {
        const failure =
          "a node's probe has stopped answering, as if the node were stuck";
        return this.#ended.resolve(failureOf(failure));
      }
      rounds += count;
      const sample = {
        question,
        rounds,
        isQuiet,
        ...measured,
        ...other && { control: other.live },
      };
      samples.push(sample);
      // The table of a leaky library is known to have no limit and no deadlines.
      const isKnown = judge(samples, true).sites.some((site) =>
        leakyLibraryOf(JSON.parse(site))
      );
      answer.judgement = judge(samples, isKnown || this.#isLongEnough(sample));
      this.#onSample(sample);
      if (isTooLarge(sample)) {
        return this.#ended.resolve({ verdict: "unknown", reason: "too-large" });
      }
    }
  }

  #isLongEnough(sample: LineSample): boolean {
    const { question, rounds, unanswered, delivered, requests } = sample;
    const events = question === "lost" ? unanswered : requests;
    if (!this.#options.pace) return rounds >= REAL_ROUNDS;
    return rounds >= ENOUGH.rounds ||
      events / this.#options.nodeIds.length >= ENOUGH.events ||
      unanswered + delivered + requests + sample.serviceCalls >=
        ENOUGH.messages ||
      Math.max(sample.threads, sample.files) >= ENOUGH.handles;
  }
}
