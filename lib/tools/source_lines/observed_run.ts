/**
 * Plays a run in which each node has an observer, and reads the observers'
 * reports. An observer records the stack behind each line of output, and counts
 * the source lines that ran.
 */
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { orElse } from "../../util/or_else.ts";
import type {
  Observer,
  ProbedProgram,
  Runtime,
  Source,
  Variables,
} from "../languages/runtime.ts";
import { RUNTIMES } from "../languages/runtimes.ts";
import { pathsIn, textOf } from "../languages/shared/folders.ts";
import {
  REAL_TIME_VARIABLE,
  type Report,
  REPORTS_VARIABLE,
} from "../languages/shared/observer.ts";
import type {
  Machine,
  NodeProcess,
  ProcessOptions,
} from "../process/machine.ts";
import { openMachine, realMachine } from "../process/open_machine.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import type { Stacks } from "../runner/threads/stacks.ts";
import { SharedClock, shiftLineTimes } from "./shared_clock.ts";
import { startInRealTime, startWithStacks } from "./watched_process.ts";

/** One start of a node's program. */
export interface ObservedProcess {
  node: string;
  /**
   * The observer's report. It is missing if the program had no observer, and
   * may be missing after a crash.
   */
  report?: Report | undefined;
  /**
   * The stacks that the runtime printed at the end. Gyre asks for them only if
   * a node may be waiting for a reply.
   */
  stacks?: Stacks | undefined;
}

/** A line that a node wrote to stdout. */
interface PrintedLine {
  process: ObservedProcess;
  text: string;
}

/** A run with the reports of its observers. */
export interface ObservedRun {
  result: TestResult;
  processes: readonly ObservedProcess[];
  /** The lines that the nodes wrote to stdout, in order. */
  printed: readonly PrintedLine[];
}

/** The settings for the observers of a run. */
export interface ObserverOptions {
  source: Source | undefined;
  /** The runtimes that the program may have. */
  runtimes: readonly Runtime[];
  /** Whether a node has stopped answering in the failed run. */
  isStuck: boolean;
  /** Whether a node has crashed in the failed run. */
  hasCrashed?: boolean;
  /** Whether a node may still wait for a reply. The default is `isStuck`. */
  mayWait?: boolean;
  /** In real time: returns the time for which a node's new input is held back, in ms. */
  holdMs?: (() => number) | undefined;
  /** In real time: called as soon as it is clear that a node has no observer. */
  onUnobserved?(): void;
}

/** Returns a node's process after its last restart. */
export function lastProcess(
  { processes }: ObservedRun,
  node: string,
): ObservedProcess | undefined {
  return processes.findLast((process) => process.node === node);
}

/** Returns the observer that has written a report. */
export function observerOf({ runtime }: Report): Observer | undefined {
  return RUNTIMES.find(({ name }) => name === runtime)?.observer;
}

/**
 * Plays a run on a machine that gives each process an observer.
 *
 * @param options Without a `pace`, the run is in real time.
 */
