/** Finds the virtual environment of a script's project. */
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import process from "node:process";
import type { Variables } from "../runtime.ts";
import { ancestorsOf, hasAny, isFile } from "../shared/folders.ts";
import { hasTrusted } from "../shared/ownership.ts";

const PYTHON = process.platform === "win32"
  ? ".venv/Scripts/python.exe"
  : ".venv/bin/python";

/**
 * Returns the interpreter in the nearest trusted `.venv`, unless the user has activated
 * an environment. The search ends at the root of the Git repository, or below
 * the user's home.
 */
export function interpreterOf(
  script: string,
  env: Variables,
): string | undefined {
  if (env["VIRTUAL_ENV"] || env["CONDA_PREFIX"]) return undefined;
  const start = dirname(script);
  for (const folder of ancestorsOf(start)) {
    if (folder === homedir()) break;
    const python = join(folder, PYTHON);
    if (isFile(python) && hasTrusted(start, folder, PYTHON)) return python;
    if (hasAny(folder, [".git"])) break;
  }
  return undefined;
}
