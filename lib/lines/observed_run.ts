/** Repeats a run in virtual time with observers, and reads their reports. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Machine } from "../process/machine.ts";
import { openMachine } from "../process/open_machine.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import type {
  ProbedProgram,
  Runtime,
  Source,
  Variables,
} from "../runtimes/runtime.ts";
import { pathsIn, textOf } from "../runtimes/shared/folders.ts";
import {
  COUNTS_VARIABLE,
  type Report,
  REPORTS_VARIABLE,
} from "../runtimes/shared/observer.ts";

/** One start of a node's program. */
export interface ObservedProcess {
  node: string;
  /** It is missing if the program crashed, or had no observer. */
  report?: Report | undefined;
}

export interface ObservedRun {
  result: TestResult;
  processes: readonly ObservedProcess[];
  /** The lines that the nodes wrote to stdout, in order. */
  printed: readonly { process: ObservedProcess; text: string }[];
}

export interface Subject {
  source: Source | undefined;
  /** The runtimes that the program may have. */
  runtimes: readonly Runtime[];
  needsCounts: boolean;
  isStuck: boolean;
}

export async function observedRun(
  options: TestOptions,
  { source, runtimes, needsCounts, isStuck }: Subject,
  play: (options: TestOptions, machine: Machine) => Promise<TestResult>,
): Promise<ObservedRun> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "gyre-observers-")));
  try {
    const program = { bin: options.bin, args: options.args, source, isStuck };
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
    const machine = await openMachine(options);
    const result = await play({ ...options, bin, args }, {
      ...machine,
      start(usual) {
        const process = { node: usual.node ?? "" };
        const reports = join(folder, String(processes.push(process) - 1));
        mkdirSync(reports);
        const variables = (env: Variables) =>
          loaders.reduce<Variables>((env, load) => load(env), {
            ...env,
            [REPORTS_VARIABLE]: reports,
            [COUNTS_VARIABLE]: needsCounts ? "1" : "0",
          });
        return machine.start({
          ...usual,
          reports,
          probe: observers.length > 0
            ? { variables, takes: () => false }
            : undefined,
          onLine(text) {
            // The processes for a workload's sample cases are not on the network.
            if (usual.node !== undefined) printed.push({ process, text });
            usual.onLine(text);
          },
        });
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