export async function observedRun(
  options: TestOptions,
  observing: ObserverOptions,
  play: (options: TestOptions, machine: Machine) => Promise<TestResult>,
): Promise<ObservedRun> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "gyre-observers-")));
  let clock: SharedClock | undefined;
  try {
    const observation = new Observation(folder, options, observing);
    const machine = options.pace
      ? await openMachine(options)
      : realMachine(observing.holdMs);
    clock = new SharedClock(folder, machine.time, !options.pace);
    const beforeRun = clock.publish.bind(clock);
    const observingMachine: Machine = {
      ...machine,
      start: (usual) => observation.start(machine, { ...usual, beforeRun }),
    };
    const observedOptions = { ...options, ...observation.command };
    const result = await play(observedOptions, observingMachine);
    return { result, ...await observation.collect(result.startUs) };
  } finally {
    clock?.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The observers of one run, and the processes that were started with them. */
export class Observation {
  /**
   * The command that starts a node. An observer may have wrapped the user's
   * command.
   */
  readonly command: Pick<TestOptions, "bin" | "args">;
  /** Holds the observers' files, and a numbered folder for the reports of each process. */
  readonly #folder: string;
  readonly #options: ObserverOptions;
  readonly #program: ProbedProgram & { mayWait: boolean; isRealTime: boolean };
  /**
   * Whether any observer runs inside the program. A signal asks such an observer
   * for its report.
   */
  readonly #hasInnerObservers: boolean;
  /** The functions that add the variables which load each observer. */
  readonly #loaders: readonly ((env: Variables) => Variables)[];
  readonly #processes: ObservedProcess[] = [];
  readonly #printed: PrintedLine[] = [];

  constructor(
    folder: string,
    { bin, args, pace }: TestOptions,
    options: ObserverOptions,
  ) {
    const { source, runtimes, isStuck, hasCrashed, mayWait = isStuck } =
      options;
    const program = {
      bin,
      args,
      source,
      isStuck,
      hasCrashed,
      mayWait,
      isRealTime: !pace,
    };
    this.#folder = folder;
    this.#options = options;
    this.#program = program;
    const innerObservers = runtimes.flatMap(({ observer }) =>
      observer?.signal ? observer : []
    );
    this.#hasInnerObservers = innerObservers.length > 0;
    this.#loaders = innerObservers.flatMap((observer) =>
      observer.install?.(folder, program) ?? []
    );
    const wrappedCommands = innerObservers.flatMap((observer) =>
      observer.wrap?.(folder, program) ?? []
    );
    const command = wrappedCommands[0] ?? program;
    this.command = { bin: command.bin, args: command.args };
  }

  /** Starts a node's process with its observers, and records its output. */
  start(machine: Machine, usual: ProcessOptions): Promise<NodeProcess> {
    const process: ObservedProcess = { node: usual.node ?? "" };
    const reportFolder = this.#reportFolder(this.#processes.length);
    this.#processes.push(process);
    mkdirSync(reportFolder);
    // The observers' modules come first, because they include those of the run.
    const variables = (env: Variables) => {
      const withObservers = this.#addVariables(env, reportFolder);
      return usual.probe?.variables(withObservers) ?? withObservers;
    };
    // The observers' reports go to files, and not to stderr.
    const takes = (line: string) => usual.probe?.takes(line) ?? false;
    const observed = {
      ...usual,
      reports: reportFolder,
      probe: this.#hasInnerObservers ? { variables, takes } : usual.probe,
      onLine: (text: string) => {
        // The processes for a workload's sample cases are not on the network.
        if (usual.node !== undefined) this.#printed.push({ process, text });
        usual.onLine(text);
      },
    };
    if (this.#program.isRealTime) {
      const { onUnobserved = () => {} } = this.#options;
      return startInRealTime(machine, observed, onUnobserved);
    }
    if (!this.#program.mayWait) return machine.start(observed);
    return startWithStacks(machine, observed, (stacks) => {
      process.stacks = stacks;
    });
  }

  /**
   * Reads the reports. Call it after all processes have ended.
   *
   * @param startUs The time of the first request on the machine's clock.
   */
  async collect(startUs = 0): Promise<Omit<ObservedRun, "result">> {
    for (const [i, process] of this.#processes.entries()) {
      const report = await this.#readMainReport(this.#reportFolder(i));
      process.report = report && shiftLineTimes(report, startUs);
    }
    return { processes: this.#processes, printed: this.#printed };
  }

  #reportFolder(processNumber: number): string {
    return join(this.#folder, String(processNumber));
  }

  #addVariables(env: Variables, reportFolder: string): Variables {
    let variables: Variables = {
      ...env,
      [REPORTS_VARIABLE]: reportFolder,
      [REAL_TIME_VARIABLE]: this.#program.isRealTime ? "1" : "0",
    };
    for (const addLoader of this.#loaders) variables = addLoader(variables);
    return variables;
  }

  /**
   * Reads the node's report from a folder. A launcher such as npm may write a
   * report too, so the one with the most output wins.
   */
  async #readMainReport(folder: string): Promise<Report | undefined> {
    const paths = pathsIn(folder).filter((path) => path.endsWith(".json"));
    const reports: Report[] = [];
    for (const path of paths) {
      // The file is incomplete if the process was ended while it wrote.
      const raw = orElse((): Report => JSON.parse(textOf(path)), undefined);
      if (raw === undefined) continue;
      const observer = this.#options.runtimes
        .find(({ name }) => name === raw.runtime)?.observer;
      const translated = await observer?.translate?.(raw, path, this.#program);
      reports.push(translated ?? raw);
    }
    return reports.sort((a, b) => b.writes.length - a.writes.length)[0];
  }
}
