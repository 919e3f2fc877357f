/**
 * The steps of `gyre sim`: play seeds until a run fails, repeat that run,
 * shrink it, and compare it with runs within the limits of the challenge.
 */
import { keepsCause, provenCause } from "../diagnosis/case.ts";
import { strictText } from "../diagnosis/words/gap_words.ts";
import type {
  SearchFacts,
  SearchResult,
} from "../report/terminal/command_result.ts";
import { remedyMissingEntry } from "../diagnosis/analysis/missing_entry.ts";
import type { Grade } from "../diagnosis/analysis/ending.ts";
import {
  findLeadingError,
  hasStack,
} from "../diagnosis/analysis/node_error.ts";
import {
  listBuildWarnings,
  type Reservation,
} from "../diagnosis/analysis/reservations.ts";
import type { SearchWords } from "../diagnosis/examine.ts";
import { type Statement, statementLines } from "../diagnosis/words/note.ts";
import { failsInSameWay } from "../diagnosis/failure_identity.ts";
import { findKnownFix } from "../languages/runtimes.ts";
import type { TestResult } from "../runner/result.ts";
import { plural } from "../../util/plural.ts";
import {
  type Beyond,
  beyondChallenge,
  beyondPartitions,
  type ComparisonContext,
  partitionsHint,
} from "./beyond_challenge.ts";
import { hasBlindSpot } from "./blind_spots.ts";
import type {
  Engine,
  FlagChanges,
  Played,
  Smallest,
  Statistics,
} from "./engine.ts";
import { hasOnlyRaces } from "./judge.ts";
import {
  describeElections,
  describePass,
  describeRestoreGap,
  type Pass,
} from "./pass.ts";
import type { SearchPlan } from "./plan.ts";
import { CROWDED } from "./programs/draw_run.ts";
import { MAX_RUNS } from "./real_time/engine.ts";
import { Seeds } from "./seeds.ts";
import { isSameRun, isWorthShowing, problemText } from "./short_run.ts";
import {
  earlyFailureLines,
  failureWords,
  noVerdictWords,
  noWriteText,
  progressText,
  realTimeLine,
  stepText,
  SWITCH_NOT_TESTED,
} from "./words.ts";

/**
 * After a search without a race detector has passed, runs with a detector keep
 * starting for this long, in ms.
 */
const RACES_MS = 3000;

/** The time between updates of the progress line, in ms. */
const PROGRESS_MS = 500;

/** The engines and callbacks that the command gives a {@linkcode Search}. */
export interface SearchContext extends ComparisonContext {
  /** Returns an engine that detects data races, if `engine` can't. */
  forRaces?: (() => Promise<Engine | undefined>) | undefined;
  /**
   * Says how to get the race detector, if Gyre has tried to build the program
   * with it.
   */
  adviseOnRaces?: (() => Promise<string>) | undefined;
  /** Returns the user's command with other values for some flags. */
  commandWith(flags: FlagChanges): string;
  /** Aborts when the user interrupts. The engine's runs then reject. */
  signal: AbortSignal;
  /** Replaces the text of the progress line. */
  progress(text: string): void;
  /** Says what has failed. The verdict may follow much later. */
  announce(lines: readonly string[]): void;
}

/** The run that a search shows. */
export interface FoundRun {
  played: Played;
  words: SearchWords;
  /** The flags that select the run. */
  flags: FlagChanges;
  elapsedMs: number;
  /** The facts and the grade of the whole search, rather than of this run. */
  searched: { facts: SearchFacts; grade: Grade };
}

/** The end of a search that has no run to show. */
interface EndWithText {
  outcome: TestResult["outcome"];
  lines: readonly Statement[];
  reservations: readonly Reservation[];
}

/** The end of a search that shows a run. */
interface EndWithRun {
  outcome: TestResult["outcome"];
  run: Played;
  words: SearchWords;
}

