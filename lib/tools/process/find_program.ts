/** Finds programs by their names, as the system does. */
import { lstatSync, statSync } from "node:fs";
import { delimiter, extname, join } from "node:path";
import process from "node:process";
import { orElse } from "../../util/or_else.ts";
import type { Variables } from "../languages/runtime.ts";
import { system } from "../system/system.ts";

/**
 * Returns the path of a program in the PATH; `undefined` if there is none.
 *
 * @param name The program's name, such as "python3".
 */
export function findProgram(name: string): string | undefined {
  return listCandidates(name, process.env).find(isFile);
}

/** Returns all programs with a name in the PATH of an environment, in its order. */
export function findPrograms(name: string, env: Variables): string[] {
  return listCandidates(name, env).filter(isFile);
}

function listCandidates(name: string, env: Variables): string[] {
  const directories = (env["PATH"] ?? "").split(delimiter);
  return directories
    .flatMap((directory) => listSpellings(join(directory, name)));
}

/**
 * Adds an extension that Windows lets users leave out, turning "node" into
 * "node.exe". Other paths stay as they are.
 */
export function withExtension(path: string): string {
  return listSpellings(path).find(isFile) ?? path;
}

/** Whether the system would start a file with this name. */
export function hasProgramName(path: string): boolean {
  const { extensions } = system;
  return extensions.length === 0 ||
    extensions.includes(extname(path).toLowerCase());
}

function listSpellings(path: string): string[] {
  return hasProgramName(path)
    ? [path]
    : system.extensions.map((extension) => path + extension);
}

function isFile(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
  } catch {
    // Like a shell, skip a path that can't be examined, whatever the reason.
    return isAlias(path);
  }
}

/**
 * Whether a path is the special link of a program from the Microsoft Store,
 * which can be started but not followed.
 */
function isAlias(path: string): boolean {
  return system.extensions.length > 0 &&
    orElse(() => !lstatSync(path).isDirectory(), false);
}
