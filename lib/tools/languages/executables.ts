/**
 * Finds the executables that the user has built, in the languages that Gyre
 * doesn't build.
 */
import { statSync } from "node:fs";
import { basename, dirname, join, parse, relative } from "node:path";
import process from "node:process";
import { groupBy } from "../../util/group_by.ts";
import {
  type BuildTool,
  compilerCommand,
  FOREIGN_SOURCE,
  hasMain,
  toolsFor,
} from "./build_tools.ts";
import { openProgram } from "./open_program.ts";
import { runtimeOf } from "./runtimes.ts";
import {
  filesIn,
  isFile,
  lastChangedMs,
  pathsIn,
  readFileStart,
  textOf,
} from "./shared/folders.ts";
import {
  ProgramError,
  shownPath,
  UnreadyProgram,
} from "./shared/program_errors.ts";

/** Matches hidden folders, except for the output folders of Stack and Swift. */
const HIDDEN = /\.(?!stack-work$|build$).*/;
/** Matches the folders with dependencies, tests, or a build tool's own programs. */
const OTHER_PROGRAMS =
  /node_modules|vendor|venv|store|demo|CMakeFiles|meson-private|vcpkg.*|_?deps|obj|zig-cache|setup|tests?/;
/** Matches the names of the folders that the search skips. */
const SKIPPED = new RegExp(`^(${HIDDEN.source}|${OTHER_PROGRAMS.source})$`);
/** Matches a path with the word "test" or "spec". */
const TEST = /(\b|_)(tests?|spec)(\b|_)/i;
/**
 * Matches the output of Cabal, Stack, Swift or .NET, with all its subfolders, as in
 * "bin/Debug/net8.0".
 */
const NESTED_OUTPUT =
  /(dist-newstyle|\.stack-work|\.build|bin(?=\/(debug|release)))\/.*/;
/** Matches other output folders, such as "cmake-build-debug" or Dune's "_build/default". */
const PLAIN_OUTPUT =
  /_build\/\w+|zig-out|(cmake-)?build[^/]*|out|dist|target|bin|debug|release/;
/** Matches the output folders in a path. They don't identify a program. */
const OUTPUT_FOLDERS = new RegExp(
  `(?<=^|/)(${NESTED_OUTPUT.source}|${PLAIN_OUTPUT.source})/`,
  "gi",
);
/** Matches libraries and object files, which may have the execute bit, too. */
const LIBRARY = /\.(so[.\d]*|dylib|dll|o|cmxs)$/;
/** The first bytes of an executable on each system. All others use ELF. */
const MAGIC: Readonly<Record<string, string>> = {
  darwin: "\xcf\xfa\xed\xfe",
  win32: "MZ",
};
const ELF_MAGIC = "\x7fELF";
/**
 * Matches the first line of an escript, the archive that Erlang and Elixir
 * build.
 */
const ESCRIPT = /^#!.*\bescript/;
/** The number of bytes that tell the format of a file. */
const FORMAT_BYTES = 80;
const EXECUTE_BITS = 0o111;
/** The depth to which folders are searched. Cabal's output is the deepest. */
const MAX_DEPTH = 11;

/** A built program. */
export interface Executable {
  path: string;
  /**
   * The path without the output folders. Gyre shows it as the program's name.
   */
  alias: string;
}

/** Returns the newest build of each program below a folder. */
export function executablesIn(folder: string): Executable[] {
  const newestFirst = ownFiles(folder).filter(isExecutable)
    .sort((a, b) => builtMs(b) - builtMs(a));
  const builds = groupBy(newestFirst, (path) => withoutOutput(folder, path));
  return [...builds].map(([program, [newest]]) => ({
    path: newest,
    alias: chooseAlias(program, folder),
  }));
}

/**
 * Prefers the name of a subfolder after which a program is named. "id-generation" is
 * a better name than "id-generation/idgeneration".
 */
function chooseAlias(program: string, folder: string): string {
  const parent = dirname(program);
  const isInSubfolder = relative(folder, parent) !== "";
  return isInSubfolder && isSourceOf(parent, program) ? parent : program;
}

/**
 * Returns the executable for a source file or a project's folder in a language
 * that Gyre doesn't build. Returns `undefined` for any other path, and for a
 * source file that starts with `#!`.
 *
 * @throws {UnreadyProgram} The program isn't built.
 * @throws {ProgramError} The path belongs to several programs, or to none.
 */
