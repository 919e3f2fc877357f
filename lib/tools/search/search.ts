/** The steps of `gyre sim`: search, repeat, shrink and compare. */
import { provenCause } from "../diagnosis/case.ts";
import type {
  CommandResult,
  Grade,
} from "../report/terminal/command_result.ts";
import { briefErrorsText } from "../diagnosis/words/remarks.ts";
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
import type { Engine, Played, Smallest } from "./engine.ts";
import { failureKind, hasOnlyRaces, keepsCause } from "./judge.ts";
import type { SearchPlan } from "./plan.ts";
import { CROWDED } from "./programs/draw_run.ts";
import { MAX_RUNS } from "./real_time/engine.ts";
import { Seeds } from "./seeds.ts";
import {
  failureWords,
  noVerdictWords,
  noWriteText,
  passWords,
  progressText,
  realTimeLine,
  stepText,
  uncheckedOf,
} from "./words.ts";
import type { Statement } from "../diagnosis/words/note.ts";
import type { SearchWords } from "../diagnosis/examine.ts";

/** The time in which runs with a race detector start, after a search without one. */
const RACES_MS = 3000;

/** The time between updates of the progress line, in ms. */
const PROGRESS_MS = 500;

/** The surroundings of a {@linkcode Search}. */
export interface SearchContext extends ComparisonContext {
  /** Returns an engine that detects data races, if `engine` can't. */
  forRaces?: (() => Promise<Engine | undefined>) | undefined;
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
}

/** The result of a search, or else its run and the parts of the result that the run doesn't decide. */
export type SearchResult =
  | { result: CommandResult }
  | { found: FoundRun; result: Partial<CommandResult> };

/** A verdict without a run, or a run to show. */
type Ending =
  & { verdict: TestResult["outcome"]; summary?: string }
  & ({ lines: readonly Statement[]; summary: string } | {
    run: Played;
    words: SearchWords;
  });

/** One use of `gyre sim`. */
export class Search {
  readonly #plan: SearchPlan;
  #context: SearchContext;
  readonly #seeds: Seeds;
  readonly #startedAt: number = performance.now();
  /** The lines before the verdict. */
  readonly #preface: string[] = [];
  #step = "";
  #blindSpots: string[] | undefined;

  constructor(plan: SearchPlan, context: SearchContext) {
    this.#plan = plan;
    this.#context = context;
    this.#seeds = new Seeds(plan, context.engine);
  }

  async run(): Promise<SearchResult> {
    const timer = setInterval(() => this.#progress(this.#step), PROGRESS_MS);
    const ending = await this.#search().finally(() => clearInterval(timer));
    const { firstSeed, noVerdictGrade } = this.#plan;
    const { signal, engine } = this.#context;
    const { passed, failed } = this.#seeds;
    const { verdict, summary } = ending;
    const own = verdict === "unknown" ? noVerdictGrade : verdict;
    const grade: Grade = signal.aborted ? "interrupted" : own;
    const seeds = { first: firstSeed, passed, failed };
    const result = {
      grade,
      shade: grade,
      preface: this.#preface,
      blindSpots: this.#blindSpots,
      search: { verdict, passed: grade === "valid", seeds },
    };
    if ("lines" in ending) {
      return {
        result: { ...result, summary: ending.summary, lines: ending.lines },
      };
    }
    const { run: played, words } = ending;
    const flags = {
      seed: String(played.seed),
      ...engine.flagsOf(played),
      "must-succeed": played.demands.mustSucceed,
    };
    const found = { played, words, flags, elapsedMs: this.#elapsedMs() };
    return { found, result: { ...result, ...summary && { summary } } };
  }

  async #search(): Promise<Ending> {
    const { engine, width, signal } = this.#context;
    const seeds = this.#seeds;
    const showProgress = () => this.#progress(progressText(seeds, this.#plan));
    showProgress();
    const first = await this.#unlessInterrupted(seeds.run(width, showProgress));
    const found = first?.result.outcome === "valid"
      ? await this.#unlessInterrupted(this.#searchRaces(first))
      : first;
    if (found === undefined || engine.isRealTime && signal.aborted) {
      const summary = `Interrupted after ${
        plural(seeds.passed, "passed seed")
      }.`;
      return { verdict: "unknown", summary, lines: [summary] };
    }
    const statistics = engine.statistics?.(this.#elapsedMs() / 1000);
    const { outcome } = found.result;
    if (outcome === "valid" && seeds.withoutWrites < seeds.passed) {
      if (!statistics) return this.#passed(found);
      const { lines, passes } = statistics;
      const summary = passes ? this.#withErrors(lines[0]!) : lines[0]!;
      return { verdict: passes ? "valid" : "invalid", summary, lines };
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

  #passed(run: Played): Ending {
    const words = passWords(run, this.#seeds, this.#plan, this.#elapsedMs());
    const line = `${words.verdict}.`;
    const summary = this.#withErrors(line);
    this.#blindSpots = uncheckedOf(run, this.#seeds, this.#plan);
    return this.#plan.seeds === 1
      ? { verdict: "valid", summary, run, words }
      : { verdict: "valid", summary, lines: [line, ...words.opening] };
  }

  #withErrors(line: string): string {
    const { errorReplies: errors } = this.#seeds;
    return errors.length > 0 ? `${line} ${briefErrorsText(errors)}.` : line;
  }

  #noWrite(last: Played): Ending {
    const failure = noWriteText(this.#seeds);
    const run: Played = {
      ...last,
      result: { ...last.result, outcome: "unknown", failure },
    };
    return { verdict: "unknown", run, words: noVerdictWords(run) };
  }

  #noVerdict(run: Played): Ending {
    const words = noVerdictWords(run, this.#partitionsHint(run));
    if (isWorthShowing(run.result)) return { verdict: "unknown", run, words };
    const summary = `${words.verdict}: ${problemText(run.result)}.`;
    const step = this.#plan.offersRealTime
      ? [realTimeLine(this.#context.commandWith)]
      : [];
    return { verdict: "unknown", summary, lines: [summary, ...step] };
  }

  async #failed(found: Played): Promise<Ending> {
    const { cut, shrinkMs } = this.#plan;
    this.#progress(`Seed ${found.seed} fails. Playing it again`);
    const second = await this.#again(found);
    const shrinks = !cut && shrinkMs > 0 &&
      (this.#context.engine.isRealTime || found.isSlow ||
        second !== undefined &&
          failureKind(second) === failureKind(found.result));
    const { small, isCutShort } = shrinks && await this.#shrink(found) ||
      { small: found, isCutShort: false };
    const again = small === found ? second : await this.#again(small);
    const isRepeatable = again !== undefined && isSameRun(small.result, again);
    const shown = isRepeatable && await this.#findSwitch(small) || small;
    const beyond = shrinks && await this.#beyondChallenge(small) ||
      { remarks: this.#partitionsHint(small) };
    const failure = { found, small, shown, isCutShort, again, beyond };
    const words = failureWords(failure, this.#seeds, this.#plan);
    return { verdict: found.result.outcome, run: shown, words };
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
      races.length > 0 && crash?.stack?.length;
    if (!engine.findSwitch || hasLines) return undefined;
    this.#progress(
      `Seed ${run.seed} fails. Testing whether it needs a thread switch`,
    );
    return await this.#unlessInterrupted(engine.findSwitch(run, signal));
  }

  async #beyondChallenge(run: Played): Promise<Beyond | undefined> {
    const context = this.#context;
    const { challenge, drawsAllFaults } = this.#plan;
    if (context.signal.aborted || !challenge && !drawsAllFaults) {
      return undefined;
    }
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
