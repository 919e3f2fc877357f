/** Writes and reads `env.json`, the only file in which Gyre stores the values of `--env`. */
import {
  chmodSync,
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { isObject } from "../../../util/is_object.ts";
import { orElse } from "../../../util/or_else.ts";
import { HIDDEN } from "../../../testing/util/secrets.ts";
import type { NodeCommand, Variables } from "../../languages/runtime.ts";

/** The name of the file in a run's directory. */
export const ENV_FILE = "env.json";
/** The modes with which only the owner has access. */
const PRIVATE_FILE = 0o600;
const PRIVATE_DIRECTORY = 0o700;

/**
 * Writes the file into a new run's directory, and closes that to other users, unless
 * there are no variables. A node may repeat a value in any file, and the files must
 * stay exact for a replay.
 */
export function storeVariables(directory: string, env: Variables): void {
  if (Object.keys(env).length === 0) return;
  setMode(directory, PRIVATE_DIRECTORY);
  const text = `${JSON.stringify(env, undefined, 2)}\n`;
  // Deno's `writeFileSync` would create the file first, and set its mode later.
  const file = openSync(join(directory, ENV_FILE), "wx", PRIVATE_FILE);
  try {
    writeFileSync(file, text);
  } finally {
    closeSync(file);
  }
}

/** Returns a run's variables, or `undefined` if the file is missing, unreadable or damaged. */
export function readEnvFile(directory: string): Variables | undefined {
  const path = join(directory, ENV_FILE);
  const env = orElse(() => JSON.parse(readFileSync(path, "utf8")), undefined);
  return isVariables(env) ? env : undefined;
}

function isVariables(env: unknown): env is Variables {
  return isObject(env) &&
    Object.values(env).every((value) => typeof value === "string");
}

/** Returns a program as a run's other files store it: with only the names of its variables. */
export function withoutValues<Program extends Pick<NodeCommand, "env">>(
  program: Program,
): Program {
  if (!program.env) return program;
  const hidden = Object.keys(program.env).map((name) => [name, HIDDEN]);
  return { ...program, env: Object.fromEntries(hidden) };
}

/** Makes all files of a run with variables private, so that a copy of one is private too. */
export function restrictFiles(directory: string, env: Variables = {}): void {
  if (Object.keys(env).length === 0) return;
  const options = { recursive: true, withFileTypes: true } as const;
  for (const entry of readdirSync(directory, options)) {
    if (entry.isFile()) {
      setMode(join(entry.parentPath, entry.name), PRIVATE_FILE);
    }
  }
}

function setMode(path: string, mode: number): void {
  // Some file systems have no modes, and must still be able to store a run.
  orElse(() => chmodSync(path, mode), undefined);
}
