/** Finds the virtual environment of a script's project. */
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import process from "node:process";
import type { Variables } from "../runtime.ts";
import { ancestorsOf, hasAny, isFile } from "../shared/folders.ts";

const PYTHON = process.platform === "win32"
  ? ".venv/Scripts/python.exe"
  : ".venv/bin/python";

/**
 * Returns the interpreter in the nearest `.venv`, unless the user has activated
 * an environment. The search ends at the root of the Git repository, or below
 * the user's home.
 */
export function interpreterOf(
  script: string,
  env: Variables,
): string | undefined {
  if (env["VIRTUAL_ENV"] || env["CONDA_PREFIX"]) return undefined;
  for (const folder of ancestorsOf(dirname(script))) {
    if (folder === homedir()) break;
    if (isFile(join(folder, PYTHON))) return join(folder, PYTHON);
    if (hasAny(folder, [".git"])) break;
  }
  return undefined;
}
