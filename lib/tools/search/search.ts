/** The steps of `gyre sim`: search, repeat, shrink, explain and store. */
import { relative } from "node:path";
import { provenCause } from "../diagnosis/case.ts";
import type { Store, StoredResults } from "../report/store/store.ts";
import {
  type CommandResult,
  detailsLines,
  LateError,
} from "../report/terminal/command_result.ts";
import { blindSpotLine } from "../report/text/blind_spots.ts";
import { briefErrorsText } from "../report/text/pass_caveats.ts";
import { isSameRun, isWorthShowing } from "../report/text/short_run.ts";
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
import { recordOf, type RunRecord, type SearchFacts } from "./record.ts";
import { Seeds } from "./seeds.ts";
import {
  failureFrame,
  failureRemarks,
  noVerdictFrame,
  noVerdictLine,
  noWriteText,
  passLines,
  progressText,
  realTimeLine,
  stepText,
  uncheckedOf,
} from "./words.ts";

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
  invocation: SearchFacts["invocation"];
  /** Aborts when the user interrupts. The engine's runs then reject. */
  signal: AbortSignal;
  /** Describes the present step. */
  progress(text: string): void;
  /** Whether other runs may replace the link `store/latest`. */
  isRow: boolean;
  /** The directory that contains `store`. */
  directory: string;
}

export interface SearchResult extends CommandResult {
  json: {
    verdict: TestResult["outcome"];
    passed: boolean;
    seeds: { first: number; passed: number; failed: readonly number[] };
    text: readonly string[];
    run: StoredResults & { directory: string; shown: undefined } | undefined;
  };
}

/** One use of `gyre sim`. */
export class Search {
  readonly #plan: SearchPlan;
  #context: SearchContext;
  readonly #seeds: Seeds;
  readonly #startedAt: number = performance.now();
  /** The lines so far, and the index of the verdict among them. */
  readonly #text: string[] = [];
  #headline = 0;
  #step = "";
  #unchecked: string[] | undefined;
  #record: RunRecord | undefined;

  constructor(plan: SearchPlan, context: SearchContext) {
    this.#plan = plan;
    this.#context = context;
    this.#seeds = new Seeds(plan, context.engine);
  }

  /** The run that the verdict shows, if any. */
  get record(): RunRecord | undefined {
    return this.#record;
  }

