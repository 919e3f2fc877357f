/** Decides which files a watch counts as the source of a program. */
import { readdirSync, realpathSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { FOREIGN } from "../../../tools/languages/build_tools.ts";
import { all } from "../../../tools/languages/runtimes.ts";
import {
  ancestorsOf,
  hasAny,
  isFile,
  isInside,
} from "../../../tools/languages/shared/folders.ts";
import { orElse } from "../../../util/or_else.ts";
import { FILE_NAME } from "../../shared/saved/location.ts";

/** A watch looks this many levels below a project's folder. */
const MAX_DEPTH = 10;

/** Folders with output or other people's code, and those of Gyre's runs. */
const SKIPPED =
  /^(\..*|node_modules|vendor|site-packages|target|dist|dist-newstyle|_?build|out|obj|CMakeFiles|gyre-run-.*|\d{8}T[\d.]+Z)$/;
/** Headers, shell scripts and `go.sum`. A build doesn't write `go.sum`, unlike most lock files, and a change there can fix a build. */
const OTHER_SOURCE = /\.(h|hpp|sh)$|^go\.sum$/;
/** The output of a build, although Gyre starts such files like scripts. */
const BUILD_OUTPUT = /\.(jar|dll)$/;

const MANIFESTS = [...all("compiler"), ...all("projects")]
  .flatMap(({ manifests }) => manifests);
const SOURCE_PATTERNS = [
  ...[...all("compiler"), ...all("scripts")].map(({ files }) => files),
  FOREIGN,
  OTHER_SOURCE,
];

/** Returns the arguments that name source files. Other files are not watched, because the node may write to them. */
export function programsAmong(args: readonly string[]): string[] {
  return args.filter((arg) =>
    SOURCE_PATTERNS.some((files) => files.test(arg)) && isFile(arg)
  );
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
  const isKnown = seen.has(target) || isInside(target, folder);
  if (isKnown || SKIPPED.test(basename(target))) return undefined;
  seen.add(target);
  return target;
}

function isSource(path: string): boolean {
  const name = basename(path);
  if (name.startsWith(".") || BUILD_OUTPUT.test(name)) return false;
  return name === FILE_NAME || MANIFESTS.includes(name) ||
    SOURCE_PATTERNS.some((files) => files.test(name));
}

/**
 * Returns the folder from which a program may import: its repository, its module
 * or workspace, or else the working directory. Outside the working directory, the last
 * resort is the program's own folder. An installed program has none.
 */
export function projectOf(program: string): string | undefined {
  const isInCwd = isInside(".", program);
  const isInstalled = !isInCwd && isFile(program) && !isSource(program);
  if (isInstalled) return undefined;
  const folders = ancestorsOf(isFile(program) ? dirname(program) : program);
  // Some people keep their whole home in Git.
  const belowHome = folders.filter((folder) => !isInside(folder, homedir()));
  const repository = belowHome.find((folder) => hasAny(folder, [".git"]));
  const outermostModule = belowHome.findLast((folder) =>
    hasAny(folder, MANIFESTS)
  );
  const fallback = isInCwd ? resolve(".") : folders[0];
  return repository ?? outermostModule ?? fallback;
}
