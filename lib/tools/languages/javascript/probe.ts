/**
 * The probe that reports the memory of a node in Node.js or Deno to `gyre
 * leaks`. It uses V8's sampling heap profiler, which knows the function of an
 * allocation, but not its line.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { EMBEDDED } from "../../util/embedded.ts";
import type { Probe } from "../runtime.ts";
import { PROBE_FILE } from "../shared/probe.ts";
import { installLoader, type Preload, wrapCommand } from "./preload.ts";
import { parseHeapLine } from "./probe_sites.ts";

/**
 * These flags turn off V8's compilers. Compiled code appears late and would
 * look like growing memory, and inlining moves allocations to other functions.
 */
const V8_FLAGS = [
  "--no-opt",
  "--no-maglev",
  "--no-sparkplug",
  "--no-flush-bytecode",
  "--no-lazy-feedback-allocation",
];

/**
 * The name of the probe's script. Gyre's binary ignores `NODE_OPTIONS`, so
 * `deno_host.ts` looks for this name beside the file through which Gyre
 * requests reports.
 */
const FILE = "gyre_probe.cjs";

/**
 * Writes the probe's script, and makes the runtime load it before the program.
 */
export const probe: Probe = {
  condition: "in Node.js or Deno",
  reader: () => parseHeapLine,
  wrap: (folder, program) => wrapCommand(program, preloadIn(folder)),
  install(folder) {
    writeFileSync(join(folder, FILE), sourceFor(join(folder, PROBE_FILE)));
    const load = installLoader(preloadIn(folder));
    return (env) => ({
      ...load(env),
      // V8 refuses an empty flag.
      DENO_V8_FLAGS: [...V8_FLAGS, env["DENO_V8_FLAGS"]].filter(Boolean).join(),
    });
  },
};

function preloadIn(folder: string): Preload {
  return {
    file: join(folder, FILE),
    access: { read: join(folder, PROBE_FILE) },
  };
}

function sourceFor(requests: string): string {
  return EMBEDDED["javascript/probe.cjs"]
    .replace("<flags>", V8_FLAGS.join(" "))
    .replace('"<requests>"', () => JSON.stringify(requests));
}
