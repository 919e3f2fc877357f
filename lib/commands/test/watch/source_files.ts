/** Decides which files a watch counts as the source of a program. */
import { readdirSync, realpathSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { FOREIGN_SOURCE } from "../../../tools/languages/build_tools.ts";
import { all, runtimeOfSource } from "../../../tools/languages/runtimes.ts";
import {
  ancestorsOf,
  hasAny,
  isFile,
  isInside,
} from "../../../tools/languages/shared/folders.ts";
import { VERSION_FILES } from "../../../tools/process/shims/skip_shim.ts";
import { orElse } from "../../../util/or_else.ts";
import { FILE_NAME } from "../../saved/location.ts";

/** A watch looks this many levels below a project's folder. */
const MAX_DEPTH = 10;

/** Matches the name of a hidden folder. */
const HIDDEN = /\..*/;
/** Matches the folders with other people's code. */
const INSTALLED = /node_modules|vendor|site-packages/;
/** Matches the folders with the output of a build. */
const BUILD_FOLDER = /target|dist|dist-newstyle|_?build|out|obj|CMakeFiles/;
/** Matches the folders of Gyre's runs, such as "20250101T120000.000Z". */
const GYRE_RUN = /gyre-run-.*|\d{8}T[\d.]+Z/;
/** Matches the names of the folders that a watch skips. */
const SKIPPED = new RegExp(
  `^(${HIDDEN.source}|${INSTALLED.source}|${BUILD_FOLDER.source}|${GYRE_RUN.source})$`,
);
/**
 * Matches shell scripts and `go.sum`. A change in `go.sum` can fix a build.
 * Other lock files are not watched, because a build may write them.
 */
const OTHER_SOURCE = /\.sh$|^go\.sum$/;
/** The output of a build, although Gyre starts such files like scripts. */
const BUILD_OUTPUT = /\.(jar|dll)$/;

const MANIFESTS = [...all("compiler"), ...all("projects")]
  .flatMap(({ manifests }) => manifests);
const SOURCE_PATTERNS = [
  ...all("scripts").map(({ files }) => files),
  FOREIGN_SOURCE, // the languages that Gyre doesn't build
  OTHER_SOURCE,
];

/** Returns the arguments that name source files. Other files are not watched, because the node may write to them. */
export function programsAmong(args: readonly string[]): string[] {
  return args.filter((arg) => hasWatchedEnding(arg) && isFile(arg));
}

function hasWatchedEnding(path: string): boolean {
  return runtimeOfSource(path) !== undefined ||
    SOURCE_PATTERNS.some((files) => files.test(path));
}

/** Lists the source files below some folders, and behind their links to other folders. */
export function listSources(folders: Iterable<string>): string[] {
  const seen = new Set<string>();
  return [...folders].flatMap((folder) => sourcesIn(folder, MAX_DEPTH, seen));
}

/**
 * Lists the source files in a folder and in `depth` levels below it.
 *
 * @param seen The real paths of the linked folders so far. The function adds to this set.
 */
function sourcesIn(folder: string, depth: number, seen: Set<string>): string[] {
  const entries = orElse(
    () => readdirSync(folder, { withFileTypes: true }),
    [],
  );
  return entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    const isFolderLink = entry.isSymbolicLink() && !isFile(path);
    if (!isFolderLink && !entry.isDirectory()) {
      return isSource(path) ? path : [];
    }
    if (depth === 0 || SKIPPED.test(entry.name)) return [];
    const child = isFolderLink ? followLink(path, folder, seen) : path;
    return child === undefined ? [] : sourcesIn(child, depth - 1, seen);
  });
}

/**
 * Returns the target of a link in `folder`, and adds it to `seen`. Returns
 * `undefined` if the link is broken, or leads to a parent, a seen folder or a
 * skipped one.
 */
function followLink(
  link: string,
  folder: string,
  seen: Set<string>,
): string | undefined {
  const target = orElse(() => realpathSync(link), undefined);
  if (target === undefined) return undefined;
  const leadsToParent = isInside(target, folder);
  const isSkipped = SKIPPED.test(basename(target));
  if (leadsToParent || isSkipped || seen.has(target)) return undefined;
  seen.add(target);
  return target;
}

function isSource(path: string): boolean {
  const name = basename(path);
  if (VERSION_FILES.includes(name)) return true;
  if (name.startsWith(".") || BUILD_OUTPUT.test(name)) return false;
  return name === FILE_NAME || MANIFESTS.includes(name) ||
    hasWatchedEnding(name);
}

/**
 * Returns the folder from which a program may import. That is the first of:
 * 1. its repository;
 * 2. its outermost module or workspace;
 * 3. the working directory, if the program is inside it;
 * 4. the program's own folder.
 *
 * Returns `undefined` for an installed program, such as /usr/bin/python3.
 */
export function findProjectFolder(program: string): string | undefined {
  const isInCwd = isInside(".", program);
  const isInstalled = !isInCwd && isFile(program) && !isSource(program);
  if (isInstalled) return undefined;
  const folders = ancestorsOf(isFile(program) ? dirname(program) : program);
  // Some people keep their whole home in Git.
  const containsHome = (folder: string) => isInside(folder, homedir());
  const candidates = folders.filter((folder) => !containsHome(folder));
  const repository = candidates.find((folder) => hasAny(folder, [".git"]));
  const outermostModule = candidates.findLast((folder) =>
    hasAny(folder, MANIFESTS)
  );
  const fallback = isInCwd ? resolve(".") : folders[0];
  return repository ?? outermostModule ?? fallback;
}
