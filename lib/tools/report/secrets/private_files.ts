/**
 * Keeps other users from reading a secret that a node has printed or written.
 * The files stay exact, because a replay needs the messages, and a value such as
 * "gossip" may also be an ordinary word in them.
 */
import { chmodSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../../util/or_else.ts";
import { listSpellings } from "../../../util/secrets.ts";
import type { Variables } from "../../languages/runtime.ts";
import { PRIVATE_FILE } from "./env_file.ts";
import { findSecrets } from "./hider.ts";

const PRIVATE_DIRECTORY = 0o700;

/** Closes a new run's directory to other users, because its nodes may log a secret at any time. */
export function closeRun(directory: string, env: Variables): void {
  if (listAllSpellings(env).length > 0) setMode(directory, PRIVATE_DIRECTORY);
}

/** Opens a stored run to other users again, except for the files that contain a secret. */
export function reopenRun(directory: string, env: Variables = {}): void {
  if (listAllSpellings(env).length === 0) return;
  restrictFiles(directory, env);
  // This folder still has the mode that the user's umask gave to both.
  setMode(directory, statSync(join(directory, "node-logs")).mode);
}

/** Makes each file below a directory private if it contains a secret. */
export function restrictFiles(directory: string, env: Variables = {}): void {
  const spellings = listAllSpellings(env);
  if (spellings.length === 0) return;
  for (const name of readdirSync(directory, { recursive: true })) {
    const path = join(directory, String(name));
    // A report hides its secrets, but a value may also be a word of its styles.
    if (name === "index.html" || !statSync(path).isFile()) continue;
    const bytes = readFileSync(path);
    const hasSecret = spellings.some((spelling) => bytes.includes(spelling));
    if (hasSecret) setMode(path, PRIVATE_FILE);
  }
}

function listAllSpellings(env: Variables): string[] {
  const values = findSecrets({ env }).map(({ value }) => value);
  return [...new Set(values.flatMap(listSpellings))];
}

function setMode(path: string, mode: number): void {
  // Some file systems have no modes, and must still be able to store a run.
  orElse(() => chmodSync(path, mode), undefined);
}
