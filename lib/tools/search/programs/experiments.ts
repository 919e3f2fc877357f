/**
 * Plays variants of a failing run, to test whether the failure needs a switch
 * between threads. A variant chooses where threads wait, and a timing: a number
 * that selects other random latencies.
 */
import {
  findDeadThread,
  hasStack,
} from "../../diagnosis/analysis/node_error.ts";
import { failsInSameWay } from "../../diagnosis/failure_identity.ts";
import type {
  ExperimentPlan,
  ExperimentRecord,
} from "../../process/lock_experiment.ts";
import { inTurn } from "../../runner/in_turn.ts";
import type { Cut, Played } from "../engine.ts";
import { hasOnlyRaces } from "../judge.ts";
import { cutRun } from "./cut_run.ts";
import type { ScriptedRun } from "./draw_run.ts";
import type { Play } from "./play_run.ts";
import { Random } from "../../../util/random.ts";

/**
 * The timings take turns between these mean waits, in ms. A long wait lets a
 * periodic timer overtake a thread.
 */
const MEAN_WAITS_MS = [20, 5, 20, 100];
/**
 * The mean wait if threads wait at all locks, in ms. It is short, or a thread
 * that waits once would never catch up.
 */
const EVERYWHERE_MS = 2;
/** The longest delay of all requests in a run with pauses, in ms. */
const MAX_SHIFT_MS = 300;
/**
 * A slow network reorders messages for this long after the last request, in ms.
 */
const REORDERING_MS = 1000;

/** The resources that the experiments may use. */
export interface Budget {
  /** The number of runs that are started together. */
  width: number;
  /**
   * The real time for the runs of all experiments, in ms. It is generous, so
   * that a busy machine blames the same source line as an idle one.
   */
  maxMs: number;
}

const VIRTUAL_TIME_BUDGET: Budget = { width: 6, maxMs: 120_000 };

/** The real time for all experiments if a dead thread's error already names a line, in ms. */
const DEAD_THREAD_MS = 5000;

/** One experiment. */
export interface Variant extends Omit<ExperimentPlan, "meanMs"> {
  /** 0 is the timing of the failing run. */
  timing: number;
  /** Whether all requests are due at once. */
  isCrowded?: boolean;
  /**
   * Whether messages take as long as a wait and overtake each other, which
   * widens a race across an RPC.
   */
  hasSlowNetwork?: boolean;
  /** Whether stuck nodes are asked for their stacks. */
  wantsStacks?: boolean;
}

/** The result of playing a variant. */
export interface Outcome {
  variant: Variant;
  run: Played;
  record: ExperimentRecord;
  /** Whether the variant fails in the same way as the original run. */
  fails: boolean;
  /**
   * Whether the variant has no failure, except for data races, which need no
   * switch.
   */
  passes: boolean;
}

/** The experiments can't show that the failure needs a thread switch. */
export class NoSwitch extends Error {}

/** The experiments have used up their time, so the question stays open. */
export class OutOfTime extends Error {}

/** Plays the variants of one failing run, within a budget of real time. */
export class Experiments {
  /**
   * The path of the program. A caller may replace it with a build that has line
   * numbers.
   */
  bin: string;
  /** The number of runs that are started together. */
  readonly width: number;
  readonly #maxMs: number;
  readonly #whole: ScriptedRun;
  readonly #failing: Played;
  readonly #play: Play;
  #spentMs = 0;

  /** @param whole The run of the seed, before it was cut down to `failing`. */
  constructor(
    whole: ScriptedRun,
    failing: Played,
    play: Play,
    { width, maxMs }: Budget = VIRTUAL_TIME_BUDGET,
  ) {
    this.width = width;
    const hasErrorLine = hasStack(findDeadThread(failing.result));
    this.#maxMs = hasErrorLine ? Math.min(maxMs, DEAD_THREAD_MS) : maxMs;
    this.bin = whole.bin;
    this.#whole = whole;
    this.#failing = failing;
    this.#play = play;
  }

