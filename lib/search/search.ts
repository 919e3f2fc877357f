/** The steps of `gyre sim`: search, repeat, shrink, explain and store. */
import { writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { leadOf } from "../inspect/lead.ts";
import { WORKLOADS } from "../maelstrom/workloads.ts";
import { blindSpotLine } from "../report/text/blind_spots.ts";
import {
  type CommandResult,
  detailsLines,
  type Grade,
  LateError,
  type Lead,
  type NodeError,
} from "../report/terminal/command_result.ts";
import { NOTHING_CUT, replicationHints } from "../report/analysis/hints.ts";
import { saveTest } from "../report/store/save.ts";
import {
  changeLines,
  differenceLines,
  isWorthShowing,
  problemText,
  runLines,
  sizeOfRun,
} from "../report/text/short_run.ts";
import {
  createStore,
  type Store,
  type StoredResults,
} from "../report/store/store.ts";
import { summaryOf } from "../report/analysis/summary.ts";
import { TimedLogs } from "../report/store/timed_logs.ts";
import type { TestResult } from "../runner/result.ts";
import { raceKey } from "../runner/threads/races.ts";
import { plural } from "../util/plural.ts";
import { nodeErrorOf } from "../report/analysis/node_error.ts";
import { problemsOf } from "../report/analysis/test_causes.ts";
import { beyondChallenge, type SearchedChallenge } from "./beyond_challenge.ts";
import type { Engine, Played, Smallest } from "./engine.ts";
import { failureKind, hasOnlyRaces } from "./judge.ts";
import { CROWDED } from "./programs/draw_run.ts";
import { MAX_RUNS } from "./real_time/engine.ts";
import { type SeedPlan, Seeds } from "./seeds.ts";

/** The largest number of lines of a timeline in the terminal, and in the report. */
const TERMINAL_STEPS = 30;
const REPORT_STEPS = 300;
/** A search that passes with fewer seeds says so. */
const ENOUGH_SEEDS = 100;
/** The time in which runs with a race detector start, after a search without one. */
const RACES_MS = 3000;

/** The search that a command line asks for. */
export interface SearchPlan extends SeedPlan {
  /** The time for shrinking; 0 skips it. */
  shrinkMs: number;
  challenge: SearchedChallenge | undefined;
  /** The change after which virtual time could run native programs, if it can't. */
  forNative?: string | undefined;
  /** Whether `--real-time` is the next step if there is no verdict. */
  offersRealTime?: boolean;
  /** The grade if there is no verdict. */
  noVerdictGrade: Grade;
  /** Whether to print one line of JSON instead of text. */
  json: boolean;
}

/** The surroundings of a {@linkcode Search}. */
export interface SearchContext {
  engine: Engine;
  /** Returns an engine that detects data races, if `engine` can't. */
  forRaces?: (() => Promise<Engine | undefined>) | undefined;
  /** The number of runs that the engine plays at once. */
  width: number;
  /** Returns the user's command with other values for some flags. */
  commandWith(flags: Record<string, string | undefined>): string;
  /** Aborts when the user interrupts. The engine's runs then reject. */
  signal: AbortSignal;
  /** Describes the present step. */
  progress(text: string): void;
  /** Whether other runs may replace the link `store/latest`. */
  isRow: boolean;
  /** The directory that contains `store`. */
  directory: string;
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
  /** Stores the run that the lines show. */
  #save: (() => StoredResults & Store) | undefined;
  #repeat: string | undefined;
  #lead: Lead | undefined;
  #nodeError: NodeError | undefined;

  constructor(plan: SearchPlan, context: SearchContext) {
    this.#plan = plan;
    this.#context = context;
    this.#seeds = new Seeds(plan, context.engine);
  }

  /** @throws {LateError} */
  async run(): Promise<CommandResult> {
    const verdict = await this.#search();
    try {
      return this.#result(verdict, this.#save?.());
    } catch (error) {
      throw new LateError(this.#result(verdict), error);
    }
  }

  #result(
    verdict: TestResult["outcome"],
    stored?: StoredResults & Store,
  ): CommandResult {
    const { firstSeed, noVerdictGrade } = this.#plan;
    const { signal, isRow, directory: parent } = this.#context;
    const { passed, failed } = this.#seeds;
    const own = verdict === "unknown" ? noVerdictGrade : verdict;
    const grade = signal.aborted ? "interrupted" : own;
    const details = {
      directory: stored &&
        relative(parent, isRow ? stored.directory : stored.shown()),
      repeat: this.#repeat,
    };
    return {
      grade,
      summary: this.#text[this.#headline]!,
      lines: this.#text,
      headline: this.#headline,
      ...details,
      lead: this.#lead,
      nodeError: this.#nodeError,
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
    const { engine, width, signal, progress } = this.#context;
    const seeds = this.#seeds;
    const showProgress = () => {
      const { passed, failed: { length } } = seeds;
      const others = length === 0 ? "" : `, ${length} did not`;
      progress(`${passed}${this.#ofTotal()} seeds passed${others}`);
    };
    progress("Starting the nodes");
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
        this.#text.push(realTimeLine(this.#context));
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
    if (found.result.outcome === "valid") return passed;
    for (const [key, race] of seeds.races) races.set(key, race);
    this.#context = { ...this.#context, engine };
    return found;
  }

  #passed(last: Played): void {
    const { passed, tallies, hints, coverage, exercised } = this.#seeds;
    const sum = (field: "ok" | "sent") =>
      [...tallies.values()].reduce((sum, tally) => sum + tally[field], 0);
    const seconds = (this.#elapsedMs() / 1000).toFixed(1);
    const { waitMs = 0 } = this.#seeds.warmUp ?? {};
    const { workload } = last.options;
    const { unchecked } = WORKLOADS[workload]?.create(last.options) ?? {};
    const who = passed === 1 ? `Seed ${last.seed}` : `All ${passed} seeds`;
    const lines = [
      `${who} passed in ${seconds} s. ${sum("ok")} of ${
        plural(sum("sent"), "request")
      } succeeded.`,
      ...this.#fewSeedsLines(),
      ...waitMs > 0
        ? [
          `The nodes don't serve at once, so most seeds wait ${
            waitMs / 1000
          } s before their first request.`,
        ]
        : [],
      ...[...hints.values()].sort((a, b) => a.seed - b.seed).flatMap(
        ({ seed, text }) => {
          const [first, ...rows] = text.split("\n");
          return [
            `Hint: in seed ${seed}, ${first}${rows.length > 0 ? "" : "."}`,
            ...rows.map((row) => `  ${row}`),
          ];
        },
      ),
      ...replicationHints(exercised).map((hint) => `Hint: ${hint}.`),
      ...exercised.cutsNothing ? [NOTHING_CUT] : [],
      ...coverage
        ? [blindSpotLine(coverage, this.#plan.forNative, unchecked)]
        : [],
    ];
    if (this.#plan.seeds === 1) this.#show(last, () => lines);
    else this.#conclude(lines);
  }

  /** Warns if time has ended the search after few seeds. */
  #fewSeedsLines(): string[] {
    const { passed } = this.#seeds;
    if (passed >= ENOUGH_SEEDS || this.#plan.maxMs === Infinity) return [];
    const minutes = Math.ceil(this.#elapsedMs() / passed * ENOUGH_SEEDS / 60e3);
    return [
      `That is little for rare bugs, which can need ${ENOUGH_SEEDS} seeds or more. For ${ENOUGH_SEEDS}, add --minutes ${minutes}.`,
    ];
  }

  #noVerdict(run: Played): void {
    const headline = `No verdict for seed ${run.seed}: ${
      problemText(run.result)
    }.`;
    if (!isWorthShowing(run.result)) return this.#conclude([headline]);
    this.#show(run, (steps) => [
      headline,
      `The run: ${sizeOfRun(run)}`,
      ...runLines(run, steps),
    ]);
  }

  async #failed(found: Played): Promise<void> {
    const { firstSeed, cut, shrinkMs } = this.#plan;
    const second = await this.#again(found);
    const shrinks = !cut && shrinkMs > 0 && (this.#context.engine.isRealTime ||
      second !== undefined &&
        failureKind(second) === failureKind(found.result));
    const { small, isCutShort } = shrinks && await this.#shrink(found) ||
      { small: found, isCutShort: false };
    const again = small === found ? second : await this.#again(small);
    const differences = again ? differenceLines(small.result, again) : [];
    const isRepeatable = again !== undefined && differences.length === 0;
    const shown = isRepeatable && await this.#findSwitch(small) || small;
    const { passed, onlyRaced } = this.#seeds;
    const { repeats } = small;
    const notes = [
      ...hasOnlyRaces(small.result) && passed + onlyRaced > 1
        ? [`No other check failed in ${passed + onlyRaced} seeds.`]
        : [],
      ...this.#askedAgainLines(small),
      ...changeLines(found.result, small.result),
      ...shrinks ? await this.#beyondChallenge(small) : [],
      ...isCutShort
        ? ["A smaller run may exist: --shrink-seconds allows more time."]
        : [],
      ...differences,
      ...repeats
        ? [
          `This run failed again in ${repeats.failed} of ${repeats.of} attempts.`,
        ]
        : [],
    ];
    const total = firstSeed === 1 && !small.demands.onlyRaces
      ? this.#ofTotal()
      : "";
    this.#show(shown, (steps) => [
      `Seed ${small.seed}${total} fails: ${problemText(shown.result)}.`,
      ...small.hangs ? [] : [
        `${small.cut === found.cut ? "The run" : "Smallest failing run"}: ${
          sizeOfRun(shown)
        }`,
        ...runLines(this.#withAllRaces(shown), steps),
      ],
      ...notes,
    ]);
  }

  /** Rules out a slow election as the reason why no request of a type has succeeded. */
  #askedAgainLines({ result, demands: { mustSucceed } }: Played): string[] {
    const { periodMs = 0, succeeded = [] } = this.#seeds.warmUp ?? {};
    const seconds = Math.round(periodMs / 1000);
    const isRefused = problemsOf(result)[0]?.kind === "none-succeeded" &&
      !succeeded.includes(mustSucceed!);
    return isRefused && seconds > 0
      ? [
        `Gyre also asked for ${seconds} s on a healthy network, in case the nodes need time to start. None succeeded.`,
      ]
      : [];
  }

  /** Adds the data races that only other runs of the search had. */
  #withAllRaces(run: Played): Played {
    const { races = [] } = run.result;
    const own = new Set(races.map(raceKey));
    const others = [...this.#seeds.races.values()]
      .filter((race) => !own.has(raceKey(race))).sort((a, b) =>
        a.seed - b.seed
      );
    return { ...run, result: { ...run.result, races: [...races, ...others] } };
  }

  /** Plays a run a second time, unless it hangs, differs anyway, or the user has interrupted. */
  async #again(run: Played): Promise<TestResult | undefined> {
    const { engine, signal } = this.#context;
    const { seed, cut, demands, hangs } = run;
    if (hangs || engine.isRealTime || signal.aborted) return undefined;
    const playing = engine.play({ seed, cut, demands });
    return (await this.#unlessInterrupted(playing))?.result;
  }

  #shrink(found: Played): Promise<Smallest | undefined> {
    const { engine, signal, progress } = this.#context;
    const shrinking = engine.shrink(found, {
      maxMs: this.#plan.shrinkMs,
      signal,
      onAttempt: (size) =>
        progress(`Seed ${found.seed} fails. Shrinking: ${size}`),
    });
    return this.#unlessInterrupted(shrinking);
  }

  /** A data race has its lines already. */
  async #findSwitch(run: Played): Promise<Played | undefined> {
    const { engine, signal, progress } = this.#context;
    if (!engine.findSwitch || hasOnlyRaces(run.result)) return undefined;
    progress(
      `Seed ${run.seed} fails. Testing whether it needs a thread switch`,
    );
    return await this.#unlessInterrupted(engine.findSwitch(run, signal));
  }

  async #beyondChallenge(run: Played): Promise<string[]> {
    const { engine, width, signal, progress } = this.#context;
    const { challenge } = this.#plan;
    if (challenge === undefined || signal.aborted) return [];
    progress(`Seed ${run.seed} fails. Comparing it with the challenge`);
    // An error in those runs is no reason to lose the failure.
    return await beyondChallenge(run, challenge, engine, width)
      .catch(() => []);
  }

  /**
   * Makes a run the result, which will be stored with the command that repeats it.
   *
   * @param linesOf Returns its text, with a timeline of at most so many lines.
   */
  #show(run: Played, linesOf: (steps: number) => string[]): void {
    const { engine, commandWith, directory: parent } = this.#context;
    const { seed, demands, options, result } = run;
    const text = linesOf(TERMINAL_STEPS);
    this.#conclude(text);
    const command = commandWith({
      seed: String(seed),
      ...engine.flagsOf(run),
      "must-succeed": demands.mustSucceed,
    });
    // The limits of a challenge don't apply to a short run.
    const grading = { args: [], challenge: undefined, strict: false };
    const summary = summaryOf(result, options, grading, this.#elapsedMs());
    const { challenge: chosen } = this.#plan;
    const challenge = chosen && { id: chosen.id, changed: chosen.changed };
    const stored = { ...summary, command, seed, challenge, text };
    this.#repeat = command;
    const logs = new TimedLogs(run.logs);
    if (!summary.passed) {
      this.#lead = leadOf(result, options, summary, logs);
      this.#nodeError = nodeErrorOf(result);
    }
    this.#save = () => {
      const store = createStore(options.workload, parent);
      const report = linesOf(REPORT_STEPS);
      writeLogs(store.directory, run);
      saveTest(store.directory, stored, result, options, logs, report);
      return { ...stored, ...store };
    };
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

  /** Returns the words after a count of seeds, such as " of 100". */
  #ofTotal(): string {
    const { seeds, maxMs } = this.#plan;
    return seeds > 1 && maxMs === Infinity ? ` of ${seeds}` : "";
  }

  #elapsedMs(): number {
    return performance.now() - this.#startedAt;
  }
}

/** Returns the next step after virtual time has given no verdict. */
export function realTimeLine(
  { commandWith }: Pick<SearchContext, "commandWith">,
): string {
  return `To search in real time: ${
    commandWith({ date: undefined, "real-time": "" })
  }`;
}

function writeLogs(directory: string, { options, logs }: Played): void {
  for (const id of options.nodeIds) {
    const lines = logs.filter(({ node }) => node === id);
    const log = lines.map(({ text }) => `${text}\n`).join("");
    writeFileSync(join(directory, "node-logs", `${id}.log`), log);
  }
}
