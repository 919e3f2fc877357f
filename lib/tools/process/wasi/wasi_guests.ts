/** Runs programs for WASI preview 1, on any system. */
import { readFileSync } from "node:fs";
import { programFile, runtimeOf } from "../../languages/runtimes.ts";
import type { Guests } from "../guest.ts";
import type { Pace } from "../machine.ts";
import type { Launch } from "./channel.ts";
import { loadModule } from "./load_module.ts";
import { Thread } from "./thread.ts";
import { WasiGuest } from "./wasi_guest.ts";

/** The number of different seeds for a program. */
const SEEDS = 2 ** 32;

/**
 * Prepares the guests of one test.
 *
 * @param path The WebAssembly file that all of them run.
 * @throws {MachineError} The file is no program for WASI preview 1.
 */
export async function openWasiGuests(
  path: string,
  pace?: Pace,
): Promise<Guests> {
  const module = loadModule(path);
  const file = programFile(path, () => readFileSync(path));
  const runtime = runtimeOf(file);
  await Thread.prepare();
  /** The thread of each node, which holds its files. */
  const threads = new Map<string | number, Thread>();
  return {
    create({ args = [], env, node, reports }, host) {
      const key = node ?? host.processId;
      const thread = threads.get(key) ?? Thread.take();
      threads.set(key, thread);
      const launch: Launch = {
        module,
        args,
        env,
        pid: host.processId,
        seed: host.random("bytes").int(SEEDS),
        pace,
        asksAtLocks: host.experiment !== undefined,
        observed: reports ? { path, reports } : undefined,
      };
      return new WasiGuest(thread, launch, host, file, runtime);
    },
    close() {
      for (const thread of threads.values()) thread.release();
      threads.clear();
    },
  };
}
