/** The steps of `gyre sim`: search, repeat, shrink, explain and store. */
import { writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { blindSpotLine } from "../report/blind_spots.ts";
import { saveTest } from "../report/save.ts";
import {
  changeLines,
  differenceLines,
  isWorthShowing,
  problemText,
  runLines,
  sizeOfRun,
} from "../report/short_run.ts";
import { createStore, type StoredResults } from "../report/store.ts";
import { summaryOf } from "../report/summary.ts";
import { coloured } from "../report/terminal.ts";
import type { TestResult } from "../runner/result.ts";
import { raceKey } from "../runner/threads/races.ts";
import { stringifyExact } from "../util/exact_json.ts";
import { plural } from "../util/plural.ts";
import { beyondChallenge, type SearchedChallenge } from "./beyond_challenge.ts";
import type { Engine, Played, Smallest } from "./engine.ts";
import { failureKind, hasOnlyRaces } from "./judge.ts";
import { CROWDED } from "./programs/draw_run.ts";
import { MAX_RUNS } from "./real_time/engine.ts";
import { type SeedPlan, Seeds } from "./seeds.ts";
import { StatusLine } from "./status_line.ts";

/** The largest number of lines of a timeline in the terminal, and in the report. */
const TERMINAL_STEPS = 30;
const REPORT_STEPS = 300;
const INTERRUPTED = 130;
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
  /** The exit code if there is no verdict. */
  noVerdictCode: number;
  /** Whether to print one line of JSON instead of text. */
  json: boolean;
}

/** The surroundings of a {@linkcode Search}. */
export interface SearchContext {
  engine: Engine;
  /** Returns an engine that detects data races, if `engine` can't. */
  forRaces?: ((signal: AbortSignal) => Promise<Engine | undefined>) | undefined;
  /** The number of runs that the engine plays at once. */
  width: number;
  /** Returns the user's command with other values for some flags. */
  commandWith(flags: Record<string, string | undefined>): string;
  /** Aborts when the user interrupts. The engine's runs then reject. */
  signal: AbortSignal;
  print(line: string): void;
  /** The directory that contains `store`. */
  directory: string;
}

/** One use of `gyre sim`. */
export class Search {
  readonly #plan: SearchPlan;
  #context: SearchContext;
  readonly #seeds: Seeds;
  readonly #startedAt: number = performance.now();
  /** The lines so far. */
  readonly #text: string[] = [];
  #stored: (StoredResults & { directory: string }) | undefined;

  constructor(plan: SearchPlan, context: SearchContext) {
    this.#plan = plan;
    this.#context = context;
    this.#seeds = new Seeds(plan, context.engine);
  }

