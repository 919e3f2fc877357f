/** The steps of `gyre sim`: search, repeat, shrink and compare. */
import { provenCause } from "../diagnosis/case.ts";
import type {
  SearchFacts,
  SearchResult,
} from "../report/terminal/command_result.ts";
import type { Grade } from "../diagnosis/analysis/ending.ts";
import {
  type Reservation,
  warningsOf,
} from "../diagnosis/analysis/reservations.ts";
import { hasBlindSpot } from "./blind_spots.ts";
import { describePass, type Pass } from "./pass.ts";
import { isSameRun, isWorthShowing, problemText } from "./short_run.ts";
import type { TestResult } from "../runner/result.ts";
import { plural } from "../../util/plural.ts";
import {
  type Beyond,
  beyondChallenge,
  beyondPartitions,
  type ComparisonContext,
  partitionsHint,
} from "./beyond_challenge.ts";
import type { Engine, Played, Smallest, Statistics } from "./engine.ts";
import { failureKind, hasOnlyRaces, keepsCause } from "./judge.ts";
import type { SearchPlan } from "./plan.ts";
import { CROWDED } from "./programs/draw_run.ts";
import { MAX_RUNS } from "./real_time/engine.ts";
import { Seeds } from "./seeds.ts";
import {
  failureWords,
  noVerdictWords,
  noWriteText,
  progressText,
  realTimeLine,
  stepText,
} from "./words.ts";
import { type Statement, statementLines } from "../diagnosis/words/note.ts";
import type { SearchWords } from "../diagnosis/examine.ts";

/** The time in which runs with a race detector start, after a search without one. */
const RACES_MS = 3000;

/** The time between updates of the progress line, in ms. */
const PROGRESS_MS = 500;

/** The surroundings of a {@linkcode Search}. */
export interface SearchContext extends ComparisonContext {
  /** Returns an engine that detects data races, if `engine` can't. */
  forRaces?: (() => Promise<Engine | undefined>) | undefined;
  /** Says how to get the race detector, if Gyre has tried to build the program with it. */
  adviseOnRaces?: (() => Promise<string>) | undefined;
  /** Returns the user's command with other values for some flags. */
  commandWith(flags: Record<string, string | undefined>): string;
  /** Aborts when the user interrupts. The engine's runs then reject. */
  signal: AbortSignal;
  /** Describes the present step. */
  progress(text: string): void;
}

/** The run that a search shows. */
export interface FoundRun {
  played: Played;
  words: SearchWords;
  /** The flags that select it. */
  flags: Record<string, string | undefined>;
  elapsedMs: number;
  /** The parts of the result that the search as a whole decides. */
  searched: { facts: SearchFacts; grade: Grade };
}

/** The end of a search that has no run to show. */
interface Told {
  verdict: TestResult["outcome"];
  lines: readonly Statement[];
  reservations: readonly Reservation[];
}

/** The end of a search that shows a run. */
interface Shown {
  verdict: TestResult["outcome"];
  run: Played;
  words: SearchWords;
}

/** One use of `gyre sim`. */
export class Search {
  readonly #plan: SearchPlan;
  #context: SearchContext;
  readonly #seeds: Seeds;
  readonly #startedAt: number = performance.now();
  /** The lines before the verdict. */
  readonly #preface: string[] = [];
  #step = "";
  #blindSpots: readonly string[] = [];

  constructor(plan: SearchPlan, context: SearchContext) {
    this.#plan = plan;
    this.#context = context;
    this.#seeds = new Seeds(plan, context.engine);
  }

  async run(): Promise<SearchResult | FoundRun> {
    const timer = setInterval(() => this.#progress(this.#step), PROGRESS_MS);
    const end = await this.#search().finally(() => clearInterval(timer));
    const { firstSeed, noVerdictGrade } = this.#plan;
    const { signal, engine } = this.#context;
    const { passed, failed } = this.#seeds;
    const { verdict } = end;
    const own = verdict === "unknown" ? noVerdictGrade : verdict;
    const grade: Grade = signal.aborted ? "interrupted" : own;
    const facts: SearchFacts = {
      preface: this.#preface,
      blindSpots: this.#blindSpots,
      verdict,
      seeds: { first: firstSeed, passed, failed },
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
      ...engine.flagsOf(played),
      "must-succeed": played.demands.mustSucceed,
    };
    const elapsedMs = this.#elapsedMs();
    return { played, words, flags, elapsedMs, searched: { facts, grade } };
  }

  async #search(): Promise<Told | Shown> {
    const { engine, width, signal } = this.#context;
    const seeds = this.#seeds;
    const showProgress = () => this.#progress(progressText(seeds, this.#plan));
    showProgress();
    const first = await this.#unlessInterrupted(seeds.run(width, showProgress));
    const found = first?.result.outcome === "valid"
      ? await this.#unlessInterrupted(this.#searchRaces(first))
      : first;
    if (found === undefined || (engine.isRealTime && signal.aborted)) {
      const passed = plural(seeds.passed, "passed seed");
      const summary = `Interrupted after ${passed}.`;
      return { verdict: "unknown", lines: [summary], reservations: [] };
    }
    return await this.#conclude(found);
  }

