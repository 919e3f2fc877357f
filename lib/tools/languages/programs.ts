/** Finds the programs in a repository. It needs no compiler, so it also finds those that don't build. */
import { basename, dirname, join, parse, relative, sep } from "node:path";
import { groupBy } from "../../util/group_by.ts";
import { hasMain, toolsFor } from "./build_tools.ts";
import { executablesIn } from "./executables.ts";
import type { Projects } from "./runtime.ts";
import { all } from "./runtimes.ts";
import { filesIn, isInside } from "./shared/folders.ts";
import { hasGyreManifest } from "./shared/own_files.ts";
import {
  isCompiled,
  isScript,
  readSourceFile,
  type SourceFile,
} from "./source_file.ts";

/**
 * Matches the names of folders with other people's code, or with build output.
 * `demo` has Maelstrom's own nodes.
 */
const SKIPPED =
  /^(\..*|node_modules|vendor|venv|site-packages|target|dist|store|demo|CMakeFiles|_deps|_build|dist-newstyle)$/;
/** The search descends this many levels of folders. */
const MAX_DEPTH = 6;
/** The relative path of a file at the top of a package, such as "main.go" or "src/main.rs". */
const AT_TOP = /^(src[/\\]main\.\w+|[^/\\]+)$/;
/** The end of the path of a package's main file. */
const MAIN_FILE = /([/\\]src)?[/\\]main\.\w+$/;

/** A file or package that could be a node. */
export interface Found {
  /** The path to pass to `--bin`. */
  path: string;
  /**
   * The kind of the file, or "module" for a script that another script imports.
   * A script that reads stdin is a "program" if a manifest or its name marks it
   * as an entry point.
   */
  kind: SourceFile["kind"] | "module";
  /** Set for a program that the user builds: its path without the output folders. */
  alias?: string;
  /**
   * Whether the file is Go or Rust at the top of the searched folder, so that
   * the folder may be its package.
   */
  isAtTop?: boolean;
  /**
   * Whether a project's manifest names the file as a program. A project that
   * the user builds, or its executable, also counts if the folder has no other
   * program that reads stdin.
   */
  isDeclared?: boolean;
  /**
   * Whether the file is Python or JavaScript that doesn't seem to read stdin,
   * not even through its imports.
   */
  ignoresInput?: boolean;
}

/** Returns the possible nodes below a folder, sorted by their paths. */
export function programsIn(folder: string): Found[] {
  const paths = filesIn(
    folder,
    MAX_DEPTH,
    (path) => SKIPPED.test(basename(path)) || isCopyOfGyre(path),
  );
  const projects = findProjects(paths);
  const declared = new Set(
    projects.flatMap((project) => project.programsOf(project.folder)),
  );
  const isPartOfProject = (path: string) =>
    projects.some(({ folder: root, parts }) =>
      isInside(root, path) && parts?.test(relative(root, path))
    );
  const files = paths.filter((path) => !isPartOfProject(path)).flatMap((path) =>
    readSourceFile(path) ?? []
  );
  // `classify` judges the declared scripts, along with all other scripts.
  const declaredBuilds = [...declared].filter((path) => !isScript(path))
    .map((path): Found => ({ path, kind: "program", isDeclared: true }));
  const candidates = [...classify(files, declared, folder), ...declaredBuilds];
  return withExecutables(candidates, folder)
    .sort((a, b) => a.path < b.path ? -1 : 1);
}

/** Judges each file by its imports and by the paths that manifests have `declared`. */
function classify(
  files: readonly SourceFile[],
  declared: ReadonlySet<string>,
  folder: string,
): Found[] {
  const mains = files.filter(({ kind }) => kind === "program");
  const readers = findStdinReaders(files);
  // A test may import the script that it tests.
  const importers = files.filter(({ path, imports }) =>
    imports.size > 0 && !/test|spec/.test(relative(folder, path))
  );
  const isImported = (path: string) =>
    importers.some((other) =>
      other.path !== path && other.imports.has(parse(path).name)
    );
  const kindOf = ({ path, kind }: SourceFile): Found["kind"] => {
    if (kind === "script" && isImported(path)) return "module";
    const isEntryPoint = declared.has(path) || hasEntryName(path);
    return isEntryPoint && readers.has(path) ? "program" : kind;
  };
  return files.map((file) => {
    const { path, kind, ignoresInput } = file;
    return {
      path: kind === "program" ? shortestPath(path, mains) : path,
      kind: kindOf(file),
      ignoresInput: ignoresInput && !readers.has(path),
      isAtTop: isCompiled(path) && AT_TOP.test(relative(folder, path)),
      // A manifest may also name a library, or a tool.
      isDeclared: declared.has(path) && readers.has(path),
    };
  });
}

/** Names a compiled program by the folder of its package, if that has no other program. */
function shortestPath(file: string, mains: readonly SourceFile[]): string {
  const parent = file.replace(MAIN_FILE, "");
  const below = mains.filter(({ path }) => path.startsWith(parent + sep));
  const isOnlyProgram = isCompiled(file) && below.length === 1;
  // For the relative path "src/main.rs", `parent` is not the package's folder.
  return isOnlyProgram && parent !== "src" ? parent : file;
}

