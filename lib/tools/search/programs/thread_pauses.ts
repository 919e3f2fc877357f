/**
 * Makes the threads of a Python program pause at random lines, so that other
 * threads overtake them and races show. A Python package that is loaded into
 * each node does the pausing, and reports to this module through the node's
 * log.
 */
import { dirname } from "node:path";
import { Random } from "../../../util/random.ts";
import {
  installPauses,
  type PausePlan,
  type PauseReport,
  readReport,
} from "../../languages/python/pauses.ts";
import { python } from "../../languages/python/python.ts";
import type {
  PauseCoverage,
  PauseGap,
  Variables,
} from "../../languages/runtime.ts";
import {
  type ExperimentPlan,
  type ExperimentRecord,
  keyOfPlace,
} from "../../process/lock_experiment.ts";
import type { Machine, ProcessOptions } from "../../process/machine.ts";
import type { TestResult } from "../../runner/result.ts";
import { listObservableRuntimes } from "../../source_lines/observable.ts";
import type { ScriptedRun } from "./draw_run.ts";
import { memoized } from "../../../util/memoized.ts";

/** The longest pause, in ms. It equals the longest stall of a whole node. */
const MAX_PAUSE_MS = 90;
/**
 * Pauses take at most a quarter of a node's time, plus about 115 ms. So
 * they delay a step that takes a second by at most this many ms.
 */
const MAX_DELAY_MS = 500;

/**
 * The seed picks one of these styles. `share` is the fraction of the lines that
 * pause. A short pause lets the handlers of a burst overlap, and a long pause
 * lets a request overtake a timer. Few long pauses fit into a run, so fewer
 * lines get them.
 */
const STYLES: readonly Pick<PausePlan, "share" | "maxMs">[] = [
  { share: 0.6, maxMs: 4 },
  { share: 0.3, maxMs: 20 },
  { share: 0.15, maxMs: MAX_PAUSE_MS },
  { share: 0.3, maxMs: MAX_PAUSE_MS },
];

/**
 * The style of a run that aims at a reaper. Its requests keep the handlers' lines
 * busy, so the lines that have rested are those of a background loop. A pause lasts
 * about as long as the gap between two inputs.
 */
const AFTER_REST: Omit<PausePlan, "seed"> = {
  share: 0.5,
  maxMs: 16,
  restMs: 80,
};

/** Returns the environment with which a node loads the package and its plan. */
type Loader = (env: Variables, plan: PausePlan) => Variables;

/**
 * Whether a program may run Python, as any script may. This is cached, because
 * reading the program for each run would be too slow.
 */
const mayBePython = memoized((bin: string) =>
  listObservableRuntimes(bin, undefined).includes(python)
);

/** The pauses of one run. */
export class ThreadPauses {
  /** The run's machine, wrapped so that its nodes load the package. */
  readonly machine: Machine;
  readonly #run: ScriptedRun;
  readonly #onPause: () => void;
  // A record groups its places by lock site. Pauses don't depend on locks, so
  // all places share site 0.
  readonly #record: ExperimentRecord = {
    siteCount: 1,
    runtime: python.name,
    places: new Map(),
    waits: [],
  };
  #coverage: PauseCoverage = "none";
  readonly #gaps = new Set<PauseGap>();

  /**
   * Installs the package in the run's folder. Returns `undefined` if the
   * program is certainly not in Python.
   *
   * @param onPause Called at the start of each pause that a node reports.
   */
  static open(
    run: ScriptedRun,
    machine: Machine,
    onPause: () => void = () => {},
  ): ThreadPauses | undefined {
    const { cwd } = machine;
    if (!cwd || !mayBePython(run.bin)) return undefined;
    return new ThreadPauses(run, machine, installPauses(dirname(cwd)), onPause);
  }

  private constructor(
    run: ScriptedRun,
    machine: Machine,
    load: Loader,
    onPause: () => void,
  ) {
    this.#onPause = onPause;
    this.#run = run;
    this.machine = {
      ...machine,
      start: (options) => machine.start(this.#withPauses(options, load)),
    };
  }

  /** The time by which the pauses may have made a correct node late, in ms. */
  get delayMs(): number {
    return this.#coverage === "none" ? 0 : MAX_DELAY_MS;
  }

  /**
   * The observations, if the run is an experiment and the program has started a
   * thread.
   */
  get record(): ExperimentRecord | undefined {
    const hasRecord = this.#run.experiment && this.#coverage !== "none";
    return hasRecord ? this.#record : undefined;
  }

  /** Returns the result with the kind of pauses that the run had. */
  describe(result: TestResult): TestResult {
    const pauses = this.#coverage;
    const pauseGaps = this.#gaps.size > 0 ? [...this.#gaps] : undefined;
    const coverage = result.coverage?.map((node) =>
      node === undefined ? undefined : { ...node, pauses, pauseGaps }
    );
    return { ...result, coverage, hasPauses: pauses !== "none" };
  }

  #withPauses(options: ProcessOptions, load: Loader): ProcessOptions {
    const { node, probe } = options;
    // The processes for a workload's sample cases must print exact lines.
    if (node === undefined) return options;
    const plan = planFor(this.#run, node);
    return {
      ...options,
      probe: {
        variables: (env) => load(probe?.variables(env) ?? env, plan),
        takes: (line) => {
          const report = readReport(line);
          if (report === undefined) return probe?.takes(line) ?? false;
          this.#recordReport(report, node);
          return true;
        },
      },
    };
  }

  #recordReport(report: PauseReport, node: string): void {
    if ("switches" in report) this.#coverage = report.switches;
    if ("gap" in report) this.#gaps.add(report.gap);
    if ("place" in report) {
      const { place: frame, isChosen } = report;
      const place = {
        file: frame.file,
        site: 0,
        stack: [frame.line],
        frame,
        isChosen,
      };
      this.#record.places.set(keyOfPlace(place), place);
    }
    if ("waitMs" in report) {
      const fromMs = this.machine.time.nowUs() / 1000;
      this.#record.waits.push({
        node,
        fromMs,
        untilMs: fromMs + report.waitMs,
      });
      this.#onPause();
    }
  }
}

function planFor(
  { seed, experiment, aimsAtReaper }: ScriptedRun,
  node: string,
): PausePlan {
  const style = new Random(seed, "pauses").pick(STYLES);
  if (experiment === undefined) {
    return { seed, ...aimsAtReaper ? AFTER_REST : style };
  }
  const { place, meanMs } = experiment;
  // At a chosen place, pauses keep the length that they had in the failing run,
  // because longer ones can't overlap. Only a longer mean wait extends them.
  const atPlaceMs = Math.min(Math.max(style.maxMs, meanMs), MAX_PAUSE_MS);
  return {
    seed,
    share: style.share,
    maxMs: place ? atPlaceMs : meanMs,
    experiment: {
      action: actionIn(experiment, node),
      place: place ? [place.file, place.frame?.line ?? 0] : null,
    },
  };
}

/**
 * Returns the experiment's action in a node, or `null` if the experiment is
 * about another node, or the package lacks that action.
 */
function actionIn(
  { action, node: chosenNode }: ExperimentPlan,
  node: string,
): "hold" | "stall" | null {
  const applies = chosenNode === undefined || chosenNode === node;
  return applies && (action === "hold" || action === "stall") ? action : null;
}
