/**
 * Looks for a leak in a program whose memory can't be measured line by line.
 * Watches the total size of one node until it is clear whether the node leaks,
 * and then finds out what the leak grows with.
 */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import type { LeakyLibrary } from "../../languages/runtime.ts";
import type { Usage } from "../../process/machine.ts";
import { SetUpFailure } from "../../runner/set_up.ts";
import { HOUR_MS } from "../amounts.ts";
import { LEAKY_LIBRARIES } from "../by_line/probes.ts";
import { isTooLarge, type LeakOptions, type Sample } from "../sample.ts";
import {
  failureOf,
  type Leak,
  type LeakResult,
  type NoLeak,
  type NoVerdict,
} from "../verdict.ts";
import { Experiment } from "./experiment.ts";
import { findLastingGrowth, type Growth } from "./growth.ts";
import { HandleWatch } from "./handle_watch.ts";
import { type Comparison, findDriver, judgePlateau } from "./rules.ts";

/** The length of a pause, which lets all timeouts of a node expire. */
const PAUSE_MS = 300_000;
/** The time that a node gets after a pause to act on its expired timeouts. */
const AFTER_PAUSE_MS = 100;
/** The time between two looks at a node that runs without requests. */
const REST_MS = 1000;
/**
 * The run without requests resembles the first run if it exceeds this fraction
 * of that run's usage and growth.
 */
const SIMILARITY_THRESHOLD = 0.75;

/** The quantity that a leak grows with, or `undefined` if it is unknown. */
type Driver = Leak["per"];

/** The requests that a node gets in an experiment. */
interface Traffic {
  /** Whether further requests follow the first ones. */
  repeatsRequests: boolean;
}

/** A resource that keeps growing. */
interface Growing {
  resource: keyof Usage;
  growth: Growth;
}

/** The outcome of one start of the node, with its samples, errors and log. */
interface Trial<T> extends Pick<LeakResult, "samples" | "errors" | "log"> {
  outcome: T | NoVerdict;
}

/** A leak check that judges one node by the total size of its memory. */
export class SizeRun {
  readonly #options: LeakOptions;
  readonly #abandoned: PromiseWithResolvers<NoVerdict>;

  /**
   * @param abandoned Resolving it ends the run early. A leak that was already
   * found is still reported.
   */
  constructor(
    options: LeakOptions,
    abandoned: PromiseWithResolvers<NoVerdict>,
  ) {
    this.#options = options;
    this.#abandoned = abandoned;
  }

  /**
   * Runs the node, and stops it before returning.
   *
   * @throws {MachineError} The node's machine can't be used.
   */
  async run(): Promise<LeakResult> {
    const { outcome, ...record } = await this.#withExperiment(
      { repeatsRequests: true },
      async (experiment) => {
        const result = await this.#watch(experiment);
        if ("verdict" in result) return result;
        // The executables can be read only while the node runs.
        return { ...result, executables: experiment.executables() };
      },
    );
    if ("verdict" in outcome) return { verdict: outcome, ...record };
    const { executables } = outcome;
    const driver = await this.#repeatWithoutRequests(outcome);
    // The known libraries leak a callback for each unanswered message.
    const library = driver === "message"
      ? findLeakyLibrary([readFileSync(this.#options.bin), ...executables])
      : undefined;
    const verdict = createLeak(outcome, driver, library);
    return { verdict, ...record, library };
  }

  /**
   * Starts an experiment, and passes it to `use`. Stops its node when `use`
   * finishes or the run is abandoned.
   */
  async #withExperiment<T>(
    traffic: Traffic,
    use: (experiment: Experiment) => Promise<T>,
  ): Promise<Trial<T>> {
    const machine = await this.#options.openMachine(this.#options);
    const experiment = new Experiment(
      this.#options,
      machine,
      (failure) => this.#abandonWithFailure(failure),
    );
    try {
      const outcome: T | NoVerdict = await Promise.race([
        this.#abandoned.promise,
        this.#startAndUse(experiment, traffic, use),
      ]);
      const { samples, errors, log } = experiment;
      return { outcome, samples, errors, log };
    } finally {
      await experiment.close();
    }
  }

  /** Starts the node, and calls `use`. A failed set-up abandons the run instead. */
  async #startAndUse<T>(
    experiment: Experiment,
    traffic: Traffic,
    use: (experiment: Experiment) => Promise<T>,
  ): Promise<T | NoVerdict> {
    try {
      await experiment.start(traffic);
    } catch (error) {
      if (!(error instanceof SetUpFailure)) throw error;
      this.#abandonWithFailure(error.message);
      // An earlier reason to abandon the run, such as a crash, takes precedence.
      return await this.#abandoned.promise;
    }
    return await use(experiment);
  }

