/**
 * The folder of one run. Nodes name files after ids that other runs have too,
 * so runs must not share one.
 */
import { Buffer } from "node:buffer";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, isAbsolute, join, resolve } from "node:path";
import { errorMessage } from "../../util/describe_error.ts";
import { orElse } from "../../util/or_else.ts";
import { MODULES as PYTHON_MODULES } from "../languages/python/probe.ts";
import type { Variables } from "../languages/runtime.ts";
import { MachineError } from "./machine.ts";

/** The nodes' part of the folder. Gyre keeps its own files beside it. */
const NODES = "tmp";

let onCreated: ((folder: string) => void) | undefined;

/**
 * Sets the function that gets each folder which this thread creates from now
 * on.
 */
export function onRunFolder(listener: (folder: string) => void): void {
  onCreated = listener;
}

/**
 * Creates a folder. Its path always has the same length, so that it doesn't
 * change a node's addresses.
 *
 * @param wanted The path of an earlier run's folder, which is used again if it is free.
 * @throws {MachineError}
 */
export function createRunFolder(wanted?: string): string {
  try {
    const folder = wanted !== undefined && tryToCreate(wanted)
      ? wanted
      : mkdtempSync(resolve(tmpdir(), "gyre-run-"));
    onCreated?.(folder);
    mkdirSync(join(folder, NODES));
    return folder;
  } catch (error) {
    const message = errorMessage(error);
    throw new MachineError(
      `the nodes' temporary folder can't be created: ${message}. Set TMPDIR to a folder that you can write to`,
    );
  }
}

/** Creates a folder that only this user can enter. Returns `false` if the path is taken. */
function tryToCreate(folder: string): boolean {
  return orElse(() => {
    mkdirSync(folder, { mode: 0o700 });
    return true;
  }, false);
}

/** Whether the file at a node's path may differ between runs whose folders have the same path. */
export function differsBetweenRuns(path: string, folder: string): boolean {
  if (!isAbsolute(path)) return path !== ""; // an empty path names no file
  return path.includes(basename(folder)) &&
    !path.startsWith(join(folder, PYTHON_MODULES));
}

/**
 * Returns a node's working directory, and the variables that also make it the
 * temporary directory, as in Maelstrom.
 */
export function nodeWorkplaceIn(
  folder: string,
): { cwd: string; env: Variables } {
  const cwd = join(folder, NODES);
  return { cwd, env: { TMPDIR: cwd, TMP: cwd, TEMP: cwd } };
}

/**
 * Hides the random part of the folder's name in a log, so that the log repeats.
 * The JVM prints it at each start.
 */
export function maskFolderName(log: Uint8Array, folder: string): Uint8Array {
  const bytes = Buffer.from(log.buffer, log.byteOffset, log.length);
  const text = bytes.toString("latin1");
  const name = basename(folder);
  return text.includes(name)
    ? Buffer.from(text.replaceAll(name, "gyre-run-XXXXXX"), "latin1")
    : log;
}

/** Removes a folder with its contents, as far as possible. */
export function removeRunFolder(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  } catch {
    // A file that is locked or protected must not cost the run its verdict.
  }
}
