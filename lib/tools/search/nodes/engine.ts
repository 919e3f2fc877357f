/**
 * The search engine for a module given with `--node`, and for Gyre's own nodes.
 * It runs each seed in Gyre's simulator, on a pool of workers.
 */
import { writeFileSync } from "node:fs";
import type { ObservedRun } from "../../source_lines/observed_run.ts";
import type { TestOptions } from "../../runner/options.ts";
import { pathOf } from "../../languages/shared/own_files.ts";
import {
  type DiagramOptions,
  diagrams,
  type LogLevel,
} from "../../../testing/sim/mod.ts";
import { UsageError } from "../../../util/command_line.ts";
import {
  Dropped,
  type Engine,
  type FlagChanges,
  type IsWanted,
  type Played,
  type ShrinkLimits,
  type Smallest,
  type Statistics,
  type Trial,
} from "../engine.ts";
import { rangesText } from "../ranges_text.ts";
import { WorkloadError } from "../../modules/workload_error.ts";
import { isStall, type WatchedWorker, WorkerError } from "../watched_worker.ts";
import type { Workers } from "../workers.ts";
import { toModuleUrl } from "./load.ts";
import { type Choices, CUSTOM } from "./plan.ts";
import { Tables } from "./tables.ts";
import type { RunResult, ShrinkResult, Task } from "./tasks.ts";
import { EMPTY_RESULT } from "./test_result.ts";
import { usageText } from "./usage_text.ts";

/**
 * The time after which a step counts as hanging when a stalled seed runs again,
 * in s.
 */
const FOLLOW_SECONDS = 5;
/**
 * Capturing stacks is slow, so when a flood of messages is played again to
 * capture them, it ends at this share of the usual limit.
 */
const OBSERVED_FLOOD_SHARE = 0.05;
/**
 * The time between checks that a run is still wanted, in ms. It is long enough
 * for short runs to finish, because dropping a run costs a new worker.
 */
const POLL_MS = 1000;

/** The simulations that a command line asks for. */
export interface NodeSettings {
  choices: Omit<Choices, "seed">;
  /** The options of the challenge, or else the defaults of `gyre test`. */
  test: Omit<TestOptions, "seed">;
  /** Whether only one seed runs. The log, trace and diagram require this. */
  isSingle: boolean;
  logLevel: LogLevel | undefined;
  traceFile: string | undefined;
  diagramFile: string | undefined;
  diagram: DiagramOptions;
  countsRareEvents: boolean;
}

/** Plays and shrinks simulations in workers. */
export class NodeEngine implements Engine {
  readonly #settings: NodeSettings;
  readonly #workers: Workers<Task>;
  readonly #tables = new Tables();
  /** The output lines that name the files of a diagram with several pages. */
  #pageLines: string[] = [];

  constructor(settings: NodeSettings, workers: Workers<Task>) {
    this.#settings = settings;
    this.#workers = workers;
  }

  async play(trial: Trial, isWanted: IsWanted = () => true): Promise<Played> {
    const { isSingle, logLevel } = this.#settings;
    const choices = this.#toChoices(trial);
    // A single seed may be played again, to repeat or shrink it. Only its first
    // run gives the log, the trace and the diagram.
    const inFull = isSingle && this.#tables.isEmpty;
    const task: Task = {
      task: "run",
      choices,
      inFull,
      logLevel: inFull ? logLevel : undefined,
    };
    const answer = await this.#useWhile(
      isWanted,
      (worker) =>
        worker.ask<RunResult>(task).catch((error) =>
          diagnoseHang(worker, choices, error)
        ),
    );
    if ("hang" in answer) return this.#recordHangingRun(trial, answer.hang);

