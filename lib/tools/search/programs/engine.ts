/**
 * The search engine for `--bin`, which runs programs in any language in virtual
 * time. A seed determines a whole run, and a cut keeps only a part of that run.
 */
import { sizeText } from "../../diagnosis/words/remarks.ts";
import { keepsCause } from "../../diagnosis/case.ts";
import { failsInSameWay } from "../../diagnosis/failure_identity.ts";
import { WorkloadError } from "../../modules/workload_error.ts";
import type { TestResult } from "../../runner/result.ts";
import { SCRIPT_FAULTS } from "../../runner/script.ts";
import {
  type Cut,
  Dropped,
  type Engine,
  type FlagChanges,
  type IsWanted,
  type Played,
  type RunProgress,
  type ShrinkLimits,
  type Smallest,
  type Trial,
  unlessDropped,
  type WarmUp,
} from "../engine.ts";
import type { Demands } from "../judge.ts";
import { rangesText } from "../ranges_text.ts";
import { isStall, WorkerError } from "../watched_worker.ts";
import { cutRun, listKeptParts } from "./cut_run.ts";
import type { RunSpace, ScriptedRun } from "./draw_run.ts";
import { Experiments } from "./experiments.ts";
import { type BuildWithLines, findSwitch } from "./find_switch.ts";
import { createLiveRun, LIVE, type LiveRun } from "./live_run.ts";
import type { Play, PlayedRun } from "./play_run.ts";
import { RunSource } from "./run_source.ts";
import { type ProgramRun, shrinkRun } from "./shrink_run.ts";

/** A run is slow after this much real time, in ms. */
const SLOW_MS = 10_000;
/**
 * The interval at which the engine asks whether a run is still wanted, in ms.
 */
const POLL_MS = 100;

/** The flag of each field of a cut. */
export const CUT_FLAGS = {
  nodes: "only-nodes",
  requests: "only-ops",
  faults: "only-faults",
  maxGapMs: "max-gap",
  maxFaultMs: "max-fault",
  waitMs: "wait",
  timing: "timing",
} as const satisfies Record<keyof Cut, string>;

/** A run that is being played. */
interface ActiveRun {
  seed: number;
  live: LiveRun;
  isSlow(): boolean;
}

/** Draws, plays and shrinks the runs of a program. */
export class ProgramEngine implements Engine {
  readonly #space: RunSpace;
  readonly #play: Play;
  readonly #source: RunSource;
  readonly #buildWithLines: BuildWithLines | undefined;
  /** The active runs, the oldest first. */
  readonly #running = new Set<ActiveRun>();

  constructor(space: RunSpace, play: Play, buildWithLines?: BuildWithLines) {
    this.#buildWithLines = buildWithLines;
    this.#space = space;
    this.#play = play;
    this.#source = new RunSource(space, play);
  }

  play(trial: Trial, isWanted: IsWanted = () => true): Promise<ProgramRun> {
    return this.#playTrial(trial, isWanted, { skipsStacks: false });
  }

