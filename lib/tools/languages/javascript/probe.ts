/** The probe for Node.js and Deno: V8's sampling heap profiler, which knows functions but no lines. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { EMBEDDED } from "../../../util/embedded.ts";
import type { Probe } from "../runtime.ts";
import { PROBE_FILE } from "../shared/probe.ts";
import { loaderOf, type Preload, wrapped } from "./preload.ts";
import { heapLineOf } from "./probe_sites.ts";

/** Compiled code would be memory of the user's functions that appears late, and inlining moves allocations. */
const V8_FLAGS = [
  "--no-opt",
  "--no-maglev",
  "--no-sparkplug",
  "--no-flush-bytecode",
  "--no-lazy-feedback-allocation",
];

/** Gyre's binary ignores `NODE_OPTIONS`, so `deno_host.ts` loads this file from beside that of the requests. */
const FILE = "gyre_probe.cjs";

export const probe: Probe = {
  condition: "in Node.js or Deno",
  reader: () => heapLineOf,
  wrap: (folder, program) => wrapped(program, preloadIn(folder)),
  install(folder) {
    writeFileSync(join(folder, FILE), sourceFor(join(folder, PROBE_FILE)));
    const load = loaderOf(preloadIn(folder));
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