/** Plays the seeds of a plan, and shrinks and describes a run that fails. */
export class Search {
  readonly #plan: SearchPlan;
  #context: SearchContext;
  readonly #seeds: Seeds;
  readonly #startedAt: number = performance.now();
  /** The lines before the verdict. */
  readonly #preface: string[] = [];
  /** The present step, which the progress line shows. */
  #step = "";
  /** The kinds of bugs that a passed search could not have found. */
  #blindSpots: readonly string[] = [];
  /** The failure that was announced last. */
  #announced: Played | undefined;

  constructor(plan: SearchPlan, context: SearchContext) {
    this.#plan = plan;
    this.#context = context;
    this.#seeds = new Seeds(plan, context.engine);
  }

  /** Runs the search. Returns the run to show, or the final result if there is no such run. */
  async run(): Promise<SearchResult | FoundRun> {
    const timer = setInterval(() => this.#showStep(this.#step), PROGRESS_MS);
    const end = await this.#search().finally(() => clearInterval(timer));
    const { passed, failed } = this.#seeds;
    const grade: Grade = this.#context.signal.aborted
      ? "interrupted"
      : end.outcome;
    const facts: SearchFacts = {
      preface: this.#preface,
      blindSpots: this.#blindSpots,
      verdict: end.outcome,
      seeds: { first: this.#plan.firstSeed, passed, failed },
    };
    if ("lines" in end) {
      const { lines, reservations } = end;
      const [summary = ""] = statementLines(lines);
      const ending = { grade, reservations };
      return { kind: "search", ending, summary, lines, search: facts };
    }
    const { run: played, words } = end;
    const flags = {
      seed: String(played.seed),
      ...this.#context.engine.flagsOf(played),
      "must-succeed": played.demands.mustSucceed,
    };
    const elapsedMs = this.#elapsedMs();
    return { played, words, flags, elapsedMs, searched: { facts, grade } };
  }

  async #search(): Promise<EndWithText | EndWithRun> {
    const { engine, width, signal } = this.#context;
    const seeds = this.#seeds;
    const showProgress = () => this.#showStep(progressText(seeds, this.#plan));
    showProgress();
    const playing = seeds.run(width, (played) => {
      if (this.#isNews(played)) this.#announce(played);
      showProgress();
    });
    let chosen = await this.#unlessInterrupted(playing);
    if (chosen?.result.outcome === "valid") {
      chosen = await this.#unlessInterrupted(this.#searchForRaces(chosen));
    }
    // In real time, the interruption itself may have made the run fail.
    const mayBeDisturbed = engine.isRealTime && signal.aborted;
    if (chosen === undefined || mayBeDisturbed) {
      const passed = plural(seeds.passed, "passed seed");
      const summary = `Interrupted after ${passed}.`;
      return { outcome: "unknown", lines: [summary], reservations: [] };
    }
    return await this.#conclude(chosen);
  }

  /** Whether a run is the first that fails, or the first with more than a data race. */
  #isNews({ result }: Played): boolean {
    if (result.outcome === "valid" || result.outcome === "unknown") {
      return false;
    }
    if (this.#announced === undefined) return true;
    return hasOnlyRaces(this.#announced.result) && !hasOnlyRaces(result);
  }

  #announce(run: Played): void {
    if (run === this.#announced) return;
    this.#announced = run;
    this.#context.announce(earlyFailureLines(run));
  }

  /** Describes the search by the run that it has chosen to show. */
  async #conclude(chosen: Played): Promise<EndWithText | EndWithRun> {
    const { engine } = this.#context;
    const seeds = this.#seeds;
    const statistics = engine.statistics?.(this.#elapsedMs() / 1000);
    const { outcome } = chosen.result;
    const hasSuccessfulWrite = seeds.withoutWrites < seeds.passed;
    if (outcome === "valid" && hasSuccessfulWrite) {
      const pass = await this.#describePass(chosen);
      const { demands, challenge } = this.#plan;
      if (demands.strict && challenge?.weakened) {
        const lines = [
          `Invalid: ${strictText({ challenge })}.`,
          `${pass.verdict}.`,
        ];
        return {
          outcome: "invalid",
          lines,
          reservations: listBuildWarnings(chosen.options),
        };
      }
      return statistics
        ? withStatistics(statistics, pass, chosen, seeds)
        : this.#concludePass(chosen, pass);
    }
    this.#preface.push(...statistics?.lines ?? []);
    if (outcome === "valid") return this.#concludeNoWrite(chosen);
    this.#preface.push(...this.#describeOtherFailures(chosen));
    if (statistics) this.#preface.push("");
    return outcome === "unknown"
      ? this.#concludeNoVerdict(chosen)
      : await this.#concludeFailure(chosen);
  }

  /** Returns a line with the other seeds that failed, if the search has played all seeds. */
  #describeOtherFailures(chosen: Played): string[] {
    const others = this.#seeds.failed.filter((seed) => seed !== chosen.seed);
    if (!this.#plan.playsAll || others.length === 0) return [];
    return [`Other seeds that did not pass: ${others.join(", ")}`];
  }

  /**
   * Plays runs with many concurrent requests under a race detector. If a run
   * has a race, returns that run and switches the search to the detector's
   * engine.
   */
  async #searchForRaces(passed: Played): Promise<Played> {
    const { forRaces, signal } = this.#context;
    const engine = await forRaces?.();
    if (engine === undefined) return passed;
    const demands = { strict: false, onlyRaces: true };
    const limits = { ...CROWDED, seeds: Infinity, maxMs: RACES_MS, demands };
    const raceSeeds = new Seeds({ ...this.#plan, ...limits }, engine);
    const chosen = await raceSeeds.run(MAX_RUNS, () => {});
    signal.throwIfAborted();
    this.#seeds.addRaceCoverage(raceSeeds);
    if (!chosen || chosen.result.outcome === "valid") return passed;
    this.#seeds.addRaceFailures(raceSeeds);
    this.#context = { ...this.#context, engine };
    return chosen;
  }

  async #describePass(last: Played): Promise<Pass> {
    const seeds = this.#seeds;
    const plan = this.#plan;
    const elapsedMs = this.#elapsedMs();
    const raceDetectorFix = hasBlindSpot(seeds.coverage, "data-races")
      ? await this.#context.adviseOnRaces?.()
      : undefined;
    return describePass({ last, seeds, plan, elapsedMs, raceDetectorFix });
  }

  /** Ends a search that has passed. It shows the run only if that was the only seed. */
  #concludePass(
    run: Played,
    { blindSpots, ...words }: Pass,
  ): EndWithText | EndWithRun {
    this.#blindSpots = blindSpots;
    if (this.#plan.seeds === 1) return { outcome: "valid", run, words };
    const { verdict, opening, reservations } = words;
    return {
      outcome: "valid",
      lines: [`${verdict}.`, ...opening],
      reservations,
    };
  }

  /** Ends a search whose seeds passed only because no write ever succeeded. */
  #concludeNoWrite(last: Played): EndWithRun {
    const failure = noWriteText(this.#seeds);
    const run: Played = {
      ...last,
      result: { ...last.result, outcome: "unknown", failure },
    };
    return { outcome: "unknown", run, words: noVerdictWords(run) };
  }

  #concludeNoVerdict(run: Played): EndWithText | EndWithRun {
    const words = noVerdictWords(run, this.#partitionsHint(run));
    if (isWorthShowing(run.result)) return { outcome: "unknown", run, words };
    const summary = `${words.verdict}: ${problemText(run.result)}.`;
    const advice = this.#plan.offersRealTime
      ? [realTimeLine(this.#context.commandWith)]
      : [];
    const reservations = listBuildWarnings(run.options);
    return { outcome: "unknown", lines: [summary, ...advice], reservations };
  }

  /**
   * Ends a search that has failed: shrinks the run, looks for the thread switch
   * that it needs, and compares it with milder runs.
   */
  async #concludeFailure(chosen: Played): Promise<EndWithRun> {
    if (hasKnownError(chosen.result)) return await this.#concludeAtOnce(chosen);
    this.#announce(chosen);
    this.#showStep(`Seed ${chosen.seed} fails. Playing it again`);
    const firstReplay = chosen.isSlow
      ? undefined
      : await this.#playAgain(chosen);
    const mayShrink = this.#mayShrink(chosen, firstReplay);
    const shrinkResult = mayShrink ? await this.#shrink(chosen) : undefined;
    const smallestRun = shrinkResult?.small ?? chosen;

    const lastReplay = smallestRun === chosen && !chosen.isSlow
      ? firstReplay
      : await this.#playAgain(smallestRun);
    const runToShow = await this.#findSwitch(smallestRun, lastReplay) ??
      smallestRun;

    const comparison = mayShrink
      ? await this.#compareWithMilderRuns(smallestRun)
      : undefined;
    const failure = {
      found: chosen,
      small: smallestRun,
      shown: runToShow,
      isCutShort: shrinkResult?.isCutShort ?? false,
      again: lastReplay,
      beyond: comparison ?? { remarks: this.#partitionsHint(smallestRun) },
    };
    const words = failureWords(failure, this.#seeds, this.#plan);
    return { outcome: chosen.result.outcome, run: runToShow, words };
  }

  /** Ends a search whose failure needs no shrinking or experiments to be understood. */
  async #concludeAtOnce(run: Played): Promise<EndWithRun> {
    const failure = {
      found: run,
      small: run,
      shown: run,
      isCutShort: false,
      again: await this.#playAgain(run),
      beyond: {},
    };
    const words = failureWords(failure, this.#seeds, this.#plan);
    return { outcome: run.result.outcome, run, words };
  }

  /**
   * Decides whether to shrink a failure. The plan must allow time for that, and
   * must not have cut the run already. A run that can be played again must have
   * failed in the same way then.
   *
   * @param replay The result of playing the run again, if that was done.
   */
  #mayShrink(chosen: Played, replay: TestResult | undefined): boolean {
    const { cut, shrinkMs } = this.#plan;
    if (cut || shrinkMs <= 0) return false;
    // Slow runs and runs in real time aren't played again before shrinking.
    if (this.#context.engine.isRealTime || chosen.isSlow) return true;
    return replay !== undefined &&
      failsInSameWay(chosen.result, replay, "check");
  }

  /**
   * Plays a run as the command that repeats it would, unless it hangs, differs anyway,
   * or the user has interrupted.
   */
  async #playAgain(run: Played): Promise<TestResult | undefined> {
    const { engine, signal } = this.#context;
    const { seed, cut, demands, hangs } = run;
    if (hangs || engine.isRealTime || signal.aborted) {
      return undefined;
    }
    const playing = engine.play({ seed, cut, demands, startsAnew: true });
    return (await this.#unlessInterrupted(playing))?.result;
  }

  /**
   * Shrinks a failing run, keeping its proven cause. The way to the smallest
   * run may lead through runs that prove no cause, so a first pass doesn't
   * demand the cause, and a second pass follows only if the cause got lost.
   * Real time allows only one pass, which demands the cause.
   */
  async #shrink(chosen: Played): Promise<Smallest | undefined> {
    const { engine, signal } = this.#context;
    this.#showStep(`Seed ${chosen.seed} fails. Shrinking`);
    const untilMs = performance.now() + this.#plan.shrinkMs;
    const shrink = (cause?: string) =>
      this.#unlessInterrupted(engine.shrink(chosen, {
        maxMs: Math.max(0, Math.round(untilMs - performance.now())),
        signal,
        cause,
        onAttempt: (size) =>
          this.#showStep(`Seed ${chosen.seed} fails. Shrinking: ${size}`),
      }));
    const cause = provenCause(chosen.result);
    if (engine.isRealTime) return await shrink(cause);
    const shrinkResult = await shrink();
    const hasLostCause = shrinkResult !== undefined &&
      !keepsCause(shrinkResult.small.result, cause);
    return hasLostCause ? await shrink(cause) : shrinkResult;
  }

  /**
   * Looks for the thread switch that a failure needs, which may take minutes.
   * Skips that for a data race, and for an error that names its line, unless the
   * user wants all details. In virtual time, it also skips a run that is slow,
   * or doesn't repeat exactly.
   *
   * @param replay The result of playing the run again, if that was done.
   */
  async #findSwitch(
    run: Played,
    replay: TestResult | undefined,
  ): Promise<Played | undefined> {
    const { engine, signal } = this.#context;
    const isRepeatable = replay !== undefined && isSameRun(run.result, replay);
    if (!engine.isRealTime && (run.isSlow || !isRepeatable)) return undefined;
    if (this.#plan.skipsExperiments) return undefined;
    if (!engine.findSwitch || hasOnlyRaces(run.result)) return undefined;
    // Any change of timing changes an election run's leaders, so it proves nothing.
    if (run.options.forcesElections) return undefined;
    const { races = [], hasPauses } = run.result;
    const isThorough = this.#plan.isVerbose && races.length === 0;
    const error = findLeadingError(run.result);
    if (hasStack(error) && !isThorough) {
      const notes = [...run.notes ?? [], SWITCH_NOT_TESTED];
      return hasPauses ? { ...run, notes } : undefined;
    }
    this.#showStep(
      `Seed ${run.seed} fails. Testing whether it needs a thread switch`,
    );
    return await this.#unlessInterrupted(engine.findSwitch(run, signal));
  }

  /**
   * Compares a failure with runs within the limits of the challenge. Without a
   * challenge, a run with all kinds of faults is compared with runs that have
   * only partitions.
   */
  async #compareWithMilderRuns(run: Played): Promise<Beyond | undefined> {
    const context = this.#context;
    const { challenge, drawsAllFaults } = this.#plan;
    if (context.signal.aborted) return undefined;
    if (!challenge && !drawsAllFaults) return undefined;
    const other = challenge ? "the challenge" : "runs with only partitions";
    this.#showStep(`Seed ${run.seed} fails. Comparing it with ${other}`);
    const comparing = challenge
      ? beyondChallenge(run, challenge, context)
      : beyondPartitions(run, context);
    // An error in those runs is no reason to lose the failure.
    return await comparing.catch(() => undefined);
  }

