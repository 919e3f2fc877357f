/** Finds the executables that the user has built, in the languages that Gyre doesn't build. */
import { readFileSync, statSync } from "node:fs";
import { basename, dirname, join, parse, relative } from "node:path";
import process from "node:process";
import { groupBy } from "../../util/group_by.ts";
import { compilerCommand, FOREIGN, hasMain, toolsFor } from "./build_tools.ts";
import type { StaleBuild } from "./runtime.ts";
import { programFile, runtimeOf } from "./runtimes.ts";
import {
  changedMs,
  filesIn,
  isFile,
  pathsIn,
  startOf,
  textOf,
} from "./shared/folders.ts";
import { isOlder, staleBuild } from "./shared/stale.ts";
import { ProgramError, shownPath, UnreadyProgram } from "./shared/toolchain.ts";

/** Folders with dependencies, tests, or a build tool's own programs. */
const SKIPPED =
  /^(\.(?!stack-work$|build$).*|node_modules|vendor|venv|store|demo|CMakeFiles|meson-private|vcpkg.*|_?deps|obj|zig-cache|setup|tests?)$/;
const TEST = /(\b|_)(tests?|spec)(\b|_)/i;
/** The output folders in a path. They say nothing about a program. */
const OUTPUT =
  /(?<=^|\/)((dist-newstyle|\.stack-work|\.build|bin(?=\/(debug|release)))\/.*|_build\/\w+|zig-out|(cmake-)?build[^/]*|out|dist|target|bin|debug|release)\//gi;
const LIBRARY = /\.(so[.\d]*|dylib|dll|o|cmxs)$/;
const MAGIC: Readonly<Record<string, string>> = {
  darwin: "\xcf\xfa\xed\xfe",
  win32: "MZ",
};
/** Cabal's output is this many folders deep. */
const MAX_DEPTH = 11;

/** Returns the newest build of each program below a folder. `alias` is its path without the output folders. */
export function executablesIn(
  folder: string,
): { path: string; alias: string }[] {
  const paths = ownFiles(folder).filter(isExecutable)
    .sort((a, b) => builtMs(b) - builtMs(a));
  return [...groupBy(paths, (path) => withoutOutput(folder, path))]
    .map(([alias, [path]]) => ({
      path: path!,
      // The folder id-generation tells more than its program idgeneration.
      alias:
        relative(folder, dirname(alias)) && isSourceOf(dirname(alias), alias)
          ? dirname(alias)
          : alias,
    }));
}

/** Says whether an executable is older than its source. */
export function staleExecutable(path: string): StaleBuild | undefined {
  const { dir, name } = parse(path);
  const check = (sources: string[], command?: string, root = dir) =>
    isOlder(path, sources, builtMs(path))
      ? staleBuild(path, command, root)
      : undefined;
  if (!isExecutable(path)) return check(listedSources(path));
  for (const { root, command, sources } of toolsFor(dir)) {
    const newer = ownFiles(root).filter((one) =>
      sources.test(one) && changedMs(one) > builtMs(path) &&
      // A build generates source, too. Only bin/ may have the user's.
      (withoutOutput(root, one) === one || basename(dirname(one)) === "bin")
    );
    if (newer.length === 0) continue;
    // A build skips the programs that an edit doesn't affect.
    const built = executablesIn(root).map((one) => one.path);
    const lastMs = Math.max(...built.map(builtMs));
    const own = newer.filter((one) =>
      isSourceOf(one, path) ||
      changedMs(one) > lastMs && !built.some((other) => isSourceOf(one, other))
    );
    return check(own, command, root);
  }
  const source = pathsIn(dir).find((one) =>
    FOREIGN.test(one) && parse(one).name === name
  );
  return source ? check([source], compilerCommand(source)) : undefined;
}

function listedSources(path: string): string[] {
  try {
    const file = programFile(path, () => readFileSync(path));
    return file.has("\0") && runtimeOf(file)?.sourcesOf?.(path, file) || [];
  } catch {
    return []; // it is a folder, or can't be read
  }
}

/**
 * Returns the executable for a source file or a project's folder; `undefined` for any other path.
 *
 * @throws {UnreadyProgram} It isn't built.
 */
export function executableFor(path: string): string | undefined {
  const isSource = isFile(path);
  if (isSource && (!FOREIGN.test(path) || textOf(path).startsWith("#!"))) {
    return undefined;
  }
  const files = isSource ? [path] : ownFiles(path);
  const folder = isSource ? dirname(path) : path;
  const tool = toolsFor(folder).find(({ sources }) =>
    files.some((one) => sources.test(one))
  );
  if (!tool && !isSource) return undefined;
  const root = tool?.root ?? folder;
  const built = executablesIn(root).map((one) => one.path);
  const own = built.find((one) => isSourceOf(path, one));
  if (own) return own;
  const isOnly = tool && built.length === 1 &&
    ownFiles(root).filter((one) => tool.sources.test(one) && hasMain(one))
        .length <= 1;
  if (isOnly) return built[0];
  if (built.length > 0 && !hasMain(path)) {
    throw new ProgramError(
      `${shownPath(path)} is not a program: name ${
        built.map(shownPath).join(" or ")
      }`,
    );
  }
  const command = tool?.command ?? compilerCommand(path);
  throw new UnreadyProgram(path, "a build", command, root);
}

/** Whether an executable is named after a source file, or after the folder of a main file. */
function isSourceOf(source: string, executable: string): boolean {
  const plain = (path: string) =>
    basename(
      path.toLowerCase().replace(/\.(exe|out)$/, "").replace(FOREIGN, "")
        .replace(/[/\\](main|program)$/, ""),
    ).replace(/[-_]/g, "");
  return plain(source) === plain(executable);
}

function ownFiles(folder: string): string[] {
  return filesIn(folder, MAX_DEPTH, (one) => SKIPPED.test(basename(one)))
    .filter((path) => !TEST.test(relative(folder, path)));
}

function withoutOutput(folder: string, path: string): string {
  const inner = relative(folder, path).replaceAll("\\", "/");
  return join(folder, inner.replace(OUTPUT, ""));
}

/** Programs in Go and Rust don't count, because Gyre builds their source. */
function isExecutable(path: string): boolean {
  try {
    const mayRun = process.platform === "win32"
      ? path.endsWith(".exe")
      : statSync(path).mode & 0o111;
    if (!mayRun || LIBRARY.test(path) || !isFile(path)) return false;
    const file = programFile(path, () => readFileSync(path));
    const start = startOf(path).toString("latin1", 0, 80);
    return /^#!.*\bescript/.test(start) && parse(path).ext === "" ||
      start.startsWith(MAGIC[process.platform] ?? "\x7fELF") &&
        !runtimeOf(file)?.compiler;
  } catch {
    return false; // it is a broken link, or can't be read
  }
}

/** An executable of .NET only loads the libraries beside it. */
function builtMs(path: string): number {
  const parts = pathsIn(dirname(path)).filter((one) => one.endsWith(".dll"));
  return Math.max(...[path, ...parts].map(changedMs));
}