    // A replayed link has its own seed, which replaces the trial's seed.
    const { seed, result, logs, notes, nodes, clientsPerNode, counted } =
      answer;
    this.#tables.add(counted);
    if (inFull) {
      this.#writeTrace(answer.trace);
      this.#writeDiagram(answer.trace);
    }
    const options = this.#testOptions(seed, counted.workload, nodes);
    if (clientsPerNode) options.concurrency = clientsPerNode * nodes;
    if (result.leadership) options.forcesElections = true;
    const { cut, demands } = trial;
    const { restoreGap, hints } = answer;
    const remarks = { notes, restoreGap, hints };
    return { seed, cut, demands, result, logs, options, ...remarks };
  }

  #recordHangingRun({ seed, cut, demands }: Trial, failure: string): Played {
    this.#tables.addHanging();
    const { workload = CUSTOM } = this.#settings.choices;
    const result = { ...EMPTY_RESULT, failure };
    const options = this.#testOptions(seed, workload, 0);
    return { seed, cut, demands, result, logs: [], options, hangs: true };
  }

  #testOptions(seed: number, workload: string, nodeCount: number): TestOptions {
    const { test, choices: { node } } = this.#settings;
    const nodeIds = Array.from({ length: nodeCount }, (_, i) => `n${i}`);
    const bin = node ? pathOf(toModuleUrl(node)) : "";
    return { ...test, bin, seed, workload, nodeIds };
  }

  async shrink(
    failing: Played,
    { maxMs, cause, onAttempt }: ShrinkLimits,
  ): Promise<Smallest> {
    const choices = this.#toChoices(failing);
    const { cut, isCutShort } = await this.#workers.use((worker) =>
      worker.ask<ShrinkResult>(
        { task: "shrink", choices, maxMs, cause },
        (answer) => {
          if ("left" in answer) onAttempt(answer.left);
        },
      )
    ).catch((error): ShrinkResult => {
      // A smaller run that stalls is no reason to lose the failure.
      if (!isStall(error) && !(error instanceof WorkloadError)) throw error;
      return { cut: undefined, isCutShort: false };
    });
    if (cut === undefined) return { small: failing, isCutShort };
    const small = await this.play({ ...failing, cut });
    const fails = small.result.outcome !== "valid";
    return { small: fails ? small : failing, isCutShort };
  }

  observerOf(
    run: Played,
  ): (() => Promise<ObservedRun | undefined>) | undefined {
    // Gyre's own nodes have no source lines to show.
    if (run.hangs || this.#settings.choices.node === undefined) {
      return undefined;
    }
    const { failure, endlessLoop } = run.result;
    // A lower limit would end a loop of retries before it counts as endless.
    const floodShare = failure && !endlessLoop
      ? OBSERVED_FLOOD_SHARE
      : undefined;
    const choices = { ...this.#toChoices(run), twice: false, floodShare };
    // This run only adds detail, so no error in it may change the verdict.
    return () =>
      this.#workers.use((worker) =>
        worker.ask<ObservedRun>({ task: "observe", choices })
      ).catch(() => undefined);
  }

  /** Returns the flags that select a run. `undefined` removes a flag from the user's command. */
  flagsOf({ cut }: Trial): FlagChanges {
    const { nodes, requests, faults } = cut;
    const { replay, challenge } = this.#settings.choices;
    const flags: Record<string, string | undefined> = {};
    if (replay !== undefined) flags["seed"] = undefined;
    if (challenge?.clientsPerNode) {
      flags["concurrency"] = `${challenge.clientsPerNode}n`;
    }
    if (nodes) {
      flags["node-count"] = undefined;
      flags["nodes"] = String(nodes.length);
    }
    flags["only-nodes"] = undefined;
    flags["only-faults"] = faults ? rangesText(faults) : undefined;
    flags["only-ops"] = requests ? rangesText(requests) : undefined;
    return flags;
  }

  withinChallenge(): Engine {
    const { choices, test } = this.#settings;
    const clientsPerNode = Math.ceil(test.concurrency / test.nodeIds.length);
    const challenge = choices.challenge
      ? { ...choices.challenge, clientsPerNode }
      : undefined;
    const faults = challenge ? undefined : ["partition"] as const;
    return new NodeEngine({
      ...this.#settings,
      isSingle: false,
      choices: { ...choices, challenge, faults },
    }, this.#workers);
  }

  statistics(seconds: number): Statistics | undefined {
    const { choices, countsRareEvents, isSingle } = this.#settings;
    if (choices.challenge && !countsRareEvents) return undefined;
    const tables = this.#tables;
    const missing = countsRareEvents ? tables.describeMissingEvents() : [];
    const lines = isSingle
      ? tables.describeOnlySeed({ countsRareEvents })
      : tables.describeSeeds({
        countsRareEvents,
        seconds,
        twice: choices.twice,
      });
    return {
      lines: [...this.#pageLines, ...lines, ...missing],
      passes: missing.length === 0,
    };
  }

  /**
   * Runs a job on a worker, and terminates the worker if the job is dropped.
   *
   * @throws {Dropped} The job was no longer wanted.
   */
  #useWhile<T>(
    isWanted: IsWanted,
    job: (worker: WatchedWorker<Task>) => Promise<T>,
  ): Promise<T> {
    let timer: ReturnType<typeof setInterval> | undefined;
    return this.#workers.use((worker) =>
      new Promise<T>((resolve, reject) => {
        timer = setInterval(() => {
          if (isWanted(true)) return;
          worker.end();
          reject(new Dropped());
        }, POLL_MS);
        job(worker).then(resolve, reject);
      })
    ).finally(() => clearInterval(timer));
  }

  #toChoices({ seed, cut, demands }: Trial): Choices {
    const { choices } = this.#settings;
    return {
      ...choices,
      seed,
      demands,
      nodes: cut.nodes?.length ?? choices.nodes,
      onlyFaults: cut.faults,
      onlyOperations: cut.requests,
    };
  }

  #writeTrace(trace: string[]): void {
    const { traceFile } = this.#settings;
    if (traceFile) writeFileSync(traceFile, trace.join("\n") + "\n");
  }

  /** Writes the diagram. A long diagram continues in further files. */
  #writeDiagram(trace: string[]): void {
    const { diagramFile, diagram } = this.#settings;
    if (!diagramFile) return;
    const pages = drawPages(trace, diagram);
    for (const [i, svg] of pages.entries()) {
      const page = i + 1;
      const file = fileOfPage(diagramFile, page);
      writeFileSync(file, svg);
      if (pages.length > 1) this.#pageLines.push(`Diagram ${page}: ${file}`);
    }
  }
}