  /**
   * Plays variants of the failing run in batches, until the time budget is
   * spent.
   *
   * @throws {NoSwitch} A run has failed although no thread was held up.
   * @throws {OutOfTime}
   */
  async playAll(variants: readonly Variant[]): Promise<Outcome[]> {
    const outcomes: Outcome[] = [];
    for (let i = 0; i < variants.length; i += this.width) {
      if (this.#spentMs > this.#maxMs) throw new OutOfTime();
      const startMs = performance.now();
      const batch = variants.slice(i, i + this.width)
        .map((variant) => this.#playOne(variant));
      await Promise.allSettled(batch); // no run may outlive the search
      outcomes.push(...await Promise.all(batch));
      this.#spentMs += performance.now() - startMs;
    }
    return outcomes;
  }

  /**
   * Plays a single variant, within the same time budget.
   *
   * @throws {NoSwitch}
   * @throws {OutOfTime}
   */
  async play(variant: Variant): Promise<Outcome> {
    const [outcome] = await this.playAll([variant]);
    if (!outcome) throw new Error("An experiment has no outcome");
    return outcome;
  }

  /**
   * Plays the failing run with a variant's changes.
   *
   * @throws {NoSwitch} The run has failed although no thread was held up.
   */
  async #playOne(variant: Variant): Promise<Outcome> {
    const { demands, result: original } = this.#failing;
    const options = this.#retime(variant);
    const experiment = this.#toExperiment(options, variant);
    const { result, logs, record } = await this.#play(experiment, demands);
    // Without a record, the program has no threads that Gyre can hold up.
    if (record === undefined) throw new NoSwitch();
    const fails = failsInSameWay(original, result, "check");
    const wasHeld = variant.action === "hold" && record.waits.length > 0;
    // Printing a stack may end a node, so that failure proves nothing.
    if (fails && !wasHeld && variant.action !== "print") throw new NoSwitch();
    const passes = result.outcome === "valid" || hasOnlyRaces(result);
    const run = { ...this.#failing, options, result, logs };
    return { variant, run, record, fails, passes };
  }

  /** Returns the failing run with a variant's timing. */
  #retime({ timing, isCrowded }: Variant): ScriptedRun {
    const { cut, result } = this.#failing;
    return cutRun(this.#whole, {
      ...cut,
      timing: (cut.timing ?? 0) + timing,
      waitMs: result.hasPauses ? shiftedWait(cut, timing) : cut.waitMs,
      maxGapMs: isCrowded ? 0 : cut.maxGapMs,
    });
  }

  /** Returns a run with a variant's network, and its plan for threads at locks. */
  #toExperiment(run: ScriptedRun, variant: Variant): ScriptedRun {
    const { timing, isCrowded: _, hasSlowNetwork, wantsStacks, ...plan } =
      variant;
    const isEverywhere = plan.action !== undefined && !plan.place;
    const meanMs = isEverywhere ? EVERYWHERE_MS : inTurn(MEAN_WAITS_MS, timing);
    const scripted = hasSlowNetwork ? withSlowNetwork(run, meanMs) : run;
    return {
      ...scripted,
      bin: this.bin,
      pace: run.pace ? { ...run.pace, interleaves: true } : undefined,
      skipsStacks: !wantsStacks,
      experiment: { ...plan, meanMs },
    };
  }
}

/**
 * Returns the wait before the first request, with a random shift for odd
 * timings. Some races need a request to arrive while a timer's thread is
 * paused. Without the failing run's other pauses, that timer fires at another
 * time, so the requests must move too.
 */
function shiftedWait({ waitMs }: Cut, timing: number): number | undefined {
  if (timing % 2 === 0) return waitMs;
  return (waitMs ?? 0) + new Random(timing, "shift").int(MAX_SHIFT_MS);
}

/**
 * Returns the run with slow and reordered messages. Latency alone rarely swaps
 * two messages to one receiver, so the run also gets a reordering fault.
 */
function withSlowNetwork(run: ScriptedRun, meanMs: number): ScriptedRun {
  const until = run.timeLimitMs + REORDERING_MS;
  const reordering = {
    kind: "reordering",
    probability: 0.5,
    at: 0,
    until,
  } as const;
  return {
    ...run,
    timeLimitMs: until,
    latency: { distribution: "exponential", meanMs },
    script: { ...run.script, faults: [reordering, ...run.script.faults] },
  };
}
