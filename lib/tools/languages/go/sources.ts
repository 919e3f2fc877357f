/** Finds the source of a built Go program. Even a stripped one lists its files, for its stacks. */
import { dirname, isAbsolute, join } from "node:path";
import type { ProgramFile } from "../runtime.ts";
import { ancestorsOf, isFile, pathsIn, textOf } from "../shared/folders.ts";

/** Every program has this file, so its path shows where the standard library is. */
const IN_RUNTIME = "runtime/proc.go";
/** Captures the main module in a program's build information. */
const MAIN_MODULE = /path\t.*\nmod\t(\S+)/;
/**
 * Matches the path of a downloaded module, whose folder name includes a
 * version.
 */
const DOWNLOADED = /@v\d/;

/** Returns the user's source files of the program at a path. */
export function sourcesOf(path: string, file: ProgramFile): string[] {
  const bytes = file.bytes();
  const text = bytes.toString("latin1");
  // The table of files is a series of null-terminated paths.
  const names = [...text.matchAll(/\.go\0/g)].map(({ index }) => {
    const start = text.lastIndexOf("\0", index) + 1;
    return bytes.toString("utf8", start, index + ".go".length);
  });
  const [, module] = MAIN_MODULE.exec(text) ?? [];
  const root = module === undefined ? undefined : findModule(module, path);
  const listed = locate(keepOwn(names, module), root);
  // A file with only types and constants has no code, so it isn't listed.
  const folders = new Set(listed.map((source) => dirname(source)));
  const declarations = [...folders].flatMap((folder) => pathsIn(folder)).filter(
    hasOnlyDeclarations,
  );
  return [...listed, ...declarations];
}

/** Leaves out the files of the standard library and of downloaded modules. */
function keepOwn(
  names: readonly string[],
  module: string | undefined,
): string[] {
  const standardFolder = names.find((name) => name.endsWith(IN_RUNTIME))
    ?.slice(0, -IN_RUNTIME.length);
  const local = names.filter((name) => !DOWNLOADED.test(name));
  if (standardFolder) {
    return local.filter((name) => !name.startsWith(standardFolder));
  }
  // With -trimpath, the standard library has no folder, and the user's files start with their module.
  if (module === undefined) return [];
  return local.filter((name) => name.startsWith(`${module}/`));
}

/** Looks for the folder of a module above a program, and then above the working directory. */
function findModule(module: string, program: string): string | undefined {
  return [dirname(program), "."].flatMap(ancestorsOf).find((folder) =>
    /^module (\S+)/m.exec(textOf(join(folder, "go.mod")))?.[1] === module
  );
}

/**
 * Returns the current paths of the listed files that still exist. The program
 * may have been built in another folder than `root`, where its module is now.
 */
function locate(names: readonly string[], root: string | undefined): string[] {
  const isInPlace = root === undefined ||
    names.some((name) => isAbsolute(name) && ancestorsOf(name).includes(root));
  if (isInPlace) return names.filter(isFile);
  return names.flatMap((name) =>
    [...movedTo(root, name), name].find(isFile) ?? []
  );
}

/**
 * Whether a Go file has no functions. Tests don't count, and neither does a
 * file with a build constraint, which may not be part of the program.
 */
function hasOnlyDeclarations(path: string): boolean {
  return /(?<!_test)\.go$/.test(path) &&
    !/^(func |\/\/go:build )/m.test(textOf(path));
}

/** Returns the paths that a file may have if its module was built in another folder, the longest first. */
function movedTo(root: string, name: string): string[] {
  return name.split("/").map((_, i, parts) =>
    join(root, ...parts.slice(i + 1))
  );
}