  /** Describes the search by the run that it has chosen to show. */
  async #conclude(found: Played): Promise<Told | Shown> {
    const { engine } = this.#context;
    const seeds = this.#seeds;
    const statistics = engine.statistics?.(this.#elapsedMs() / 1000);
    const { outcome } = found.result;
    if (outcome === "valid" && seeds.withoutWrites < seeds.passed) {
      const pass = await this.#describePass(found);
      return statistics
        ? withStatistics(statistics, pass, found)
        : this.#passed(found, pass);
    }
    this.#preface.push(...statistics?.lines ?? []);
    if (outcome === "valid") return this.#noWrite(found);
    const others = seeds.failed.filter((seed) => seed !== found.seed);
    if (this.#plan.playsAll && others.length > 0) {
      this.#preface.push(`Other seeds that did not pass: ${others.join(", ")}`);
    }
    if (statistics) this.#preface.push("");
    return outcome === "unknown"
      ? this.#noVerdict(found)
      : await this.#failed(found);
  }

  /** Plays crowded runs with a race detector. If one has a race, the search goes on with it and its engine. */
  async #searchRaces(passed: Played): Promise<Played> {
    const { forRaces, signal } = this.#context;
    const engine = await forRaces?.();
    if (engine === undefined) return passed;
    const demands = { strict: false, onlyRaces: true };
    const limits = { ...CROWDED, seeds: Infinity, maxMs: RACES_MS, demands };
    const seeds = new Seeds({ ...this.#plan, ...limits }, engine);
    const found = await seeds.run(MAX_RUNS, () => {});
    signal.throwIfAborted();
    const { coverage, races } = this.#seeds;
    if (coverage && seeds.coverage?.detectsRaces) coverage.detectsRaces = true;
    if (!found || found.result.outcome === "valid") return passed;
    for (const [key, race] of seeds.races) races.set(key, race);
    this.#seeds.revoke(seeds.failed);
    this.#context = { ...this.#context, engine };
    return found;
  }

  async #describePass(last: Played): Promise<Pass> {
    const [seeds, plan] = [this.#seeds, this.#plan];
    const elapsedMs = this.#elapsedMs();
    const forDetector = hasBlindSpot(seeds.coverage, "data-races")
      ? await this.#context.adviseOnRaces?.()
      : undefined;
    return describePass({ last, seeds, plan, elapsedMs, forDetector });
  }

  #passed(run: Played, { blindSpots, ...words }: Pass): Told | Shown {
    this.#blindSpots = blindSpots;
    if (this.#plan.seeds === 1) return { verdict: "valid", run, words };
    const { verdict, opening, reservations } = words;
    return {
      verdict: "valid",
      lines: [`${verdict}.`, ...opening],
      reservations,
    };
  }

  #noWrite(last: Played): Shown {
    const failure = noWriteText(this.#seeds);
    const run: Played = {
      ...last,
      result: { ...last.result, outcome: "unknown", failure },
    };
    return { verdict: "unknown", run, words: noVerdictWords(run) };
  }

  #noVerdict(run: Played): Told | Shown {
    const words = noVerdictWords(run, this.#partitionsHint(run));
    if (isWorthShowing(run.result)) return { verdict: "unknown", run, words };
    const summary = `${words.verdict}: ${problemText(run.result)}.`;
    const step = this.#plan.offersRealTime
      ? [realTimeLine(this.#context.commandWith)]
      : [];
    const reservations = warningsOf(run.options);
    return { verdict: "unknown", lines: [summary, ...step], reservations };
  }

  async #failed(found: Played): Promise<Shown> {
    this.#progress(`Seed ${found.seed} fails. Playing it again`);
    const second = await this.#again(found);
    const shrinks = this.#mayShrink(found, second);
    const smallest = shrinks ? await this.#shrink(found) : undefined;
    const { small = found, isCutShort = false } = smallest ?? {};

    const again = small === found ? second : await this.#again(small);
    const isRepeatable = again !== undefined && isSameRun(small.result, again);
    const withSwitch = this.#context.engine.isRealTime || isRepeatable
      ? await this.#findSwitch(small)
      : undefined;
    const shown = withSwitch ?? small;

    const compared = shrinks ? await this.#beyondChallenge(small) : undefined;
    const beyond = compared ?? { remarks: this.#partitionsHint(small) };
    const failure = { found, small, shown, isCutShort, again, beyond };
    const words = failureWords(failure, this.#seeds, this.#plan);
    return { verdict: found.result.outcome, run: shown, words };
  }

  /**
   * Decides whether to shrink a failure. A run that was played again must have failed in the same way.
   *
   * @param second The result of playing the run again, if that was done.
   */
  #mayShrink(found: Played, second: TestResult | undefined): boolean {
    const { cut, shrinkMs } = this.#plan;
    if (cut || shrinkMs <= 0) return false;
    // These runs aren't played again.
    if (this.#context.engine.isRealTime || found.isSlow) return true;
    return second !== undefined &&
      failureKind(second) === failureKind(found.result);
  }

  /** Plays a run a second time, unless it hangs, is slow, differs anyway, or the user has interrupted. */
  async #again(run: Played): Promise<TestResult | undefined> {
    const { engine, signal } = this.#context;
    const { seed, cut, demands, hangs, isSlow } = run;
    if (hangs || isSlow || engine.isRealTime || signal.aborted) {
      return undefined;
    }
    const playing = engine.play({ seed, cut, demands });
    return (await this.#unlessInterrupted(playing))?.result;
  }

  /**
   * The way to the smallest run may lead through runs that prove no cause. So the cause is demanded
   * only if it got lost, except in real time, where one attempt takes all the time.
   */
  async #shrink(found: Played): Promise<Smallest | undefined> {
    const { engine, signal } = this.#context;
    this.#progress(`Seed ${found.seed} fails. Shrinking`);
    const untilMs = performance.now() + this.#plan.shrinkMs;
    const shrink = (cause?: string) =>
      this.#unlessInterrupted(engine.shrink(found, {
        maxMs: Math.max(0, Math.round(untilMs - performance.now())),
        signal,
        cause,
        onAttempt: (size) =>
          this.#progress(`Seed ${found.seed} fails. Shrinking: ${size}`),
      }));
    const cause = provenCause(found.result);
    if (engine.isRealTime) return await shrink(cause);
    const smallest = await shrink();
    return !smallest || keepsCause(smallest.small.result, cause)
      ? smallest
      : await shrink(cause);
  }

