/**
 * The search engine for `--bin` in real time. A run may fail here only because
 * the machine is busy, so the engine confirms such a failure by repeating the
 * run while the other runs are stopped.
 */
import { sizeText } from "../../diagnosis/words/remarks.ts";
import { keepsCause } from "../../diagnosis/case.ts";
import { failsInSameWay } from "../../diagnosis/failure_identity.ts";
import { system } from "../../system/system.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { mayBeDelay } from "../delays.ts";
import {
  type Engine,
  type FlagChanges,
  type IsWanted,
  type Played,
  type ShrinkLimits,
  type Smallest,
  type Trial,
  unlessDropped,
  type WarmUp,
} from "../engine.ts";
import { breaksCheck, judged } from "../judge.ts";
import { cutRun, listKeptParts } from "../programs/cut_run.ts";
import type { RunSpace } from "../programs/draw_run.ts";
import {
  cutFlags,
  unlessAbandoned,
  withoutStaleNumbers,
} from "../programs/engine.ts";
import { Experiments } from "../programs/experiments.ts";
import { findSwitch } from "../programs/find_switch.ts";
import { RunSource } from "../programs/run_source.ts";
import type { ProgramRun } from "../programs/shrink_run.ts";
import type { Runs } from "./runs.ts";
import { shrinkAtOnce } from "./shrink.ts";

/**
 * The faults that real processes can't get. Windows has no signal that pauses a
 * process.
 */
export const NOT_IN_REAL_TIME: readonly string[] = [
  "drift",
  "wall-clock",
  ...system.hasSignals ? [] : ["pause"],
];
/** The largest number of seeds at once. */
export const MAX_RUNS = 64;
/** While a failing run is repeated, at most this many nodes run at once. */
const FEW_NODES = 20;
/** The bounds on the number of repeats. A run with few nodes gets more. */
const MIN_REPEATS = 3;
const MAX_REPEATS = 10;
/**
 * The settings that make an attempt at shrinking faster. The smallest run is
 * then repeated without them.
 */
const ATTEMPT = { skipsStacks: true, patienceMs: 2000 };
/**
 * The budget of the experiments on thread switches. Each takes as long as its
 * run, but mostly waits, so many run at once.
 */
const EXPERIMENTS = { width: 30, maxMs: 180_000 };

/** Plays, confirms and shrinks the runs of a search with real processes. */
export class RealTimeEngine implements Engine {
  readonly isRealTime = true;
  readonly #source: RunSource;
  readonly #runs: Runs;
  /**
   * The latest confirmation of a failure. Each confirmation stops all other
   * runs, which start again after it.
   */
  #confirmation: Promise<unknown> = Promise.resolve();