  #partitionsHint(run: Played): string[] {
    return this.#plan.drawsAllFaults ? partitionsHint(run, this.#context) : [];
  }

  #showStep(step: string): void {
    const { engine, progress } = this.#context;
    this.#step = step;
    progress(stepText(step, this.#elapsedMs(), engine.slowRun?.()));
  }

  #unlessInterrupted<T>(promise: Promise<T>): Promise<T | undefined> {
    return promise.catch((error) => {
      if (this.#context.signal.aborted) return undefined;
      throw error;
    });
  }

  #elapsedMs(): number {
    return performance.now() - this.#startedAt;
  }
}

/** Whether a run ended in an error that names its line, and whose fix Gyre knows. */
function hasKnownError(result: TestResult): boolean {
  const error = findLeadingError(result);
  if (!hasStack(error)) return false;
  return (findKnownFix(error?.text) ?? remedyMissingEntry(result)) !==
    undefined;
}

/**
 * Ends a search with the simulator's statistics. The usual verdict comes before
 * them only if it has reservations beyond the general warnings.
 */
function withStatistics(
  { lines, passes }: Statistics,
  { verdict, opening, reservations }: Pass,
  last: Played,
  seeds: Seeds,
): EndWithText {
  const warnings = listBuildWarnings(last.options);
  if (!passes) return { outcome: "invalid", lines, reservations: warnings };
  const hasOnlyWarnings = reservations.length === warnings.length;
  if (hasOnlyWarnings) {
    const closing = [
      ...describeElections(seeds.elections, reservations),
      ...describeRestoreGap(last, seeds),
    ];
    return { outcome: "valid", lines: [...lines, ...closing], reservations };
  }
  return {
    outcome: "valid",
    lines: [`${verdict}.`, ...opening, ...lines],
    reservations,
  };
}