/** Replaces source that Gyre can't build with the executables that the user has built from it. */
function withExecutables(candidates: Found[], folder: string): Found[] {
  if (!candidates.some(isForeign)) return candidates;
  // The folder is a program in Go or Rust, which an old executable must not replace.
  if (candidates.some(({ kind, isAtTop }) => kind === "program" && isAtTop)) {
    return candidates.map((file) =>
      isForeign(file) ? { ...file, kind: "other" } : file
    );
  }
  const executables = executablesIn(folder);
  const executablePaths = executables.map(({ path }) => path);
  // The executables are the folder's nodes, unless it has other programs that read stdin.
  const isDeclared = !candidates.some(({ kind, path, ignoresInput }) =>
    kind === "program" && !ignoresInput && !executablePaths.includes(path)
  );
  const projects = groupForeignSources(candidates, executablePaths, folder);
  const path = findUnbuiltRoot(projects, folder);
  if (path !== undefined && isDeclared) {
    // The whole project needs its build, whatever its files are called.
    const project: Found = { path, alias: path, kind: "program", isDeclared };
    return [...candidates.filter((file) => !isForeign(file)), project];
  }
  const replaced = new Set([
    ...executablePaths,
    ...projects.flatMap((project) => builtSources(project, folder)),
  ]);
  return [
    ...candidates.filter(({ path }) => !replaced.has(path)),
    ...executables.map((executable): Found => ({
      ...executable,
      kind: "program",
      isDeclared,
    })),
  ];
}

function isForeign({ kind }: Found): boolean {
  return kind === "foreign";
}

/** Source files that Gyre can't build, and that belong to one build. */
interface ForeignProject {
  /** The project's root, or else the searched folder. */
  path: string;
  /** Whether a build tool claims the sources, so that `path` is their root. */
  hasRoot: boolean;
  sources: readonly string[];
  /** The number of executables below `path`. */
  executableCount: number;
}

function groupForeignSources(
  candidates: readonly Found[],
  executables: readonly string[],
  folder: string,
): ForeignProject[] {
  const foreign = candidates.filter(isForeign).map(({ path }) => path);
  return [...groupBy(foreign, projectRootOf)].map(([root, sources]) => {
    // This spells the absolute root in the same way as `folder`.
    const path = join(folder, relative(folder, root ?? folder));
    const built = executables.filter((file) => isInside(path, file));
    const hasRoot = root !== undefined;
    return { path, hasRoot, sources, executableCount: built.length };
  });
}

/** Returns the root of the only project, if it lies in `folder` and has no executable yet. */
function findUnbuiltRoot(
  [project, ...others]: readonly ForeignProject[],
  folder: string,
): string | undefined {
  if (project === undefined || others.length > 0) return undefined;
  const { path, hasRoot, executableCount } = project;
  return hasRoot && isInside(folder, path) && executableCount === 0
    ? path
    : undefined;
}

function projectRootOf(source: string): string | undefined {
  return toolsFor(dirname(source)).find(({ sources }) => sources.test(source))
    ?.root;
}

/**
 * Returns the sources that a project's executables replace in the list. If the
 * project has more main files than executables, the main files stay in the
 * list, because some are not built yet.
 */
function builtSources(
  { sources, executableCount }: ForeignProject,
  folder: string,
): readonly string[] {
  if (executableCount === 0) return [];
  const mains = sources.filter((source) =>
    hasMain(source) && !/test|spec/i.test(relative(folder, source))
  );
  if (mains.length <= executableCount) return sources;
  return sources.filter((source) => !mains.includes(source));
}

function findProjects(
  paths: readonly string[],
): (Projects & { folder: string })[] {
  return all("projects").flatMap((kind) =>
    paths.filter((path) => kind.manifests.includes(basename(path)))
      .map((path) => ({ ...kind, folder: dirname(path) }))
  );
}

function hasEntryName(path: string): boolean {
  return all("scripts").some(({ files, entry }) =>
    files.test(path) && entry?.test(basename(path))
  );
}

/**
 * Returns the paths of the scripts that read stdin, and of the files that
 * import such a script, directly or not.
 */
function findStdinReaders(files: readonly SourceFile[]): Set<string> {
  const readers = new Set(
    files.filter(({ path, ignoresInput }) => isScript(path) && !ignoresInput)
      .map(({ path }) => path),
  );
  // The loop also visits the paths that it adds.
  for (const reader of readers) {
    const { name, dir } = parse(reader);
    // A folder's index is imported by the folder's name.
    const names = name === "index" ? [name, basename(dir)] : [name];
    for (const { path, imports } of files) {
      if (names.some((word) => imports.has(word))) readers.add(path);
    }
  }
  return readers;
}

/**
 * Whether a folder is the copy of Gyre that `gyre new` puts into a project. Its
 * templates would look like nodes.
 */
function isCopyOfGyre(folder: string): boolean {
  return basename(folder) === "gyre" && hasGyreManifest(folder);
}
