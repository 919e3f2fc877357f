/** Finds the programs in a repository. It needs no compiler, so it also finds those that don't build. */
import { readFileSync, statSync } from "node:fs";
import { basename, dirname, join, parse, relative, sep } from "node:path";
import process from "node:process";
import { groupBy } from "../../util/group_by.ts";
import { hasGyreManifest } from "./shared/own_files.ts";
import { FOREIGN, hasMain, toolsFor } from "./build_tools.ts";
import { executablesIn } from "./executables.ts";
import { OTHER_SCRIPT } from "./other_interpreter.ts";
import type { Projects } from "./runtime.ts";
import { all } from "./runtimes.ts";
import { filesIn, isInside } from "./shared/folders.ts";

/** Folders with other people's code, or with output. `demo` has Maelstrom's own nodes. */
const SKIPPED =
  /^(\..*|node_modules|vendor|venv|site-packages|target|dist|store|demo|CMakeFiles|_deps|_build|dist-newstyle)$/;
const MAX_DEPTH = 6;
const MAX_BYTES = 1_000_000;
/** The first line of a script that is not for a shell. Those usually start tests. */
const INTERPRETED = /^#!(?!.*[ /]((ba|z|da|fi)?sh|nix-shell)\b)/;
const AT_TOP = /^(src[/\\]main\.\w+|[^/\\]+)$/;
/** A statement that imports modules, in a script. */
const IMPORT =
  /^\s*(?:import|from|require\w*|Code\.require_file)[ (].*|\b(?:require\(|from )["'].*/gm;

/** The ways in which a script reads stdin, and the names of libraries that do so for it. */
const INPUT = /stdin|\binput\(|fileinput|\b(open|read\w*)\(0\b| of console\)/i;
const NODE_LIBRARY = /^node$|maelstrom|gyre/i;

/** A file or package that could be a node. */
export interface Found {
  /** The path with which `--bin` names it. */
  path: string;
  /**
   * - "program": it has a function `main`, starts a node, or is an executable script.
   * - "script": Gyre can start it, but its text doesn't show that it starts a node.
   * - "module": a "script" that another one imports.
   * - "foreign": source that the user must build.
   * - "other": a binary, a shell script, or Go or Rust without `main`.
   */
  kind: "program" | "script" | "module" | "foreign" | "other";
  /** Set for a program that the user builds: its path without the output folders. */
  alias?: string;
  /** Whether it is compiled source at the top of the folder, so that the folder may be its package. */
  isAtTop?: boolean;
  /** Whether the manifest of a project names it as a program. */
  isDeclared?: boolean;
  /** Whether it is Python or JavaScript that doesn't seem to read stdin, not even through its imports. */
  ignoresInput?: boolean;
}

/** A file, and the words of its imports. */
interface SourceFile extends Found {
  imports: Set<string>;
}

/** Returns the possible nodes below a folder, sorted by their paths. */
export function programsIn(folder: string): Found[] {
  const paths = filesIn(
    folder,
    MAX_DEPTH,
    (path) => SKIPPED.test(basename(path)) || isCopyOfGyre(path),
  );
  const projects = projectsAmong(paths);
  const declared = new Set(
    projects.flatMap((one) => one.programsOf(one.folder)),
  );
  const isPart = (path: string) =>
    projects.some(({ folder, parts }) =>
      isInside(folder, path) && parts?.test(relative(folder, path))
    );
  const files = paths.flatMap((path) => !isPart(path) && read(path) || []);
  const mains = files.filter(({ kind }) => kind === "program");
  const shortened = (file: string) => {
    const parent = file.replace(/([/\\]src)?[/\\]main\.\w+$/, "");
    const below = mains.filter(({ path }) => path.startsWith(parent + sep));
    return isCompiled(file) && below.length === 1 && parent !== "src"
      ? parent
      : file;
  };
  // A test may import the script that it tests.
  const importers = files.filter(({ path, imports }) =>
    imports.size > 0 && !/test|spec/.test(relative(folder, path))
  );
  const isImported = (path: string) =>
    importers.some((other) =>
      other.path !== path && other.imports.has(parse(path).name)
    );
  const readers = readersAmong(files);
  const found = files.map(({ path, kind, ignoresInput }): Found => {
    // A manifest may also name a library, or a tool.
    const isDeclared = declared.has(path) && readers.has(path);
    const isModule = kind === "script" && isImported(path);
    const starts = !isModule &&
      (isDeclared || readers.has(path) && isEntry(path));
    return {
      path: kind === "program" ? shortened(path) : path,
      kind: starts ? "program" : isModule ? "module" : kind,
      ignoresInput: Boolean(ignoresInput) && !readers.has(path),
      isAtTop: isCompiled(path) && AT_TOP.test(relative(folder, path)),
      isDeclared,
    };
  });
  const built = [...declared].filter((path) => !isScript(path))
    .map((path): Found => ({ path, kind: "program", isDeclared: true }));
  return withExecutables([...found, ...built], folder)
    .sort((a, b) => a.path < b.path ? -1 : 1);
}

/** Replaces source that Gyre can't build with the executables that the user has built from it. */
function withExecutables(found: Found[], folder: string): Found[] {
  const foreign = found.filter(({ kind }) => kind === "foreign");
  if (foreign.length === 0) return found;
  // The folder is a program in Go or Rust, which an old executable must not replace.
  if (found.some(({ kind, isAtTop }) => kind === "program" && isAtTop)) {
    return found.map((one) =>
      foreign.includes(one) ? { ...one, kind: "other" } : one
    );
  }
  const built = executablesIn(folder);
  const replaced = new Set(built.map(({ path }) => path));
  const isDeclared = !found.some(({ kind, path, ignoresInput }) =>
    kind === "program" && !ignoresInput && !replaced.has(path)
  );
  const projects = groupBy(
    foreign.map(({ path }) => path),
    (path) =>
      toolsFor(dirname(path)).find(({ sources }) => sources.test(path))?.root,
  );
  for (const [root, sources] of projects) {
    const path = join(folder, relative(folder, root ?? folder));
    const { length } = built.filter((one) => isInside(path, one.path));
    if (length === 0) {
      if (root && isDeclared && projects.size === 1 && isInside(folder, path)) {
        // The whole project needs its build, whatever its files are called.
        return [...found.filter((one) => !foreign.includes(one)), {
          path,
          alias: path,
          kind: "program",
          isDeclared,
        }];
      }
      continue;
    }
    // If only some programs are built, the others still need a row.
    const mains = sources.filter((one) =>
      hasMain(one) && !/test|spec/i.test(relative(folder, one))
    );
    for (const source of sources) {
      if (mains.length <= length || !mains.includes(source)) {
        replaced.add(source);
      }
    }
  }
  return [
    ...found.filter(({ path }) => !replaced.has(path)),
    ...built.map((one): Found => ({
      ...one,
      kind: "program",
      isDeclared,
    })),
  ];
}

function projectsAmong(
  paths: readonly string[],
): (Projects & { folder: string })[] {
  return all("projects").flatMap((kind) =>
    paths.filter((path) => kind.manifests.includes(basename(path)))
      .map((path) => ({ ...kind, folder: dirname(path) }))
  );
}

function isEntry(path: string): boolean {
  return all("scripts").some(({ files, entry }) =>
    files.test(path) && entry?.test(basename(path))
  );
}

/** Returns the paths of the scripts that read stdin, or import one that does. */
function readersAmong(files: readonly SourceFile[]): Set<string> {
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
      if (names.some((one) => imports.has(one))) readers.add(path);
    }
  }
  return readers;
}

function isScript(path: string): boolean {
  return all("scripts").some(({ files, main }) => main && files.test(path));
}

function isCompiled(path: string): boolean {
  return all("compiler").some(({ files }) => files.test(path));
}

/** `gyre new` copies the package into a project, with its templates. */
function isCopyOfGyre(folder: string): boolean {
  return basename(folder) === "gyre" && hasGyreManifest(folder);
}

function read(path: string): SourceFile | undefined {
  const language = [...all("compiler"), ...all("scripts")]
    .find(({ files }) => files.test(path));
  let text = "";
  let isExecutable: boolean;
  try {
    const stats = statSync(path);
    // Windows has no such mode, and there Gyre reads the line with #! itself.
    isExecutable = (stats.mode & 0o111) !== 0 || process.platform === "win32";
    if (!stats.isFile()) return undefined;
    if (stats.size <= MAX_BYTES && (language?.main || isExecutable)) {
      text = new TextDecoder().decode(readFileSync(path)); // without a byte order mark
    }
  } catch {
    return undefined; // it is a broken link, or can't be read
  }
  const statements = isScript(path) && text.match(IMPORT) || [];
  const imports = new Set(
    statements.flatMap((line) => line.split(/node:|[^\w-]+/)),
  );
  const ignoresInput = isScript(path) && !OTHER_SCRIPT.test(path) &&
    !INPUT.test(text) &&
    ![...imports].some((word) => NODE_LIBRARY.test(word));
  const found = (kind: Found["kind"]) => ({
    path,
    kind,
    imports,
    ignoresInput,
  });
  if (language?.main?.test(text) || isExecutable && INTERPRETED.test(text)) {
    return found("program");
  }
  if (isScript(path)) return found("script");
  if (FOREIGN.test(path)) return found("foreign");
  // Some file systems make every file executable.
  const isBinary = isExecutable && parse(path).ext === "";
  return language || isBinary || /\.(sh|exe|cmd|bat|wasm)$/.test(path)
    ? found("other")
    : undefined;
}
