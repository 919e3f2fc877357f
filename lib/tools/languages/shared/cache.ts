/**
 * Manages Gyre's cache of built programs and of compilers' intermediate files.
 *
 * A program's path can affect its runs, so the path depends only on the
 * program's contents. Each process that uses a program puts a marker in its
 * folder: a file named after the process id.
 *
 * A saved build is a copy of a program that outlives its command. It spares the
 * next command a build, but only if the toolchain finds it up to date.
 */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import process from "node:process";
import { orElse } from "../../../util/or_else.ts";
import { pathsIn } from "./folders.ts";

/** A compiler's intermediate files are removed after this long without a build, in ms. */
const MAX_UNUSED_MS = 14 * 24 * 3600_000;
/** The saved builds take at most this many bytes. The least recently used go first. */
export const MAX_SAVED_BYTES = 256 * 2 ** 20;
/** The number of hexadecimal digits in a hash. */
const HASH_LENGTH = 16;
const PROGRAM = process.platform === "win32" ? "node.exe" : "node";

/**
 * Lets `write` create a program, and keeps the program in the cache for as long
 * as this process runs. It also removes the programs that no process uses any
 * more. Calls must not overlap.
 *
 * @returns The program's path.
 */
export async function keepProgram(
  write: (path: string) => Promise<void>,
): Promise<string> {
  const programs = cacheFolder("programs");
  // A folder is in use if its own name, or a file in it, is the id of a running
  // process. So no other command removes the draft.
  const draft = join(programs, String(process.pid));
  removeFrom(
    programs,
    (path, name) => ![name, ...readdirSync(path)].some(isRunning),
  );
  mkdirSync(draft, { recursive: true });
  try {
    const built = join(draft, PROGRAM);
    await write(built);
    const folder = join(programs, `sha-${hashOf(readFileSync(built))}`);
    const path = join(folder, PROGRAM);
    writeFileSync(join(draft, String(process.pid)), "");
    try {
      renameSync(draft, folder);
    } catch {
      // Another command has built the same program.
      writeFileSync(join(folder, String(process.pid)), "");
      if (!existsSync(path)) renameSync(built, path);
    }
    return path;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/**
 * Creates or reuses a folder for a tool's intermediate files, and returns it.
 * Each key, such as a workspace, has its own folder. The tool's folders that
 * have long been unused are removed.
 */
export function workFolder(tool: string, key: string): string {
  const toolFolder = cacheFolder(tool);
  const folder = join(toolFolder, hashOf(key));
  mkdirSync(folder, { recursive: true });
  utimesSync(folder, new Date(), new Date());
  removeFrom(
    toolFolder,
    (path) => Date.now() - statSync(path).mtimeMs > MAX_UNUSED_MS,
  );
  return folder;
}

/**
 * Saves a copy of a program, in place of any other with the same key. The copy
 * starts with its hash, which exposes a write that is unfinished, or mixed with
 * that of another command. A failure only costs the next command a build.
 */
export function saveBuild(key: string, path: string): void {
  orElse(() => {
    const program = readFileSync(path);
    const hash = Buffer.from(hashOf(program));
    writeFileSync(savedPath(key), Buffer.concat([hash, program]));
    trimSavedBuilds();
  }, undefined);
}

/**
 * Writes the program that was saved with a key to `path`.
 *
 * @returns The program, or `undefined` if there is no intact copy.
 */
export function restoreBuild(key: string, path: string): Buffer | undefined {
  const saved = orElse(() => readFileSync(savedPath(key)), undefined);
  if (saved === undefined) return undefined;
  const program = saved.subarray(HASH_LENGTH);
  const hash = saved.toString("latin1", 0, HASH_LENGTH);
  if (hash !== hashOf(program)) return undefined;
  writeFileSync(path, program, { mode: 0o777 });
  // Another command may have removed the copy in the meantime.
  orElse(() => utimesSync(savedPath(key), new Date(), new Date()), undefined);
  return program;
}

function savedPath(key: string): string {
  return join(cacheFolder("builds"), hashOf(key));
}

function trimSavedBuilds(): void {
  const newestFirst = pathsIn(cacheFolder("builds"))
    .map((path) => ({ path, stats: statSync(path) }))
    .sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs);
  let bytes = 0;
  for (const { path, stats } of newestFirst) {
    bytes += stats.size;
    if (bytes > MAX_SAVED_BYTES) rmSync(path, { force: true });
  }
}

/** Creates a folder in Gyre's cache, and returns its path. */
export function cacheFolder(name: string): string {
  const caches = process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache");
  const folder = resolve(caches, "gyre", name);
  mkdirSync(folder, { recursive: true });
  return folder;
}

function removeFrom(
  parent: string,
  isUnused: (path: string, name: string) => boolean,
): void {
  for (const name of readdirSync(parent)) {
    const path = join(parent, name);
    try {
      if (isUnused(path, name)) rmSync(path, { recursive: true });
    } catch {
      // Another command was faster.
    }
  }
}

/** Whether a name is the id of a process that runs. */
function isRunning(name: string): boolean {
  return /^\d+$/.test(name) &&
    orElse(() => process.kill(Number(name), 0), false);
}

function hashOf(data: string | Uint8Array): string {
  return createHash("sha256").update(data).digest("hex").slice(0, HASH_LENGTH);
}
