/** The engine for `--bin` in real time, where a run may fail only because the machine is busy. */
import { system } from "../../system/system.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { mayBeDelay } from "../delays.ts";
import {
  type Engine,
  type IsWanted,
  type Played,
  type ShrinkLimits,
  type Smallest,
  type Trial,
  unlessDropped,
  type WarmUp,
} from "../engine.ts";
import { failureKind, hasOnlyRaces, judged, keepsCause } from "../judge.ts";
import { cutRun, listKeptParts } from "../programs/cut_run.ts";
import { drawRun, type RunSpace } from "../programs/draw_run.ts";
import { cutFlags, withoutStaleNumbers } from "../programs/engine.ts";
import type { ProgramRun } from "../programs/shrink_run.ts";
import { warmUp } from "../programs/warm_up.ts";
import type { Runs } from "./runs.ts";
import { shrinkAtOnce } from "./shrink.ts";
import { sizeText } from "../../diagnosis/words/remarks.ts";
import { Experiments } from "../programs/experiments.ts";
import { findSwitch } from "../programs/find_switch.ts";

/** The faults that real processes can't get. Windows has no signal that stops one. */
export const NOT_IN_REAL_TIME: readonly string[] = [
  "drift",
  "wall-clock",
  ...system.hasSignals ? [] : ["pause"],
];
/** The largest number of seeds at once. */
export const MAX_RUNS = 64;
/** A failing run is repeated with at most this many nodes at once. A small one is repeated more often. */
const FEW_NODES = 20;
const MIN_REPEATS = 3;
const MAX_REPEATS = 10;
/** An attempt to shrink a run saves time. The smallest run is then repeated in full. */
const ATTEMPT = { skipsStacks: true, patienceMs: 2000 };
/** Each experiment takes as long as its run, but mostly waits. */
const EXPERIMENTS = { width: 30, maxMs: 180_000 };

export class RealTimeEngine implements Engine {
  readonly isRealTime = true;
  readonly #space: RunSpace;
  readonly #runs: Runs;
  /** The latest check of a failure. Each check stops all other runs, which start again after it. */
  #check: Promise<unknown> = Promise.resolve();

  constructor(space: RunSpace, runs: Runs) {
    this.#space = { ...space, lacksPauses: NOT_IN_REAL_TIME.includes("pause") };
    this.#runs = runs;
  }

