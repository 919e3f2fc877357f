/**
 * Recognizes a `--bin` that names source code which Gyre must build, instead of
 * a program that can run as it is.
 */
import { readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { Compiler, Source } from "./runtime.ts";
import { all } from "./runtimes.ts";

/**
 * Matches the text of a binary or a script. A shell can run a Go file that starts
 * with a comment such as `//usr/bin/env go run`.
 */
const RUNNABLE = /^(#!\s*\/|\/\/+usr\/bin\/)|\0/;

/**
 * Describes the source file or project folder at a path. Returns `undefined`
 * for anything else.
 *
 * @param typed The path as the user typed it.
 */
export function sourceAt(typed: string): Source | undefined {
  try {
    const path = realpathSync(typed);
    const isFolder = statSync(path).isDirectory();
    const name = basename(path);
    const compiler = chooseCompiler(isFolder ? readdirSync(path) : [name]);
    if (compiler === undefined) return undefined;
    if (isFolder) return { compiler, typed, folder: path, file: undefined };
    if (RUNNABLE.test(readFileSync(path, "latin1"))) return undefined;
    const file = compiler.manifests.includes(name) ? undefined : name;
    return { compiler, typed, folder: dirname(path), file };
  } catch {
    return undefined; // the caller reports a path that is missing or unreadable
  }
}

/** Chooses the compiler for the names of some files. A manifest takes precedence over a source file. */
function chooseCompiler(names: readonly string[]): Compiler | undefined {
  const compilers = all("compiler");
  const hasManifest = ({ manifests }: Compiler) =>
    names.some((name) => manifests.includes(name));
  const hasSource = ({ files }: Compiler) =>
    names.some((name) => files.test(name));
  return compilers.find(hasManifest) ?? compilers.find(hasSource);
}
