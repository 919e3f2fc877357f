/**
 * Opens the machine that runs a test's programs: as ordinary processes in real
 * time, as traced processes in virtual time, or as WebAssembly in either.
 */
import { tmpdir } from "node:os";
import { orElse } from "../../util/or_else.ts";
import type { Guests } from "./guest.ts";
import { LineProcess } from "./line_process.ts";
import type { LockExperiment } from "./lock_experiment.ts";
import type { Machine, Pace } from "./machine.ts";
import { openNative } from "./native/open.ts";
import { firstOfMonth } from "./node_clock.ts";
import { firstProcessId, idPoolOf } from "./process_ids.ts";
import { isWebAssembly } from "./program_file.ts";
import { RealTime } from "./real_time.ts";
import {
  createRunFolder,
  nodeWorkplaceIn,
  removeRunFolder,
} from "./run_folder.ts";
import { drawVariant } from "./start_variants.ts";
import { VirtualProcess } from "./virtual_process.ts";
import { VirtualTime } from "./virtual_time.ts";

/** Options of {@linkcode openMachine}. */
export interface MachineOptions {
  /** The absolute path of the program. */
  bin: string;
  seed: number;
  /** The requests and faults of a search's run. */
  script?: object | undefined;
  /** The pool of the programs' process ids. The default is that of the seed and the script. */
  idPool?: number;
  /** The seed that chooses the variants of the programs' starts. The default is `seed`. */
  startSeed?: number | undefined;
  /** The timing in virtual time. Without it, time is real. */
  pace?: Pace | undefined;
  /**
   * The day on which virtual time starts. The default is the first of this
   * month.
   */
  date?: string | undefined;
  /**
   * Tells tests that run side by side apart, from 0, so that each gets its own
   * core.
   */
  core?: number | undefined;
  experiment?: LockExperiment | undefined;
  /**
   * A folder from {@linkcode createRunFolder} for a traced run, if another
   * thread must be able to remove it.
   */
  folder?: string | undefined;
  /** Whether traced programs use and leave checkpoints. Those work only in a `folder` with the same path. */
  usesCheckpoints?: boolean | undefined;
}

/**
 * Prepares the machine for one test.
 *
 * @throws {MachineError} This system can't run the program in that way.
 */
export async function openMachine(
  options: MachineOptions,
): Promise<Machine> {
  const { seed, startSeed = seed, pace, experiment, date = firstOfMonth() } =
    options;
  const guests = await openGuests(options);
  if (guests === undefined) return realMachine();
  const time = pace === undefined ? new RealTime() : new VirtualTime();
  const startMs = pace === undefined ? Date.now() : Date.parse(date);
  const context = { time, guests, seed, startMs, busyMs: pace?.busyMs ?? 0 };
  const idPool = options.idPool ?? idPoolOf(seed, options.script);
  let started = 0;
  return {
    time,
    cwd: guests.cwd,
    // deno-lint-ignore require-await -- errors become rejections
    async start(process) {
      const index = started++;
      return new VirtualProcess(process, {
        ...context,
        experiment,
        index,
        processId: firstProcessId(idPool, index),
        variant: drawVariant(startSeed, index, pace?.interleaves ?? false),
      });
    },
    findLeftoverFile: guests.findLeftoverFile,
    close: () => guests.close(),
  };
}

/**
 * Returns the means to run the program step by step, or `undefined` if it runs
 * as an ordinary process.
 */
async function openGuests(
  { bin, pace, core, folder, usesCheckpoints }: MachineOptions,
): Promise<Guests | undefined> {
  if (isWebAssembly(bin)) {
    const { openWasiGuests } = await import("./wasi/wasi_guests.ts");
    return openWasiGuests(bin, pace);
  }
  if (pace === undefined) return undefined;
  return await openNative(pace, { core, folder, usesCheckpoints });
}

/**
 * Opens a machine that runs programs as ordinary processes, in real time.
 *
 * @param holdMs Returns the time for which a process's new input is held back.
 */
export function realMachine(holdMs?: () => number): Machine {
  // Most programs need no files, so run them even if no folder can be created.
  const folder = orElse(createRunFolder, undefined);
  const { cwd, env } = folder
    ? nodeWorkplaceIn(folder)
    : { cwd: tmpdir(), env: {} };
  return {
    time: new RealTime(),
    cwd: folder ? cwd : undefined,
    start: (options) =>
      LineProcess.start({
        ...options,
        holdMs,
        cwd,
        env: { ...env, ...options.env },
      }),
    close() {
      if (folder) removeRunFolder(folder);
    },
  };
}
