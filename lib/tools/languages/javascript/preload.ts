/**
 * Makes Node.js and Deno load a script before the program, whichever command
 * starts them.
 *
 * The script is loaded through `NODE_OPTIONS`. In addition, shell scripts
 * called wrappers take the place of `deno` and `node`, so that their
 * permissions don't block the script.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import process from "node:process";
import type { NodeCommand, ProbedProgram, Variables } from "../runtime.ts";
import { isFile } from "../shared/folders.ts";
import {
  type Access,
  denoWrapper,
  nodeWrapper,
  withPermissions,
} from "./wrappers.ts";

/** A script to load before the program. */
export interface Preload {
  /** The script. The wrappers go into its folder. */
  file: string;
  /** The permissions that the script needs. */
  access: Access;
}

/**
 * Writes a wrapper for a program that is Deno or Node.js, and returns the
 * command that starts the wrapper. On Windows, it adds permissions to Deno's
 * arguments instead. Returns `undefined` for any other program.
 */
export function wrapCommand(
  { bin, args, source }: ProbedProgram,
  preload: Preload,
): NodeCommand | undefined {
  // A program that Gyre has built is called "node", but is not Node.js.
  if (source) return undefined;
  if (/\\deno\.(exe|cmd)$/i.test(bin)) {
    return { bin, args: withPermissions(args, preload.access) };
  }
  // The user's own program may be called "node", so its wrapper stays off the PATH.
  const wrapper = writeWrapper(bin, preload, "bin");
  return wrapper === undefined ? undefined : { bin: wrapper, args };
}

/** Writes the wrappers for the PATH. Returns a function that adds the variables which load the script. */
export function installLoader(preload: Preload): (env: Variables) => Variables {
  const paths = (process.env["PATH"] ?? "").split(delimiter);
  const wrapperFolders = ["deno", "node"].flatMap((name) => {
    const path = paths.map((folder) => join(folder, name)).find(isFile);
    if (path === undefined) return [];
    const wrapper = writeWrapper(path, preload, name);
    return wrapper ? dirname(wrapper) : [];
  });
  return (env) => {
    const NODE_OPTIONS = `${optionFor(preload)} ${env["NODE_OPTIONS"] ?? ""}`
      .trim();
    if (wrapperFolders.length === 0) return { ...env, NODE_OPTIONS };
    const PATH = [...wrapperFolders, env["PATH"]].join(delimiter);
    return { ...env, PATH, NODE_OPTIONS };
  };
}

/** Writes a wrapper for Deno or Node.js into a new subfolder, and returns its path. Other programs get none. */
function writeWrapper(
  program: string,
  preload: Preload,
  subfolder: string,
): string | undefined {
  const name = basename(program);
  if (!["deno", "node"].includes(name) || process.platform === "win32") {
    return undefined;
  }
  const script = name === "deno"
    ? denoWrapper(program, preload.access)
    : nodeWrapper(program, optionFor(preload));
  const wrapper = join(dirname(preload.file), subfolder, name);
  mkdirSync(dirname(wrapper));
  writeFileSync(wrapper, script, { mode: 0o755 });
  return wrapper;
}

function optionFor({ file }: Preload): string {
  return `--require ${JSON.stringify(file)}`;
}