  #abandonWithFailure(failure: string): void {
    this.#abandoned.resolve(failureOf(failure));
  }

  /**
   * Runs and samples the node, and abandons the run if the node is too large.
   */
  async #step(experiment: Experiment, ms?: number): Promise<Sample> {
    const sample = await experiment.step(ms);
    this.#options.onSample(sample);
    if (isTooLarge(sample)) {
      this.#abandoned.resolve({ verdict: "unknown", reason: "too-large" });
    }
    return sample;
  }

  /**
   * Samples the node until a resource keeps growing, or all have levelled off.
   */
  async #watch(experiment: Experiment): Promise<Growing | NoLeak | NoVerdict> {
    const first = await this.#step(experiment);
    const watches = [
      new HandleWatch("threads", first),
      new HandleWatch("files", first),
    ];
    let pausedAtMs = 0;
    while (true) {
      const sample = await this.#step(experiment);
      for (const watch of watches) {
        // Threads and files that only wait for a timeout are gone after a pause.
        if (!watch.needsPause(sample)) continue;
        await experiment.pause(PAUSE_MS);
        pausedAtMs = sample.ms;
        const after = await this.#step(experiment, AFTER_PAUSE_MS);
        const handleGrowth = watch.addPause(sample, after);
        if (!handleGrowth) continue;
        const { resource } = watch;
        if (await keepsHandles(experiment, resource, handleGrowth)) {
          return { resource, growth: handleGrowth };
        }
        watch.startOver(after, await this.#step(experiment));
      }
      const growth = findLastingGrowth(experiment.samples);
      if (growth && beginsLongAfterPause(growth, pausedAtMs)) {
        return { resource: "bytes", growth };
      }
      const verdict = judgePlateau(experiment.samples);
      if (verdict) return verdict;
    }
  }

  /**
   * Repeats the run without requests, and returns the quantity that the leak
   * grows with. Returns `undefined` if the run is abandoned.
   */
  async #repeatWithoutRequests(
    { resource, growth }: Growing,
  ): Promise<Driver> {
    const [from, middle, to] = growth;
    const { outcome } = await this.#withExperiment(
      { repeatsRequests: false },
      async (experiment) => {
        // If the runs are alike halfway, skip the rest. Otherwise compare their
        // second halves, which the warm-up doesn't distort.
        const firstHalf = await this.#compare(
          experiment,
          resource,
          from,
          middle,
        );
        if (resemblesFirstRun(firstHalf)) return firstHalf;
        return await this.#compare(experiment, resource, middle, to);
      },
    );
    return "verdict" in outcome ? undefined : findDriver(growth, outcome);
  }

  /**
   * Runs a node up to the time of `to`, and compares its growth with the growth
   * between the first run's samples `from` and `to`.
   */
  async #compare(
    experiment: Experiment,
    resource: keyof Usage,
    from: Sample,
    to: Sample,
  ): Promise<Comparison> {
    let end = await this.#step(experiment);
    while (end.ms < to.ms) end = await this.#step(experiment);
    const start = experiment.samples.find(({ ms }) => ms >= from.ms) ?? end;
    const shareOfGain = (name: keyof Sample) =>
      (end[name] - start[name]) / (to[name] - from[name]);
    return {
      level: end[resource] / to[resource],
      growth: shareOfGain(resource),
      rpcs: shareOfGain("rpcs"),
    };
  }
}

/**
 * Whether a node keeps its handles while it runs without requests. A pause
 * can't show that: a timeout that counts ticks doesn't expire in one.
 */
async function keepsHandles(
  experiment: Experiment,
  resource: keyof Usage,
  [, middle, to]: Growth,
): Promise<boolean> {
  const gain = to[resource] - middle[resource];
  for (let ms = 0; ms < PAUSE_MS; ms += REST_MS) {
    const count = (await experiment.rest(REST_MS))[resource];
    if (count <= middle[resource]) return false;
    // The node's timers go on opening handles, which must not exhaust the machine.
    if (count >= to[resource] + gain) break;
  }
  return true;
}

/**
 * Whether a growth begins too late to be an effect of the last pause. A correct
 * node frees its pending callbacks after a pause, and then accumulates new
 * ones. That must not count as a leak.
 */
function beginsLongAfterPause([from]: Growth, pausedAtMs: number): boolean {
  return from.ms >= 2 * pausedAtMs;
}

function resemblesFirstRun({ level, growth }: Comparison): boolean {
  return level > SIMILARITY_THRESHOLD && growth > SIMILARITY_THRESHOLD;
}

/** Finds a library with a known leak by a marker string in the executables. */
function findLeakyLibrary(
  files: readonly Uint8Array[],
): LeakyLibrary | undefined {
  return LEAKY_LIBRARIES.find(({ mark }) =>
    files.some((file) => Buffer.from(file).includes(mark))
  );
}

/**
 * Reports memory, threads or files that have kept growing.
 *
 * Promise: Without new data, a node whose peers never answer doesn't keep
 * growing.
 * Source: docs/solutions/gyre-leaks.md#languages
 */
function createLeak(
  { resource, growth: [from, , to] }: Growing,
  driver: Driver,
  library: LeakyLibrary | undefined,
): Leak {
  const growthPer = (name: keyof Sample) =>
    (to[resource] - from[resource]) / (to[name] - from[name]);
  const hourly = growthPer("ms") * HOUR_MS;
  const rates = {
    message: growthPer("unanswered"),
    request: growthPer("requests"),
    hour: hourly,
  };
  return {
    verdict: "leak",
    resource,
    per: driver,
    each: rates[driver ?? "hour"],
    hourly,
    usesGoLibrary: library?.language === "Go",
  };
}
