/** The probe for Node.js and Deno: V8's sampling heap profiler, which knows functions but no lines. */
import { existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import process from "node:process";
import { EMBEDDED } from "../../util/embedded.ts";
import type { Probe } from "../runtime.ts";
import { PROBE_FILE } from "../shared/probe.ts";
import { denoWrapper, nodeWrapper, withPermissions } from "./wrappers.ts";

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
  wrap(folder, { bin, args, source }) {
    if (source) return undefined;
    if (/\\deno\.(exe|cmd)$/i.test(bin)) {
      return { bin, args: withPermissions(args, join(folder, PROBE_FILE)) };
    }
    // The user's own program may be called "node", so its wrapper stays off the PATH.
    const wrapper = wrapperOf(bin, folder, "bin");
    return wrapper === undefined ? undefined : { bin: wrapper, args };
  },
  install(folder) {
    writeFileSync(join(folder, FILE), sourceFor(join(folder, PROBE_FILE)));
    const paths = (process.env["PATH"] ?? "").split(delimiter);
    const wrappers = ["deno", "node"].flatMap((name) => {
      const path = paths.map((one) => join(one, name)).find(isProgram);
      const wrapper = path && wrapperOf(path, folder, name);
      return wrapper ? dirname(wrapper) : [];
    });
    return (env) => ({
      ...env,
      ...wrappers.length > 0 &&
        { PATH: [...wrappers, env["PATH"]].join(delimiter) },
      NODE_OPTIONS: `${optionFor(folder)} ${env["NODE_OPTIONS"] ?? ""}`.trim(),
      // V8 refuses an empty flag.
      DENO_V8_FLAGS: [...V8_FLAGS, env["DENO_V8_FLAGS"]].filter(Boolean).join(),
    });
  },
};

/** Writes a wrapper for Deno or Node.js into a new subfolder, and returns its path. Other programs get none. */
function wrapperOf(
  program: string,
  folder: string,
  subfolder: string,
): string | undefined {
  const name = basename(program);
  if (!["deno", "node"].includes(name) || process.platform === "win32") {
    return undefined;
  }
  const script = name === "deno"
    ? denoWrapper(program, join(folder, PROBE_FILE))
    : nodeWrapper(program, optionFor(folder));
  const wrapper = join(folder, subfolder, name);
  mkdirSync(dirname(wrapper));
  writeFileSync(wrapper, script, { mode: 0o755 });
  return wrapper;
}

function sourceFor(requests: string): string {
  return EMBEDDED["javascript/probe.cjs"]
    .replace("<flags>", V8_FLAGS.join(" "))
    .replace('"<requests>"', () => JSON.stringify(requests));
}

function optionFor(folder: string): string {
  return `--require ${JSON.stringify(join(folder, FILE))}`;
}

function isProgram(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}
