/** Finds the programs in a repository. It needs no compiler, so it also finds those that don't build. */
import { basename, dirname, parse, relative, sep } from "node:path";
import { withExecutables } from "./foreign_sources.ts";
import type { Found } from "./found.ts";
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

/**
 * Returns the possible nodes below a folder, sorted by their paths.
 *
 * @param maxFolders The search enters no further subfolders after this many.
 */
export function programsIn(folder: string, maxFolders = Infinity): Found[] {
  let folders = 0;
  const skips = (path: string) =>
    SKIPPED.test(basename(path)) || isCopyOfGyre(path) ||
    ++folders > maxFolders;
  const paths = filesIn(folder, MAX_DEPTH, skips);
  const projects = findProjects(paths);
  const declared = new Set(
    projects.flatMap((project) => project.programsOf(project.folder)),
  );
  const isPartOfProject = (path: string) =>
    projects.some(({ folder: root, parts }) =>
      isInside(root, path) && parts?.test(relative(root, path))
    );
  const files = paths
    .filter((path) => !isPartOfProject(path))
    .flatMap((path) => readSourceFile(path) ?? []);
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
  // A test may import the script that it tests, which doesn't make that a module.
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
  // `MAIN_FILE` needs a separator before "src". So of the relative path
  // "src/main.rs" it leaves "src", which is not the package's folder.
  return isOnlyProgram && parent !== "src" ? parent : file;
}

/** Returns a project for each manifest among `paths`. */
function findProjects(
  paths: readonly string[],
): (Projects & { folder: string })[] {
  return all("projects").flatMap((kind) =>
    paths.filter((path) => kind.manifests.includes(basename(path)))
      .map((path) => ({ ...kind, folder: dirname(path) }))
  );
}

/** Whether a script has a name that its language uses for entry points. */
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
 * modules would look like nodes.
 */
function isCopyOfGyre(folder: string): boolean {
  return basename(folder) === "gyre" && hasGyreManifest(folder);
}
