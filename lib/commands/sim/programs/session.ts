/** The steps of `gyre sim --bin`: search, repeat, shrink, explain and store. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { saveTest } from "../../../report/save.ts";
import {
  differenceLines,
  problemText,
  runLines,
  sizeText,
  stormLines,
} from "../../../report/short_run.ts";
import { createStore } from "../../../report/store.ts";
import { summaryOf } from "../../../report/summary.ts";
import { coloured } from "../../../report/terminal.ts";
import { type Cut, cutRun, partsOf } from "../../../search/programs/cut_run.ts";
import { firstDifference } from "../../../runner/difference.ts";
import {
  drawRun,
  type ScriptedRun,
} from "../../../search/programs/draw_run.ts";
import { failureKind } from "../../../search/judge.ts";
import type { PlayedRun } from "../../../search/programs/play_run.ts";
import { shrinkRun } from "../../../search/programs/shrink_run.ts";
import { plural } from "../../../util/plural.ts";
import { StatusLine } from "../../../search/status_line.ts";
import type { WorkerError } from "../../../search/watched_worker.ts";
import { repeatArguments, type Search } from "./options.ts";
import { type SeedRun, Seeds } from "./seeds.ts";
import type { Player } from "../../../search/workers.ts";

/** The exit codes, besides that of wrong arguments. */
export const EXIT_CODES = {
  passed: 0,
  failed: 1,
  noVerdict: 3,
  interrupted: 130,
} as const;

/** The surroundings of a {@linkcode Session}. */
export interface SessionContext {
  player: Player;
  /** The command as the user types it, such as "gyre sim". */
  program: string;
  args: readonly string[];
  /** Aborts when the user interrupts. The player's runs then reject. */
  signal: AbortSignal;
  print(line: string): void;
  /** The directory that contains `store`; by default the working directory. */
  directory?: string;
}

/** A seed's run, after a cut. */
interface CutSeed extends SeedRun {
  cut: Cut;
}

/** One use of `gyre sim --bin`. */
export class Session {
  readonly #search: Search;
  readonly #context: SessionContext;
  readonly #startedAt: number = performance.now();

  constructor(search: Search, context: SessionContext) {
    this.#search = search;
    this.#context = context;
  }

  /** Returns the exit code. */
  async run(): Promise<number> {
    const { player, print } = this.#context;
    const seeds = new Seeds(this.#search, player);
    const status = new StatusLine();
    const total = this.#ofTotal();
    status.show("Starting the nodes");
    const ended = await this.#unlessInterrupted(
      seeds.run(() => status.show(`${seeds.passed}${total} seeds passed`)),
    ).finally(() => status.end());
    if (ended === undefined) {
      print(`Interrupted after ${plural(seeds.passed, "passed seed")}.`);
      return EXIT_CODES.interrupted;
    }
    const found = { ...ended, cut: this.#search.cut ?? {} };
    const { outcome } = found.played.result;
    if (outcome === "valid") return this.#passed(seeds, found);
    return outcome === "unknown"
      ? this.#noVerdict(found)
      : await this.#failed(found);
  }

  #passed({ passed, tallies, hint }: Seeds, last: CutSeed): number {
    const sum = (field: "ok" | "sent") =>
      [...tallies.values()].reduce((sum, tally) => sum + tally[field], 0);
    const seconds = (this.#elapsedMs() / 1000).toFixed(1);
    const who = passed === 1 ? `Seed ${last.seed}` : `All ${passed} seeds`;
    const line = `${who} passed in ${seconds} s. ${sum("ok")} of ${
      plural(sum("sent"), "request")
    } succeeded.`;
    const hints = hint === undefined ? [] : [
      `Hint: in seed ${hint.seed}, ${hint.finding.text}. Maelstrom accepts that, but --strict doesn't.`,
    ];
    this.#context.print([coloured(line, "valid"), ...hints].join("\n"));
    if (passed === 1) this.#store(last, [line, ...hints]);
    return EXIT_CODES.passed;
  }

  #noVerdict({ seed, played: { result } }: CutSeed): number {
    const { print } = this.#context;
    print(
      coloured(`No verdict for seed ${seed}: ${result.failure}.`, "unknown"),
    );
    for (const line of stormLines(result)) print(line);
    return EXIT_CODES.noVerdict;
  }

