/**
 * Finds the runtimes of real processes, and asks them for their stacks or for a
 * probe's report.
 */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { isAbsolute } from "node:path";
import process from "node:process";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import { orElse } from "../../util/or_else.ts";
import type { Coverage, ProgramFile, Runtime } from "../languages/runtime.ts";
import {
  detectsRaces,
  programFile,
  runtimeOf,
  RUNTIMES,
} from "../languages/runtimes.ts";
import type { ProcessTree } from "../system/interface.ts";
import { system } from "../system/system.ts";
import { threadsIfBusy } from "./busy_threads.ts";
import { findProgram } from "./find_program.ts";

/**
 * The time that a runtime gets for printing, in ms. Some end afterwards, and
 * others don't.
 */
export const DUMP_MS = 2000;

/**
 * The runtime of each executable. Searching a large one holds up all messages.
 */
const runtimes = new Map<string, Runtime | undefined>();

/**
 * Sends each process of a tree the signal at which its runtime prints stacks or
 * a memory report. A process without such a signal gets none, because a signal
 * would only end it.
 *
 * @param printers The thread that gets the signal in place of a process, by the
 * id of that process.
 * @returns Whether any process has got a signal.
 */
export function signalRuntimes(
  tree: ProcessTree,
  purpose: "stacks" | "probe",
  printers?: ReadonlyMap<number, number>,
): boolean {
  if (!system.hasSignals) return false;
  let hasSignalled = false;
  for (const [pid, path] of tree.programs()) {
    const signal = runtimeAt(path)?.[purpose]?.signal;
    if (signal === undefined) continue;
    try {
      process.kill(printers?.get(pid) ?? pid, signal);
      hasSignalled = true;
    } catch {
      // The process has ended meanwhile.
    }
  }
  return hasSignalled;
}

/**
 * Finds the busy processes of a tree, and in each the thread that should get
 * the signal for stacks. That is the busiest one, except that Go can't print a
 * stack from inside its race detector.
 */
export async function findBusyPrinters(
  tree: ProcessTree,
): Promise<Map<number, number>> {
  const printers = new Map<number, number>();
  if (!system.hasSignals) return printers;
  for (const [pid, path] of tree.programs()) {
    if (!runtimeAt(path)?.stacks?.running) continue;
    const ids = await threadsIfBusy(pid);
    if (!isNonEmpty(ids)) continue;
    const hasDetector = detectsRaces(openProgramFile(path));
    printers.set(pid, hasDetector ? lastItem(ids) : ids[0]);
  }
  return printers;
}

/**
 * Returns the kinds of bugs that a tree's program could show. If several
 * runtimes are present, the first in `RUNTIMES` counts, where wrappers and
 * shells come last.
 */
export function findTreeCoverage(tree: ProcessTree): Coverage {
  const paths = tree.programs().map(([, path]) => path);
  const present = paths.map(runtimeAt);
  const runtime = RUNTIMES.find((known) => present.includes(known));
  return {
    runtime: runtime?.name,
    machine: "real",
    detectsRaces: runtime?.races !== undefined &&
      paths.map(openProgramFile).some(detectsRaces),
    hasThreads: true,
    locks: "none-found",
  };
}

/** Returns the runtime of the executable at a path. */
export function runtimeAt(path: string): Runtime | undefined {
  return getOrInsert(runtimes, path, () => runtimeOf(openProgramFile(path)));
}

/**
 * Opens an executable by its path or name. macOS gives only the name of a
 * program that was started through the PATH.
 */
function openProgramFile(path: string): ProgramFile {
  const read = () => {
    const file = isAbsolute(path) ? path : findProgram(path);
    return file === undefined ? Buffer.of() : readFileSync(file);
  };
  return programFile(path, () => orElse(read, Buffer.of()));
}