export function executableFor(path: string): string | undefined {
  if (!isFile(path)) {
    const tool = findTool(path, ownFiles(path));
    return tool && chooseExecutable(path, tool.root, tool);
  }
  if (!FOREIGN_SOURCE.test(path) || textOf(path).startsWith("#!")) {
    return undefined;
  }
  const folder = dirname(path);
  const tool = findTool(folder, [path]);
  return chooseExecutable(path, tool?.root ?? folder, tool);
}

/** Returns the tool that builds one of a folder's files. */
function findTool(
  folder: string,
  files: readonly string[],
): BuildTool | undefined {
  return toolsFor(folder).find(({ sources }) =>
    files.some((file) => sources.test(file))
  );
}

/** Chooses the executable for `path` among those below `root`, or throws. */
function chooseExecutable(
  path: string,
  root: string,
  tool: BuildTool | undefined,
): string | undefined {
  const built = executablesIn(root).map((executable) => executable.path);
  const namesake = built.find((executable) => isSourceOf(path, executable));
  if (namesake) return namesake;
  // A project with one main function may give its program any name.
  if (tool && built.length === 1 && countMains(tool) <= 1) return built[0];
  if (built.length > 0 && !hasMain(path)) {
    const choices = built.map(shownPath).join(" or ");
    throw new ProgramError(
      `${shownPath(path)} is not a program: name ${choices}`,
    );
  }
  const command = tool?.command ?? compilerCommand(path);
  throw new UnreadyProgram(path, "a build", command, root);
}

/** Whether an executable is named after a source file, or after the folder of a main file. */
export function isSourceOf(source: string, executable: string): boolean {
  return programName(source) === programName(executable);
}

/** Returns "uniqueids" for both "unique-ids/main.c" and "UniqueIds.exe". */
function programName(path: string): string {
  const withoutBinaryExtension = path.toLowerCase().replace(/\.(exe|out)$/, "");
  const stem = withoutBinaryExtension.replace(FOREIGN_SOURCE, "");
  const withoutMain = stem.replace(/[/\\](main|program)$/, "");
  return basename(withoutMain).replace(/[-_]/g, "");
}

function countMains({ root, sources }: BuildTool): number {
  return ownFiles(root).filter((file) => sources.test(file) && hasMain(file))
    .length;
}

/** Lists the files below a folder, without dependencies and tests. */
export function ownFiles(folder: string): string[] {
  const isSkipped = (subfolder: string) => SKIPPED.test(basename(subfolder));
  return filesIn(folder, MAX_DEPTH, isSkipped)
    .filter((path) => !TEST.test(relative(folder, path)));
}

/**
 * Removes the output folders from a path below `folder`, so that "build/echo"
 * becomes "echo".
 */
export function withoutOutput(folder: string, path: string): string {
  const inner = relative(folder, path).replaceAll("\\", "/");
  return join(folder, inner.replace(OUTPUT_FOLDERS, ""));
}

/**
 * Whether a file is an executable for this system. Programs in Go and Rust
 * don't count, because Gyre builds them from their source.
 */
export function isExecutable(path: string): boolean {
  try {
    const mayRun = process.platform === "win32"
      ? path.endsWith(".exe")
      : (statSync(path).mode & EXECUTE_BITS) !== 0;
    if (!mayRun || LIBRARY.test(path) || !isFile(path)) return false;
    const start = readFileStart(path).toString("latin1", 0, FORMAT_BYTES);
    // With an extension, the file is the source of an escript, not a build.
    if (ESCRIPT.test(start)) return parse(path).ext === "";
    if (!start.startsWith(MAGIC[process.platform] ?? ELF_MAGIC)) return false;
    const runtime = runtimeOf(openProgram(path));
    return runtime?.compiler === undefined;
  } catch {
    return false; // it is a broken link, or can't be read
  }
}

/** Returns the time of a build. An executable of .NET only loads the libraries beside it, so those count, too. */
export function builtMs(path: string): number {
  const libraries = pathsIn(dirname(path)).filter((file) =>
    file.endsWith(".dll")
  );
  return lastChangedMs([path, ...libraries]);
}
