/**
 * Decides whether Gyre can find the source lines of a program's failure on this
 * machine. That needs an observer for the program's language, which records
 * stacks and counts lines while the run is repeated.
 */
import type { Lack } from "../diagnosis/analysis/source_lines.ts";
import { c } from "../languages/c.ts";
import type { Runtime, Source } from "../languages/runtime.ts";
import { openProgram } from "../languages/open_program.ts";
import { runtimeOf, RUNTIMES } from "../languages/runtimes.ts";
import { lackOfNative } from "../process/native/open.ts";
import { firstLine, isWebAssembly } from "../process/program_file.ts";
import type { TestResult } from "../runner/result.ts";

/** The names of programs that start a node in any language. */
const SHELL = /^((ba|da|z|k)?sh|env|busybox)$/;

/** Returns the reason why a program can't be observed on this machine, if there is one. */
export async function lackOfObserver(
  bin: string,
  source: Source | undefined,
): Promise<Lack | undefined> {
  const runtimes = listObservableRuntimes(bin, source);
  if (runtimes.length === 0) return { kind: "language" };
  if (!source && runtimes.every(needsBuild)) return { kind: "source" };
  const runsAsWasm = isWebAssembly(bin) || source?.compiler.wasmCommand;
  if (runsAsWasm) return undefined;
  // Any other program needs Gyre's virtual time for native programs, unless its
  // observer also works in real time.
  const lack = await lackOfNative();
  if (lack === undefined || runtimes.some(worksInRealTime)) return undefined;
  // With the source, Gyre could build WebAssembly instead.
  return runtimes.every(({ compiler }) => compiler?.wasmCommand)
    ? { kind: "source" }
    : { kind: "virtual-time", reason: lack.reason };
}

/**
 * Whether a run has shown that no node has a process with an observer, as when a
 * shell script starts Java. If a program in C reads a node's input, the run shows
 * nothing: that program may be a shell that starts a process for each message.
 */
export function showsNoObserver(
  { coverage = [] }: Pick<TestResult, "coverage">,
): boolean {
  return coverage.length > 0 &&
    coverage.every((node) =>
      node?.hasObserver === false && node.runtime !== undefined &&
      node.runtime !== c.name
    );
}

function worksInRealTime({ observer }: Runtime): boolean {
  return observer?.isPortable === true;
}

/**
 * Whether a runtime's observer must be built into the program. That applies to
 * compiled languages, unless the observer can read the stacks from outside.
 */
export function needsBuild({ compiler, observer }: Runtime): boolean {
  return compiler !== undefined && observer?.reader === undefined;
}

/** Whether a build of a program's source would add line counters that the program lacks. */
export function lacksCounters(bin: string, source: Source): boolean {
  const file = openProgram(bin);
  return listObservableRuntimes(bin, source)
    .some(({ observer }) => observer?.hasCounters?.(file) === false);
}

/**
 * Returns the runtimes that a program may use, without those that have no
 * observer.
 */
export function listObservableRuntimes(
  bin: string,
  source: Source | undefined,
): Runtime[] {
  return listPossibleRuntimes(bin, source).filter(({ observer }) => observer);
}

function listPossibleRuntimes(
  bin: string,
  source: Source | undefined,
): readonly Runtime[] {
  if (source) {
    return RUNTIMES.filter(({ compiler }) => compiler === source.compiler);
  }
  const file = openProgram(bin);
  const isScript = firstLine(bin).startsWith("#!") || SHELL.test(file.name);
  if (!isScript) {
    const runtime = runtimeOf(file);
    return runtime ? [runtime] : [];
  }
  const byExtension = RUNTIMES.find(({ scripts }) => scripts?.files.test(bin));
  // Any other script, such as a shell script, may start a program in any language.
  return byExtension ? [byExtension] : RUNTIMES;
}