  async #playTrial(
    { seed, cut, demands, startsAnew }: Trial,
    isWanted: IsWanted,
    { skipsStacks }: { skipsStacks: boolean },
  ): Promise<ProgramRun> {
    const options = cutRun(await this.#source.draw(seed), cut);
    const run = { ...options, skipsStacks, startsAnew };
    const played = await this.#playWhile(run, demands, isWanted);
    return { ...played, seed, cut, demands, options };
  }

  slowRun(): RunProgress | undefined {
    const [oldest] = this.#running;
    if (!oldest?.isSlow()) return undefined;
    return {
      seed: oldest.seed,
      nowMs: Atomics.load(oldest.live, LIVE.nowMs),
      messages: Atomics.load(oldest.live, LIVE.messages),
    };
  }

  warmUp(): Promise<WarmUp> {
    return this.#source.warmUp();
  }

  /**
   * Plays a run for as long as it is wanted, and notes whether it was slow.
   *
   * @throws {Dropped}
   */
  async #playWhile(
    run: ScriptedRun,
    demands: Demands,
    isWanted: IsWanted,
  ): Promise<PlayedRun & { isSlow: boolean }> {
    const startMs = performance.now();
    const isSlow = () => performance.now() - startMs > SLOW_MS;
    const live = createLiveRun();
    const running = { seed: run.seed, live, isSlow };
    const timer = setInterval(() => {
      if (!isWanted(true)) Atomics.store(live, LIVE.isDropped, 1);
    }, POLL_MS);
    this.#running.add(running);
    try {
      const played = await this.#play({ ...run, live }, demands);
      if (Atomics.load(live, LIVE.isDropped)) throw new Dropped();
      return { ...played, isSlow: isSlow() };
    } finally {
      clearInterval(timer);
      this.#running.delete(running);
    }
  }

  async shrink(
    original: ProgramRun,
    { maxMs, signal, cause, onAttempt }: ShrinkLimits,
  ): Promise<Smallest> {
    const whole = await this.#source.draw(original.seed);
    const isAlike = (result: TestResult) =>
      failsInSameWay(original.result, result, "evidence") &&
      keepsCause(result, cause);
    const untilMs = performance.now() + maxMs;
    const isLate = () => performance.now() >= untilMs;
    const attempt = async (
      cut: Cut,
      isWanted: IsWanted,
      options: { skipsStacks: boolean },
    ) => {
      const playing = this.#playTrial({ ...original, cut }, isWanted, options);
      const played = await unlessAbandoned(playing, signal);
      return played && isAlike(played.result) ? played : undefined;
    };
    const best = await shrinkRun(whole, original, {
      run: (cut) => attempt(cut, () => !isLate(), { skipsStacks: true }),
      isOver: () => isLate() || signal.aborted,
      onAttempt(cut) {
        const { nodes, requests, faults } = listKeptParts(whole, cut);
        onAttempt(sizeText(nodes.length, requests.length, faults.length));
      },
    });
    // Attempts skip the slow dump of stuck nodes' stacks, so play the smallest
    // run once more to get them. The time limit doesn't apply to that run.
    const { stacks = [] } = original.result;
    const lacksStacks = best !== original && stacks.length > 0;
    const withStacks = lacksStacks && !signal.aborted
      ? await attempt(best.cut, () => true, { skipsStacks: false })
      : undefined;
    const shown = withStacks ?? best;
    const small = { ...shown, cut: withoutStaleNumbers(whole, best.cut) };
    return { small, isCutShort: isLate() };
  }

  async findSwitch(
    failing: Played,
    signal: AbortSignal,
  ): Promise<Played | undefined> {
    const whole = await this.#source.draw(failing.seed);
    const experiments = new Experiments(whole, failing, (run, demands) => {
      signal.throwIfAborted();
      return this.#play(run, demands);
    });
    return await findSwitch(failing, experiments, this.#buildWithLines).catch(
      (error) => {
        // An experiment that stalls, or upsets the workload, is no reason to lose the failure.
        if (error instanceof WorkerError || error instanceof WorkloadError) {
          return undefined;
        }
        throw error;
      },
    );
  }

  flagsOf({ cut }: Trial): FlagChanges {
    return { date: this.#space.test.date, ...cutFlags(cut) };
  }

  withinChallenge(): Engine {
    const { test, fixed } = this.#space;
    return new ProgramEngine({
      test,
      faults: listFaultKinds(test, []),
      fixed: { ...fixed, concurrency: test.concurrency },
    }, this.#play);
  }
}

/**
 * Resolves to `undefined` if a run is dropped, stalls, is interrupted, or is too small
 * for the user's workload. None of these is a reason to lose the failure that is
 * being shrunk.
 */
export function unlessAbandoned(
  playing: Promise<ProgramRun>,
  signal: AbortSignal,
): Promise<ProgramRun | undefined> {
  return unlessDropped(playing).catch((error) => {
    if (isStall(error) || signal.aborted) return undefined;
    if (error instanceof WorkloadError) return undefined;
    throw error;
  });
}

/**
 * Returns the flags that select a cut. A flag is `undefined` if it must be
 * absent.
 */
export function cutFlags(cut: Cut): Record<string, string | undefined> {
  const values: Readonly<Record<string, Cut[keyof Cut]>> = { ...cut };
  return Object.fromEntries(
    Object.entries(CUT_FLAGS).map(([field, flag]) => {
      const value = values[field];
      const isList = typeof value === "object";
      return [flag, isList ? rangesText(value) : value?.toString()];
    }),
  );
}

/**
 * Returns the kinds of faults of a test's nemesis, together with the added
 * kinds.
 */
export function listFaultKinds(
  { nemesis }: RunSpace["test"],
  added: readonly string[],
): RunSpace["faults"] {
  const testKinds = nemesis.map((kind) => kind === "kill" ? "crash" : kind);
  return SCRIPT_FAULTS.filter((kind) =>
    [...testKinds, ...added].includes(kind)
  );
}

/**
 * Returns the same cut, without the numbers of requests and faults whose nodes
 * are gone.
 */
export function withoutStaleNumbers(run: ScriptedRun, cut: Cut): Cut {
  const { requests, faults } = listKeptParts(run, cut);
  return {
    ...cut,
    requests: cut.requests === undefined ? undefined : requests,
    faults: cut.faults === undefined ? undefined : faults,
  };
}
