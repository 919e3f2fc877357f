/**
 * Checks whether an executable that the user has built is older than its
 * source, so that Gyre can warn that a test ran old code.
 */
import { basename, dirname, parse } from "node:path";
import {
  type BuildTool,
  compilerCommand,
  FOREIGN_SOURCE,
  toolsFor,
} from "./build_tools.ts";
import type { StaleBuild } from "./runtime.ts";
import { openProgram } from "./open_program.ts";
import { runtimeOf } from "./runtimes.ts";
import { changedMs, pathsIn } from "./shared/folders.ts";
import { isOlder, staleBuild } from "./shared/stale.ts";
import {
  builtMs,
  executablesIn,
  isExecutable,
  isSourceOf,
  ownFiles,
  withoutOutput,
} from "./executables.ts";

/** The source files that would outdate a program, and the way to rebuild it. */
interface Build {
  sources: string[];
  /** The command that builds the program, if it is known. */
  command?: string | undefined;
  /** The folder in which that command runs. */
  root?: string;
}

/**
 * Describes an executable that is older than its source. Returns `undefined` if
 * it is up to date.
 */
export function staleExecutable(path: string): StaleBuild | undefined {
  const { sources, command, root } = findBuild(path);
  if (!isOlder(path, sources, builtMs(path))) return undefined;
  return staleBuild(path, command, root);
}

function findBuild(path: string): Build {
  // `isExecutable` leaves out programs in Go and Rust, which list their sources.
  if (!isExecutable(path)) return { sources: listedSources(path) };
  return findEditedProject(path) ?? findLoneSource(path) ?? { sources: [] };
}

/** Finds the project around an executable that was edited since the build. */
function findEditedProject(path: string): Build | undefined {
  for (const tool of toolsFor(parse(path).dir)) {
    const edited = editedSince(path, tool);
    if (edited.length === 0) continue;
    const { command, root } = tool;
    return { sources: keepAffecting(path, edited, root), command, root };
  }
  return undefined;
}

/** Finds a source file beside an executable, such as "echo.c" beside "echo". */
function findLoneSource(path: string): Build | undefined {
  const { dir, name } = parse(path);
  const source = pathsIn(dir).find((file) =>
    FOREIGN_SOURCE.test(file) && parse(file).name === name
  );
  if (source === undefined) return undefined;
  return { sources: [source], command: compilerCommand(source), root: dir };
}

/** Returns the source files of a project that are newer than an executable. */
function editedSince(
  executable: string,
  { root, sources }: BuildTool,
): string[] {
  const sinceMs = builtMs(executable);
  // A build generates source in its output folders. Only bin/ may also hold the
  // user's own source.
  const isGenerated = (file: string) => {
    const isInOutputFolder = withoutOutput(root, file) !== file;
    return isInOutputFolder && basename(dirname(file)) !== "bin";
  };
  return ownFiles(root).filter((file) =>
    sources.test(file) && changedMs(file) > sinceMs && !isGenerated(file)
  );
}

/**
 * Keeps the edited files that may affect an executable: its own source, and
 * shared files that are newer than all executables. If another executable is
 * newer than a shared file, a build has run since the edit, and has found this
 * executable unaffected.
 */
function keepAffecting(
  executable: string,
  edited: readonly string[],
  root: string,
): string[] {
  const built = executablesIn(root).map(({ path }) => path);
  const isShared = (file: string) =>
    !built.some((program) => isSourceOf(file, program));
  const lastBuildMs = Math.max(...built.map(builtMs));
  return edited.filter((file) =>
    isSourceOf(file, executable) ||
    (changedMs(file) > lastBuildMs && isShared(file))
  );
}

/** Returns the source files that a compiler has listed in a binary, or beside it. */
function listedSources(path: string): string[] {
  try {
    const file = openProgram(path);
    const isBinary = file.has("\0");
    if (!isBinary) return [];
    return runtimeOf(file)?.sourcesOf?.(path, file) ?? [];
  } catch {
    return []; // it is a folder, or can't be read
  }
}