  /** @throws {LateError} */
  async run(): Promise<SearchResult> {
    const timer = setInterval(() => this.#progress(this.#step), PROGRESS_MS);
    const verdict = await this.#search().finally(() => clearInterval(timer));
    try {
      return this.#result(
        verdict,
        await this.#record?.save(this.#context.directory),
      );
    } catch (error) {
      throw new LateError(this.#result(verdict), error);
    }
  }

  #result(
    verdict: TestResult["outcome"],
    stored?: StoredResults & Store,
  ): SearchResult {
    const { firstSeed, noVerdictGrade } = this.#plan;
    const { signal, isRow, directory: parent } = this.#context;
    const { passed, failed, errorReplies } = this.#seeds;
    const own = verdict === "unknown" ? noVerdictGrade : verdict;
    const grade = signal.aborted ? "interrupted" : own;
    const shown = this.#record?.run.result;
    const diagnosis = this.#record?.test.stored.diagnosis;
    const details = {
      files: shown?.files,
      directory: stored &&
        relative(parent, isRow ? stored.directory : stored.shown()),
      repeat: this.#record?.test.repeat,
    };
    const errors = grade === "valid" && errorReplies.length > 0
      ? ` ${briefErrorsText(errorReplies)}.`
      : "";
    return {
      grade,
      summary: this.#text[this.#headline]! + errors,
      lines: this.#text,
      headline: this.#headline,
      unchecked: this.#unchecked && blindSpotLine(this.#unchecked),
      blindSpots: this.#unchecked,
      failureKind: diagnosis?.cause?.kind ?? (shown && failureKind(shown)),
      ...details,
      nextSteps: this.#record?.test.nextSteps,
      nodeError: diagnosis?.nodeError,
      json: {
        verdict,
        passed: grade === "valid",
        seeds: { first: firstSeed, passed, failed },
        text: [...this.#text, ...detailsLines(details)],
        run: stored && { ...stored, shown: undefined },
      },
    };
  }

  async #search(): Promise<TestResult["outcome"]> {
    const { engine, width, signal } = this.#context;
    const seeds = this.#seeds;
    const showProgress = () => this.#progress(progressText(seeds, this.#plan));
    showProgress();
    const first = await this.#unlessInterrupted(seeds.run(width, showProgress));
    const found = first?.result.outcome === "valid"
      ? await this.#unlessInterrupted(this.#searchRaces(first))
      : first;
    if (found === undefined || engine.isRealTime && signal.aborted) {
      this.#conclude([
        `Interrupted after ${plural(seeds.passed, "passed seed")}.`,
      ]);
      return "unknown";
    }
    const statistics = engine.statistics?.(this.#elapsedMs() / 1000);
    if (statistics) this.#text.push(...statistics.lines);
    const { outcome } = found.result;
    if (outcome === "valid") {
      if (seeds.withoutWrites === seeds.passed) {
        this.#noWrite(found);
        return "unknown";
      }
      if (statistics) return statistics.passes ? "valid" : "invalid";
      this.#passed(found);
      return outcome;
    }
    const others = seeds.failed.filter((seed) => seed !== found.seed);
    if (this.#plan.playsAll && others.length > 0) {
      this.#text.push(`Other seeds that did not pass: ${others.join(", ")}`);
    }
    if (statistics) this.#text.push("");
    if (outcome !== "unknown") await this.#failed(found);
    else {
      this.#noVerdict(found);
      if (this.#plan.offersRealTime) {
        this.#text.push(realTimeLine(this.#context.commandWith));
      }
    }
    return outcome;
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

  #passed(last: Played): void {
    const lines = passLines(last, this.#seeds, this.#plan, this.#elapsedMs());
    this.#unchecked = uncheckedOf(last, this.#seeds, this.#plan);
    if (this.#plan.seeds !== 1) return this.#conclude(lines);
    const unchecked = ["other seeds (use --seeds)", ...this.#unchecked ?? []];
    this.#show(last, {
      frameOf: () => ({ opening: lines, isComplete: true }),
      unchecked,
    });
  }

  #noWrite(last: Played): void {
    const failure = noWriteText(this.#seeds);
    const run: Played = {
      ...last,
      result: { ...last.result, outcome: "unknown", failure },
    };
    this.#show(run, { frameOf: noVerdictFrame.bind(null, run) });
  }

  #noVerdict(run: Played): void {
    if (!isWorthShowing(run.result)) this.#conclude([noVerdictLine(run)]);
    else {
      const notes = [...run.notes ?? [], ...this.#partitionsHint(run)];
      this.#show(run, {
        frameOf: noVerdictFrame.bind(null, { ...run, notes }),
      });
    }
  }

  async #failed(found: Played): Promise<void> {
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
    this.#show(shown, {
      frameOf: failureFrame.bind(null, failure, this.#seeds, this.#plan),
      remarks: [
        ...beyond.opening ?? [],
        ...failureRemarks(failure, this.#seeds),
      ],
    });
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
   * The way to the smallest run may nextSteps through runs that prove no cause. So the cause is demanded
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

  /** Makes a run the result, which will be stored with the command that repeats it. */
  #show(
    run: Played,
    words: Pick<SearchFacts, "frameOf" | "remarks" | "unchecked">,
  ): void {
    const { engine, commandWith, invocation } = this.#context;
    const flags = {
      seed: String(run.seed),
      ...engine.flagsOf(run),
      "must-succeed": run.demands.mustSucceed,
    };
    const { challenge } = this.#plan;
    const elapsedMs = this.#elapsedMs();
    this.#record = recordOf(run, {
      command: commandWith(flags),
      flags,
      challenge,
      elapsedMs,
      invocation,
      ...words,
    });
    this.#conclude(this.#record.test.stored.text);
  }

  #progress(step: string): void {
    const { engine, progress } = this.#context;
    this.#step = step;
    progress(stepText(step, this.#elapsedMs(), engine.slowRun?.()));
  }

  /** Adds lines, of which the first is the verdict. */
  #conclude(lines: readonly string[]): void {
    this.#headline = this.#text.length;
    this.#text.push(...lines);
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