  constructor(space: RunSpace, runs: Runs) {
    this.#source = new RunSource(
      { ...space, lacksPauses: NOT_IN_REAL_TIME.includes("pause") },
      (run, demands) => runs.play(run, demands, () => true),
    );
    this.#runs = runs;
  }

  /**
   * Plays a trial. A failure that a delay could explain counts only if it
   * happens again with few other runs.
   */
  async play(
    trial: Trial,
    isWanted: IsWanted = () => true,
  ): Promise<ProgramRun> {
    let hasStarted = false;
    for (;;) {
      const confirmation = this.#confirmation;
      await confirmation;
      // Another run disturbs this run by starting a new confirmation.
      const isUndisturbed = () => confirmation === this.#confirmation;
      try {
        const run = await this.#play(trial, (isRunning) => {
          hasStarted ||= isRunning; // a trial that starts again stays started
          return isWanted(hasStarted) && isUndisturbed();
        });
        if (!needsRepeat(run)) return run;
        if (!isUndisturbed()) continue;
        const confirmed = this.#confirm(run);
        // Other runs only wait for the confirmation. Its error goes to this
        // run's caller, so it must not be awaited inside the `try`.
        this.#confirmation = confirmed.catch(() => {});
        return confirmed;
      } catch (error) {
        // A run that was dropped for another run's confirmation starts again.
        if (isUndisturbed()) throw error;
      }
    }
  }

  warmUp(): Promise<WarmUp> {
    return this.#source.warmUp();
  }

  /**
   * Repeats a failing run. If it doesn't fail again, the search goes on with
   * fewer nodes at once.
   */
  async #confirm(run: ProgramRun): Promise<ProgramRun> {
    const { nodes } = this.#runs;
    const repeats = await this.#repeat(run);
    const failed = repeats.find(({ result }) => breaksCheck(result));
    if (failed) {
      const closest = repeats.find(failsLike(run)) ?? failed;
      return withRepeats(closest, repeats);
    }
    const fewerNodes = Math.max(nodes / 2, FEW_NODES);
    this.#runs.maxNodes = Math.min(this.#runs.maxNodes, fewerNodes);
    return replaceUnconfirmed(run, repeats);
  }

  async shrink(
    original: ProgramRun,
    { maxMs, signal, cause, onAttempt }: ShrinkLimits,
  ): Promise<Smallest> {
    const whole = await this.#source.draw(original.seed);
    const untilMs = performance.now() + maxMs;
    const isOver = () => performance.now() >= untilMs || signal.aborted;
    const { seed, demands } = original;
    const isAlike = ({ result }: Played) =>
      failsInSameWay(original.result, result, "evidence") &&
      keepsCause(result, cause);
    const best = await shrinkAtOnce(whole, original, {
      isOver,
      attempt: async (cut, isWanted) => {
        const playing = this.#play({ seed, cut, demands }, isWanted, ATTEMPT);
        const run = await unlessAbandoned(playing, signal);
        return run && isAlike(run) ? run : undefined;
      },
      onAttempt(cut) {
        const { nodes, requests, faults } = listKeptParts(whole, cut);
        onAttempt(sizeText(nodes.length, requests.length, faults.length));
      },
    });
    const isCutShort = isOver();
    // Only the original run can have been repeated already.
    if (best.repeats) return { small: best, isCutShort };
    const small = { ...best, cut: withoutStaleNumbers(whole, best.cut) };
    return { small: await this.#verify(small, original, isAlike), isCutShort };
  }

  /**
   * Repeats a shrunk run, and returns the run to show. That is the original if
   * the failure doesn't recur, and a delay could explain it.
   */
  async #verify(
    small: ProgramRun,
    original: ProgramRun,
    isAlike: (run: Played) => boolean,
  ): Promise<ProgramRun> {
    const repeats = await unlessDropped(this.#repeat(small));
    const recurs = repeats?.some(failsLike(original));
    // The load of the other attempts may have made the small run fail.
    if (!recurs && needsRepeat(small)) return original;
    if (repeats === undefined) return small;
    return withRepeats(repeats.find(isAlike) ?? small, repeats);
  }

  /**
   * Looks for a run in which a single switch between threads causes the
   * failure. In real time, Gyre can pause only Python's threads.
   */
  async findSwitch(failing: Played): Promise<Played | undefined> {
    if (!failing.result.hasPauses) return undefined;
    const experiments = new Experiments(
      await this.#source.draw(failing.seed),
      failing,
      (run, demands) => this.#runs.play(run, demands, () => true),
      EXPERIMENTS,
    );
    const shown = await findSwitch(failing, experiments);
    if (!shown) return undefined;
    return { ...shown, options: markAsRealTime(shown.options) };
  }

  flagsOf({ cut }: Trial): FlagChanges {
    return { date: undefined, "real-time": true, ...cutFlags(cut) };
  }

  /** Plays a run several more times, with few nodes running at once. */
  async #repeat(
    { seed, cut, demands, options }: Played,
  ): Promise<NonEmpty<ProgramRun>> {
    const atOnce = Math.floor(FEW_NODES / options.nodeIds.length);
    const count = Math.min(Math.max(atOnce, MIN_REPEATS), MAX_REPEATS);
    const { maxNodes } = this.#runs;
    this.#runs.maxNodes = Math.min(maxNodes, FEW_NODES);
    const play = () => this.#play({ seed, cut, demands }, () => true);
    const first = play();
    const others = Array.from({ length: count - 1 }, play);
    const runs = [first, ...others] as const;
    await Promise.allSettled(runs); // no process may outlive an interruption
    this.#runs.maxNodes = maxNodes;
    return Promise.all(runs);
  }

  async #play(
    trial: Trial,
    isWanted: IsWanted,
    overrides: Partial<typeof ATTEMPT> = {},
  ): Promise<ProgramRun> {
    const drawn = cutRun(await this.#source.draw(trial.seed), trial.cut);
    const played = await this.#runs.play(
      { ...drawn, ...overrides },
      trial.demands,
      isWanted,
    );
    return { ...played, ...trial, options: markAsRealTime(drawn) };
  }
}

/** Removes the `pace`. Reports recognize a run in real time by its absence. */
function markAsRealTime(options: Played["options"]): Played["options"] {
  return { ...options, pace: undefined };
}

/**
 * Returns the run that counts in place of one whose failure did not recur. That
 * is the first repeat, unless a run had a data race, which no delay explains.
 */
function replaceUnconfirmed(
  run: ProgramRun,
  repeats: NonEmpty<ProgramRun>,
): ProgramRun {
  const unconfirmed = run.result;
  const raced = [...repeats, run].find(({ result }) => result.races?.length);
  if (!raced) return { ...repeats[0], unconfirmed };
  const result = judged(raced.result, { strict: false, onlyRaces: true });
  return { ...raced, result, unconfirmed };
}

/** Whether a run did not pass, and a busy machine could be the reason. */
function needsRepeat({ result, options }: Played): boolean {
  return result.outcome !== "valid" && mayBeDelay(result, options);
}

function failsLike({ result }: Played): (other: Played) => boolean {
  return (other) => failsInSameWay(result, other.result, "check");
}

function withRepeats(run: ProgramRun, repeats: readonly Played[]): ProgramRun {
  const failed = repeats.filter(failsLike(run)).length;
  return { ...run, repeats: { failed, of: repeats.length } };
}