  /** A data race has its lines already, and so has a crash beside one. */
  async #findSwitch(run: Played): Promise<Played | undefined> {
    const { engine, signal } = this.#context;
    const { races = [], crash } = run.result;
    const hasLines = hasOnlyRaces(run.result) ||
      (races.length > 0 && crash?.stack?.length);
    if (!engine.findSwitch || hasLines) return undefined;
    this.#progress(
      `Seed ${run.seed} fails. Testing whether it needs a thread switch`,
    );
    return await this.#unlessInterrupted(engine.findSwitch(run, signal));
  }

  async #beyondChallenge(run: Played): Promise<Beyond | undefined> {
    const context = this.#context;
    const { challenge, drawsAllFaults } = this.#plan;
    if (context.signal.aborted) return undefined;
    if (!challenge && !drawsAllFaults) return undefined;
    const other = challenge ? "the challenge" : "runs with only partitions";
    this.#progress(`Seed ${run.seed} fails. Comparing it with ${other}`);
    const comparing = challenge
      ? beyondChallenge(run, challenge, context)
      : beyondPartitions(run, context);
    // An error in those runs is no reason to lose the failure.
    return await comparing.catch(() => undefined);
  }

  #partitionsHint(run: Played): string[] {
    return this.#plan.drawsAllFaults ? partitionsHint(run, this.#context) : [];
  }

  #progress(step: string): void {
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

/** The simulator's statistics replace the usual verdict, unless that has something to add. */
function withStatistics(
  { lines, passes }: Statistics,
  { verdict, opening, reservations }: Pass,
  { options }: Played,
): Told {
  const warnings = warningsOf(options);
  if (!passes) return { verdict: "invalid", lines, reservations: warnings };
  if (reservations.length === warnings.length) {
    return { verdict: "valid", lines, reservations };
  }
  return {
    verdict: "valid",
    lines: [`${verdict}.`, ...opening, ...lines],
    reservations,
  };
}
