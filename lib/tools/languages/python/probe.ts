/**
 * Installs Gyre's Python modules, whose code is in `embedded/`. They include
 * the probe, which reports a node's memory to `gyre leaks`. The probe only
 * estimates sizes, and doesn't see memory that greenlets hold.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import { EMBEDDED } from "../../util/embedded.ts";
import type { Probe, Variables } from "../runtime.ts";

/** The name of the folder with Gyre's modules. */
export const MODULES = "gyre-python";

/** The probe for Python. */
export const probe: Required<Pick<Probe, "install">> = {
  install: (folder) => installModules(folder),
};

/**
 * Writes Gyre's modules into a folder.
 *
 * @param needed Matches the paths of the files to write.
 * @returns A function that adds the modules to `PYTHONPATH`, unless that
 * already has a copy of them.
 */
export function installModules(
  folder: string,
  needed: RegExp = /./,
): (env: Variables) => Variables {
  const modules = join(folder, MODULES);
  for (const [name, text] of Object.entries(EMBEDDED)) {
    if (!name.startsWith("python/") || !needed.test(name)) continue;
    const file = join(modules, name.slice("python/".length));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  return (env) => {
    const paths = env["PYTHONPATH"] ? env["PYTHONPATH"].split(delimiter) : [];
    if (paths.some((path) => basename(path) === MODULES)) return env;
    return { ...env, PYTHONPATH: [modules, ...paths].join(delimiter) };
  };
}
