/**
 * Finds the runtimes of real processes, and asks them for their stacks or for a
 * probe's report.
 */
import { Buffer } from "node:buffer";
import { isAbsolute } from "node:path";
import process from "node:process";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import { orElse } from "../../util/or_else.ts";
import { openProgram } from "../languages/open_program.ts";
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
 * The time that a runtime gets for printing its stacks, in ms. Waiting for its
 * exit is not enough, because some runtimes go on running afterwards.
 */
export const DUMP_MS = 2000;

/**
 * Caches the runtime of each executable, because reading a large file holds up
 * all messages.
 */
const runtimeByPath = new Map<string, Runtime | undefined>();

/**
 * Sends each process of a tree the signal at which its runtime prints stacks or
 * a memory report. A process without such a signal gets none, because a signal
 * would only end it.
 *
 * @param printers Maps the id of a process to the id of the thread that gets
 * the signal in its place.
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
 * the signal for stacks. That is normally the busiest thread. Go can't print a
 * stack from inside its race detector, where the busiest thread is likely to be,
 * so a program with a detector uses its least busy thread.
 *
 * @returns The id of the thread for the id of each busy process.
 */
export async function findBusyPrinters(
  tree: ProcessTree,
): Promise<Map<number, number>> {
  const printers = new Map<number, number>();
  if (!system.hasSignals) return printers;
  for (const [pid, path] of tree.programs()) {
    const showsRunningThreads = runtimeAt(path)?.stacks?.running !== undefined;
    if (!showsRunningThreads) continue;
    const busiestFirst = await threadsIfBusy(pid);
    if (!isNonEmpty(busiestFirst)) continue;
    const hasDetector = detectsRaces(openProgramFile(path));
    printers.set(pid, hasDetector ? lastItem(busiestFirst) : busiestFirst[0]);
  }
  return printers;
}

/**
 * Returns the kinds of bugs that a tree's program could show. If several
 * runtimes are present, the first in `RUNTIMES` counts. That list has wrappers
 * and shells last.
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
  const detect = () => runtimeOf(openProgramFile(path));
  return getOrInsert(runtimeByPath, path, detect);
}

/**
 * Opens an executable by its path or name. macOS gives only the name of a
 * program that was started through the PATH. A file that can't be read counts as
 * empty, so that it matches no runtime.
 */
function openProgramFile(path: string): ProgramFile {
  const file = isAbsolute(path) ? path : findProgram(path);
  if (file === undefined) return programFile(path, () => Buffer.of());
  const program = openProgram(file);
  return {
    ...programFile(path, () => orElse(program.bytes, Buffer.of())),
    has: (text) => orElse(() => program.has(text), false),
  };
}
