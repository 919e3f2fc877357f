/** Finds the runtimes of real processes, and asks them for their stacks or for a probe's report. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { isAbsolute } from "node:path";
import process from "node:process";
import type { Coverage, ProgramFile, Runtime } from "../languages/runtime.ts";
import {
  detectsRaces,
  programFile,
  runtimeOf,
  RUNTIMES,
} from "../languages/runtimes.ts";
import { orElse } from "../../util/or_else.ts";
import { threadsIfBusy } from "./busy_threads.ts";
import { findProgram } from "./find_program.ts";
import type { ProcessTree } from "../system/interface.ts";
import { system } from "../system/system.ts";

/** The time that a runtime gets for printing, in ms. Some end afterwards, and others don't. */
export const DUMP_MS = 2000;

/** The runtime of each executable. Searching a large one holds up all messages. */
const runtimes = new Map<string, Runtime | undefined>();

/** Sends each process of a tree a signal of its runtime. Others get none, as it would only end them. Returns whether there was any. */
export function signalRuntimes(
  tree: ProcessTree,
  purpose: "stacks" | "probe",
  printers?: ReadonlyMap<number, number>,
): boolean {
  if (!system.hasSignals) return false;
  return tree.programs().filter(([pid, path]) => {
    const signal = runtimeAt(path)?.[purpose]?.signal;
    try {
      return signal !== undefined &&
        process.kill(printers?.get(pid) ?? pid, signal);
    } catch {
      return false; // it has ended
    }
  }).length > 0;
}

/**
 * Finds the busy processes of a tree, and in each the thread that should get the signal for stacks.
 * That is the busiest one, except that Go can't print a stack from inside its race detector.
 */
export async function busyPrinters(
  tree: ProcessTree,
): Promise<Map<number, number>> {
  const printers = new Map<number, number>();
  for (const [pid, path] of system.hasSignals ? tree.programs() : []) {
    if (!runtimeAt(path)?.stacks?.running) continue;
    const ids = await threadsIfBusy(pid);
    if (ids.length > 0) {
      printers.set(pid, ids.at(detectsRaces(fileOf(path)) ? -1 : 0)!);
    }
  }
  return printers;
}

/** Describes the program of a tree. Wrappers and shells come last among the runtimes. */
export function coverageOf(tree: ProcessTree): Coverage {
  const paths = tree.programs().map(([, path]) => path);
  const runtime = RUNTIMES.find((one) => paths.map(runtimeAt).includes(one));
  return {
    runtime: runtime?.name,
    machine: "real",
    detectsRaces: runtime?.races !== undefined &&
      paths.map(fileOf).some(detectsRaces),
    hasThreads: true,
    locks: "none-found",
  };
}

export function runtimeAt(path: string): Runtime | undefined {
  if (!runtimes.has(path)) runtimes.set(path, runtimeOf(fileOf(path)));
  return runtimes.get(path);
}

/** macOS gives only the name of a program that was started through the PATH. */
function fileOf(path: string): ProgramFile {
  const read = () =>
    readFileSync(isAbsolute(path) ? path : findProgram(path) ?? "");
  return programFile(path, () => orElse(read, Buffer.of()));
}