/**
 * Draws the pages of a diagram as SVG.
 *
 * @throws {UsageError} The user's options for the diagram are invalid.
 */
function drawPages(trace: string[], options: DiagramOptions): string[] {
  try {
    return diagrams(trace, options);
  } catch (error) {
    const usage = usageText(error);
    throw usage === undefined ? error : new UsageError(usage);
  }
}

/** Numbers each page after the first: page 2 of "run.svg" is "run-2.svg". */
function fileOfPage(file: string, page: number): string {
  return page === 1 ? file : file.replace(/(\.\w+)?$/, `-${page}$1`);
}

/**
 * Runs a stalled seed again, and describes the step that hangs. Throws all
 * other errors.
 */
async function diagnoseHang(
  worker: WatchedWorker<Task>,
  choices: Choices,
  error: unknown,
): Promise<{ hang: string }> {
  if (!(error instanceof WorkerError)) throw error;
  if (error.kind === "forbidden") error.message = `the node ${error.message}`;
  if (error.kind !== "stalled") throw error;
  const lastStep = await findLastStep(worker, choices);
  return { hang: `${error.message}. Last step: ${lastStep}` };
}

/** Runs a seed with a worker that announces each step, and returns the last one before the stall. */
async function findLastStep(
  worker: WatchedWorker<Task>,
  choices: Choices,
): Promise<string> {
  let lastStep = "none: no node had started";
  const seconds = Math.min(worker.stallSeconds, FOLLOW_SECONDS);
  try {
    await worker.ask({ task: "follow", choices }, (answer) => {
      if ("alive" in answer) lastStep = answer.alive ?? lastStep;
    }, seconds);
  } catch (error) {
    if (isStall(error)) return lastStep;
    throw error;
  }
  return "unknown, as it did not hang again. Two runs of the seed differ: see --twice";
}