  /** A failure that a delay could explain counts only if it happens again with few other runs. */
  async play(
    trial: Trial,
    isWanted: IsWanted = () => true,
  ): Promise<ProgramRun> {
    let hasStarted = false;
    for (;;) {
      const check = this.#check;
      await check;
      const isCurrent = () => check === this.#check;
      try {
        const run = await this.#play(
          trial,
          (isRunning) => isWanted(hasStarted ||= isRunning) && isCurrent(),
        );
        if (!needsRepeat(run)) return run;
        if (!isCurrent()) continue;
        const checked = this.#confirm(run);
        // Other runs only wait for the check. Its error goes to this run's caller.
        this.#check = checked.catch(() => {});
        return checked;
      } catch (error) {
        // A run that was dropped for another run's check starts again.
        if (isCurrent()) throw error;
      }
    }
  }

  warmUp(): Promise<WarmUp> {
    return warmUp(
      this.#space,
      (run, demands) => this.#runs.play(run, demands, () => true),
    );
  }

  /** Repeats a failing run. If it doesn't fail again, the search goes on with fewer nodes at once. */
  async #confirm(run: ProgramRun): Promise<ProgramRun> {
    const { nodes } = this.#runs;
    const again = await this.#repeat(run);
    const failed = again.find(({ result }) =>
      result.outcome !== "valid" && !hasOnlyRaces(result)
    );
    if (failed) return withRepeats(again.find(failsLike(run)) ?? failed, again);
    const fewer = Math.max(nodes / 2, FEW_NODES);
    this.#runs.maxNodes = Math.min(this.#runs.maxNodes, fewer);
    // No delay explains a data race.
    const raced = [...again, run].find(({ result }) => result.races?.length);
    const unconfirmed = run.result;
    if (!raced) return { ...again[0], unconfirmed };
    const result = judged(raced.result, { strict: false, onlyRaces: true });
    return { ...raced, result, unconfirmed };
  }

  async shrink(
    found: ProgramRun,
    { maxMs, signal, cause, onAttempt }: ShrinkLimits,
  ): Promise<Smallest> {
    const whole = drawRun(this.#space, found.seed);
    const untilMs = performance.now() + maxMs;
    const isOver = () => performance.now() >= untilMs || signal.aborted;
    const { seed, demands } = found;
    const isAlike = (run: Played) =>
      failsLike(found)(run) && keepsCause(run.result, cause);
    const best = await shrinkAtOnce(whole, found, {
      isOver,
      attempt: async (cut, isWanted) => {
        const playing = this.#play({ seed, cut, demands }, isWanted, ATTEMPT);
        const run = await unlessDropped(playing);
        return run && isAlike(run) ? run : undefined;
      },
      onAttempt(cut) {
        const { nodes, requests, faults } = listKeptParts(whole, cut);
        onAttempt(sizeText(nodes.length, requests.length, faults.length));
      },
    });
    const isCutShort = isOver();
    if (best.repeats) return { small: best, isCutShort };
    const small = { ...best, cut: withoutStaleNumbers(whole, best.cut) };
    const again = await unlessDropped(this.#repeat(small));
    const recurs = again?.some(failsLike(found));
    // The load of the other attempts may have made it fail.
    if (!recurs && needsRepeat(small)) return { small: found, isCutShort };
    const shown = again && withRepeats(again.find(isAlike) ?? small, again);
    return { small: shown ?? small, isCutShort };
  }

  /** In real time, Gyre can hold up only Python's threads. */
  async findSwitch(failing: Played): Promise<Played | undefined> {
    if (!failing.result.hasPauses) return undefined;
    const experiments = new Experiments(
      drawRun(this.#space, failing.seed),
      failing,
      (run, demands) => this.#runs.play(run, demands, () => true),
      EXPERIMENTS,
    );
    const shown = await findSwitch(failing, experiments);
    if (!shown) return undefined;
    return { ...shown, options: { ...shown.options, pace: undefined } };
  }

  flagsOf({ cut }: Trial): Record<string, string | undefined> {
    return { date: undefined, "real-time": "", ...cutFlags(cut) };
  }

  async #repeat(
    { seed, cut, demands, options }: Played,
  ): Promise<NonEmpty<ProgramRun>> {
    const atOnce = Math.floor(FEW_NODES / options.nodeIds.length);
    const length = Math.min(Math.max(atOnce, MIN_REPEATS), MAX_REPEATS);
    const { maxNodes } = this.#runs;
    this.#runs.maxNodes = Math.min(maxNodes, FEW_NODES);
    const play = () => this.#play({ seed, cut, demands }, () => true);
    const runs = [play(), ...Array.from({ length: length - 1 }, play)] as const;
    await Promise.allSettled(runs); // no process may outlive an interruption
    this.#runs.maxNodes = maxNodes;
    return Promise.all(runs);
  }

  async #play(
    trial: Trial,
    isWanted: IsWanted,
    overrides: Partial<typeof ATTEMPT> = {},
  ): Promise<ProgramRun> {
    const drawn = cutRun(drawRun(this.#space, trial.seed), trial.cut);
    const played = await this.#runs.play(
      { ...drawn, ...overrides },
      trial.demands,
      isWanted,
    );
    // Reports tell real time by the missing pace.
    return { ...played, ...trial, options: { ...drawn, pace: undefined } };
  }
}

function needsRepeat({ result, options }: Played): boolean {
  return result.outcome !== "valid" && mayBeDelay(result, options);
}

function failsLike({ result }: Played): (other: Played) => boolean {
  return (other) =>
    other.result.outcome === result.outcome &&
    failureKind(other.result) === failureKind(result);
}

function withRepeats(run: ProgramRun, again: readonly Played[]): ProgramRun {
  const failed = again.filter(failsLike(run)).length;
  return { ...run, repeats: { failed, of: again.length } };
}
