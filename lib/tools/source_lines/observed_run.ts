/** Repeats a run with observers, and reads their reports. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Machine } from "../process/machine.ts";
import { openMachine, realMachine } from "../process/open_machine.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import type { Stacks } from "../runner/threads/stacks.ts";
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
  COUNTS_VARIABLE,
  REAL_TIME_VARIABLE,
  type Report,
  REPORTS_VARIABLE,
} from "../languages/shared/observer.ts";
import { startInRealTime, startWithStacks } from "./watched_process.ts";

/** One start of a node's program. */
export interface ObservedProcess {
  node: string;
  /** It is missing if the program had no observer, and may be if it crashed. */
  report?: Report | undefined;
  /** The stacks that its runtime has printed at the end, if it may wait for a reply. */
  stacks?: Stacks | undefined;
}

export interface ObservedRun {
  result: TestResult;
  processes: readonly ObservedProcess[];
  /** The lines that the nodes wrote to stdout, in order. */
  printed: readonly { process: ObservedProcess; text: string }[];
}

export interface ObserverOptions {
  source: Source | undefined;
  /** The runtimes that the program may have. */
  runtimes: readonly Runtime[];
  needsCounts: boolean;
  isStuck: boolean;
  /** Whether a node may still wait for a reply. */
  mayWait?: boolean;
  /** In real time: returns the time for which a node's new input is held back, in ms. */
  holdMs?: (() => number) | undefined;
  /** In real time: called as soon as it is clear that a node has no observer. */
  onUnobserved?(): void;
}

export function lastProcess(
  { processes }: ObservedRun,
  node: string,
): ObservedProcess | undefined {
  return processes.findLast((one) => one.node === node);
}

/** Returns the observer of a process that has reported. */
export function observerOf({ report }: ObservedProcess): Observer {
  return RUNTIMES.find(({ name }) => name === report!.runtime)!.observer!;
}

/** @param options Without a `pace`, the run is in real time. */
export async function observedRun(
  options: TestOptions,
  observing: ObserverOptions,
  play: (options: TestOptions, machine: Machine) => Promise<TestResult>,
): Promise<ObservedRun> {
  const { source, runtimes, needsCounts, isStuck } = observing;
  const { mayWait = isStuck, holdMs, onUnobserved = () => {} } = observing;
  const isRealTime = !options.pace;
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "gyre-observers-")));
  try {
    const program = {
      bin: options.bin,
      args: options.args,
      source,
      isStuck,
      mayWait,
      isRealTime,
    };
    const observers = runtimes.flatMap(({ observer }) =>
      observer?.signal ? observer : []
    );
    const loaders = observers.flatMap((one) =>
      one.install?.(folder, program) ?? []
    );
    const [{ bin, args } = program] = observers.flatMap((one) =>
      one.wrap?.(folder, program) ?? []
    );
    const processes: ObservedProcess[] = [];
    const printed: ObservedRun["printed"][number][] = [];
    const machine = isRealTime
      ? realMachine(holdMs)
      : await openMachine(options);
    const result = await play({ ...options, bin, args }, {
      ...machine,
      start(usual) {
        const process: ObservedProcess = { node: usual.node ?? "" };
        const reports = join(folder, String(processes.push(process) - 1));
        mkdirSync(reports);
        const variables = (env: Variables) =>
          loaders.reduce<Variables>((env, load) => load(env), {
            ...env,
            [REPORTS_VARIABLE]: reports,
            [COUNTS_VARIABLE]: needsCounts ? "1" : "0",
            [REAL_TIME_VARIABLE]: isRealTime ? "1" : "0",
          });
        const observed = {
          ...usual,
          reports,
          probe: observers.length > 0
            ? { variables, takes: () => false }
            : undefined,
          onLine(text: string) {
            // The processes for a workload's sample cases are not on the network.
            if (usual.node !== undefined) printed.push({ process, text });
            usual.onLine(text);
          },
        };
        if (isRealTime) return startInRealTime(machine, observed, onUnobserved);
        return mayWait
          ? startWithStacks(machine, observed, (all) => process.stacks = all)
          : machine.start(observed);
      },
    });
    for (const [i, process] of processes.entries()) {
      process.report = await reportIn(
        join(folder, String(i)),
        runtimes,
        program,
      );
    }
    return { result, processes, printed };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A launcher such as npm may report, too. The node is the process that wrote the most. */
async function reportIn(
  folder: string,
  runtimes: readonly Runtime[],
  program: ProbedProgram,
): Promise<Report | undefined> {
  const reports: Report[] = [];
  for (const path of pathsIn(folder).filter((one) => one.endsWith(".json"))) {
    let contents: Report;
    try {
      contents = JSON.parse(textOf(path));
    } catch {
      continue; // the process was ended while it wrote
    }
    const { observer } = runtimes.find(({ name }) =>
      name === contents.runtime
    ) ?? {};
    reports.push(
      await observer?.translate?.(contents, path, program) ?? contents,
    );
  }
  return reports.sort((a, b) => b.writes.length - a.writes.length)[0];
}