  /** Returns the exit code. */
  async run(): Promise<number> {
    const { firstSeed, noVerdictCode, json } = this.#plan;
    const verdict = await this.#search();
    const { passed, failed } = this.#seeds;
    const code = this.#context.signal.aborted
      ? INTERRUPTED
      : { valid: 0, invalid: 1, failed: 1, unknown: noVerdictCode }[verdict];
    if (!json) return code;
    this.#context.print(stringifyExact({
      verdict,
      passed: code === 0,
      seeds: { first: firstSeed, passed, failed },
      text: this.#text,
      run: this.#stored,
    }));
    return code;
  }

  async #search(): Promise<TestResult["outcome"]> {
    const { engine, width, signal } = this.#context;
    const seeds = this.#seeds;
    const status = new StatusLine();
    const showProgress = () => {
      const { passed, failed: { length } } = seeds;
      const others = length === 0 ? "" : `, ${length} did not`;
      status.show(`${passed}${this.#ofTotal()} seeds passed${others}`);
    };
    status.show("Starting the nodes");
    const first = await this.#unlessInterrupted(seeds.run(width, showProgress))
      .finally(() => status.end());
    const found = first?.result.outcome === "valid"
      ? await this.#unlessInterrupted(this.#searchRaces(first))
      : first;
    if (found === undefined || engine.isRealTime && signal.aborted) {
      this.#say([`Interrupted after ${plural(seeds.passed, "passed seed")}.`]);
      return "unknown";
    }
    const statistics = engine.statistics?.(this.#elapsedMs() / 1000);
    if (statistics) this.#say(statistics.lines);
    const { outcome } = found.result;
    if (outcome === "valid") {
      if (statistics) return statistics.passes ? "valid" : "invalid";
      this.#passed(found);
      return outcome;
    }
    const others = seeds.failed.filter((seed) => seed !== found.seed);
    if (this.#plan.playsAll && others.length > 0) {
      this.#say([`Other seeds that did not pass: ${others.join(", ")}`]);
    }
    if (statistics) this.#say([""]);
    if (outcome !== "unknown") await this.#failed(found);
    else {
      this.#noVerdict(found);
      if (this.#plan.offersRealTime) this.#say([realTimeLine(this.#context)]);
    }
    return outcome;
  }

  /** Plays crowded runs with a race detector. If one has a race, the search goes on with it and its engine. */
  async #searchRaces(passed: Played): Promise<Played> {
    const { forRaces, signal } = this.#context;
    const engine = await forRaces?.(signal);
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
    const { passed, tallies, hints, coverage } = this.#seeds;
    const sum = (field: "ok" | "sent") =>
      [...tallies.values()].reduce((sum, tally) => sum + tally[field], 0);
    const seconds = (this.#elapsedMs() / 1000).toFixed(1);
    const who = passed === 1 ? `Seed ${last.seed}` : `All ${passed} seeds`;
    const lines = [
      `${who} passed in ${seconds} s. ${sum("ok")} of ${
        plural(sum("sent"), "request")
      } succeeded.`,
      ...this.#fewSeedsLines(),
      ...[...hints.values()].sort((a, b) => a.seed - b.seed).flatMap(
        ({ seed, text }) => {
          const [first, ...rows] = text.split("\n");
          return [
            `Hint: in seed ${seed}, ${first}${rows.length > 0 ? "" : "."}`,
            ...rows.map((row) => `  ${row}`),
          ];
        },
      ),
      ...coverage ? [blindSpotLine(coverage, this.#plan.forNative)] : [],
    ];
    if (this.#plan.seeds === 1) this.#show(last, () => lines);
    else this.#say(lines, "valid");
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
    if (!isWorthShowing(run.result)) return this.#say([headline], "unknown");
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
    const { passed, onlyRaced } = this.#seeds;
    const { repeats } = small;
    const notes = [
      ...hasOnlyRaces(small.result) && passed + onlyRaced > 1
        ? [`No other check failed in ${passed + onlyRaced} seeds.`]
        : [],
      ...changeLines(found.result, small.result),
      ...shrinks ? await this.#beyondChallenge(small) : [],
      ...isCutShort
        ? ["A smaller run may exist: --shrink-seconds allows more time."]
        : [],
      ...again ? differenceLines(small.result, again) : [],
      ...repeats
        ? [
          `This run failed again in ${repeats.failed} of ${repeats.of} attempts.`,
        ]
        : [],
    ];
    const total = firstSeed === 1 && !small.demands.onlyRaces
      ? this.#ofTotal()
      : "";
    this.#show(small, (steps) => [
      `Seed ${small.seed}${total} fails: ${problemText(small.result)}.`,
      ...small.hangs ? [] : [
        `${small.cut === found.cut ? "The run" : "Smallest failing run"}: ${
          sizeOfRun(small)
        }`,
        ...runLines(this.#withAllRaces(small), steps),
      ],
      ...notes,
    ]);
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
    const { engine, signal } = this.#context;
    const status = new StatusLine();
    const shrinking = engine.shrink(found, {
      maxMs: this.#plan.shrinkMs,
      signal,
      onAttempt: (size) =>
        status.show(`Seed ${found.seed} fails. Shrinking: ${size}`),
    });
    return this.#unlessInterrupted(shrinking).finally(() => status.end());
  }

  async #beyondChallenge(run: Played): Promise<string[]> {
    const { engine, width, signal } = this.#context;
    const { challenge } = this.#plan;
    if (challenge === undefined || signal.aborted) return [];
    const status = new StatusLine();
    status.show(`Seed ${run.seed} fails. Comparing it with the challenge`);
    // An error in those runs is no reason to lose the failure.
    return await beyondChallenge(run, challenge, engine, width)
      .catch(() => []).finally(() => status.end());
  }

  /**
   * Prints and stores a run, and says how to repeat it.
   *
   * @param linesOf Returns its text, with a timeline of at most so many lines.
   */
  #show(run: Played, linesOf: (steps: number) => string[]): void {
    const { engine, commandWith, directory: parent } = this.#context;
    const { seed, demands, options, result } = run;
    const text = linesOf(TERMINAL_STEPS);
    this.#say(text, result.outcome);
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
    let details = "";
    try {
      const { directory, shown } = createStore(options.workload, parent);
      writeLogs(directory, run);
      saveTest(
        directory,
        stored,
        result,
        options.nodeIds,
        linesOf(REPORT_STEPS),
      );
      this.#stored = { ...stored, directory };
      details = `Details: ${relative(parent, join(shown, "index.html"))}    `;
    } finally {
      this.#say([`${details}Repeat: ${command}`]);
    }
  }

  /** Prints lines. The first one has the colour of an outcome. */
  #say(lines: readonly string[], outcome?: TestResult["outcome"]): void {
    this.#text.push(...lines);
    if (this.#plan.json) return;
    const [first = "", ...rest] = lines;
    const headline = outcome ? coloured(first, outcome) : first;
    this.#context.print([headline, ...rest].join("\n"));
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