  async #failed(found: CutSeed): Promise<number> {
    const { print, signal } = this.#context;
    const { firstSeed, cut, shrinkMs } = this.#search;
    const total = firstSeed === 1 ? this.#ofTotal() : "";
    const headline = `Seed ${found.seed}${total} fails: ${
      problemText(found.played.result)
    }.`;
    print(coloured(headline, "invalid"));
    let differences = await this.#differences(found);
    const shrinks = differences.length === 0 && !cut && shrinkMs > 0;
    const { small, isCutShort } = shrinks
      ? await this.#shrink(found)
      : { small: found, isCutShort: false };
    if (small.played !== found.played) {
      differences = await this.#differences(small);
    }
    const { result } = small.played;
    const run = this.#runOf(small);
    const size = sizeText(run, result.history);
    const lines = [
      `${shrinks ? "Smallest failing run" : "The run"}: ${size}`,
      ...runLines(run, result),
      ...isCutShort
        ? ["A smaller run may exist: --shrink-seconds allows more time."]
        : [],
      ...differences,
    ];
    lines.forEach((line) => print(line));
    this.#store(small, [headline, ...lines]);
    return signal.aborted ? EXIT_CODES.interrupted : EXIT_CODES.failed;
  }

  /** Plays a run again. Describes the first difference, if there is one. */
  async #differences(run: CutSeed): Promise<string[]> {
    const again = await this.#play(run);
    if (again === undefined) return [];
    const [first, second] = [run.played.result, again.result];
    const difference = firstDifference(first, second);
    return difference === undefined && first.outcome === second.outcome
      ? []
      : differenceLines(difference, second);
  }

  async #shrink(
    found: CutSeed,
  ): Promise<{ small: CutSeed; isCutShort: boolean }> {
    const { space, shrinkMs } = this.#search;
    const whole = drawRun(space, found.seed);
    const kind = failureKind(found.played.result);
    const untilMs = performance.now() + shrinkMs;
    const isLate = () => performance.now() >= untilMs;
    const status = new StatusLine();
    const { cut, failure: played } = await shrinkRun(
      whole,
      { cut: {}, failure: found.played },
      {
        run: async (cut) => {
          // A smaller run that stalls is no reason to lose the failure.
          const played = await this.#play({ ...found, cut }).catch(ignoreStall);
          const isSame = played && failureKind(played.result) === kind;
          return isSame ? played : undefined;
        },
        isOver: () => isLate() || this.#context.signal.aborted,
        onAttempt: (cut) =>
          status.show(`Shrinking: ${sizeText(cutRun(whole, cut))}`),
      },
    ).finally(() => status.end());
    const small = { ...found, cut: shortest(whole, cut), played };
    return { small, isCutShort: isLate() };
  }

  /** Stores a run, and prints where it is and how to repeat it. */
  #store(run: CutSeed, text: readonly string[]): void {
    const { program, args, print, directory: parent } = this.#context;
    const { seed, cut, demands, played: { result, logs } } = run;
    const options = this.#runOf(run);
    const command = `${program} ${
      repeatArguments(args, options, cut, demands)
    }`;
    // The limits of a challenge don't apply to a short run.
    const grading = { args, challenge: undefined, strict: false };
    const summary = summaryOf(result, options, grading, this.#elapsedMs());
    const { directory, shown } = createStore(options.workload, parent);
    for (const node of options.nodeIds) {
      const log = (logs[node] ?? []).map((line) => `${line}\n`).join("");
      writeFileSync(join(directory, "node-logs", `${node}.log`), log);
    }
    const stored = { ...summary, command, seed, text };
    saveTest(directory, stored, result, options.nodeIds);
    print(`Details: ${join(shown, "index.html")}    Repeat: ${command}`);
  }

  #runOf({ seed, cut }: CutSeed): ScriptedRun {
    return cutRun(drawRun(this.#search.space, seed), cut);
  }

  async #play(run: CutSeed): Promise<PlayedRun | undefined> {
    const { player, signal } = this.#context;
    if (signal.aborted) return undefined;
    return await this.#unlessInterrupted(
      player.play(this.#runOf(run), run.demands),
    );
  }

  #unlessInterrupted<T>(promise: Promise<T>): Promise<T | undefined> {
    return promise.catch((error) => {
      if (this.#context.signal.aborted) return undefined;
      throw error;
    });
  }

  /** Returns the words after a count of seeds, such as " of 100". */
  #ofTotal(): string {
    const { seeds } = this.#search;
    return seeds > 1 && seeds < Infinity ? ` of ${seeds}` : "";
  }

  #elapsedMs(): number {
    return performance.now() - this.#startedAt;
  }
}

function ignoreStall(error: WorkerError): undefined {
  if (error.kind !== "stalled") throw error;
}

/** Returns the same cut, without the numbers of requests and faults whose nodes are gone. */
function shortest(run: ScriptedRun, cut: Cut): Cut {
  const { requests, faults } = partsOf(run, cut);
  return {
    ...cut,
    requests: cut.requests && requests,
    faults: cut.faults && faults,
  };
}
