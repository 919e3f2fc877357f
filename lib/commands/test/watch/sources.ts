/**
 * Notices changes of source files. It compares listings, because notifications
 * miss files that an editor replaces, and don't cross into containers.
 */
import { readdirSync, realpathSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { FOREIGN } from "../../../tools/languages/build_tools.ts";
import { all } from "../../../tools/languages/runtimes.ts";
import {
  ancestorsOf,
  hasAny,
  isFile,
  isInside,
} from "../../../tools/languages/shared/folders.ts";
import { orElse } from "../../../util/or_else.ts";
import { pairedFiles } from "../samples/files.ts";
import { FILE_NAME } from "../../shared/saved/location.ts";

/** The shortest time between two listings, in ms. */
const INTERVAL_MS = 100;
/** In a large project, the time between two listings is this many times that of one. */
const REST = 10;
const MAX_DEPTH = 10;

/** Folders with output or other people's code, and those of Gyre's runs. */
const SKIPPED =
  /^(\..*|node_modules|vendor|site-packages|target|dist|dist-newstyle|_?build|out|obj|CMakeFiles|gyre-run-.*|\d{8}T[\d.]+Z)$/;
/** Unlike most lock files, `go.sum` is not written by a build, and can mend one. */
const OTHER_SOURCE = /\.(h|hpp|sh)$|^go\.sum$/;
/** Gyre starts these like scripts, but they are the output of a build. */
const BUILT = /\.(jar|dll)$/;

const MANIFESTS = [...all("compiler"), ...all("projects")]
  .flatMap(({ manifests }) => manifests);
const LANGUAGES = [
  ...[...all("compiler"), ...all("scripts")].map(({ files }) => files),
  FOREIGN,
  OTHER_SOURCE,
];

/** By path: the time of a file's last change, in ms, and a text that differs after each change. */
type Listing = Map<string, { changedMs: number; stamp: string }>;

export class Sources {
  readonly #folders = new Set<string>();
  /** Those that are files count whatever their names are. */
  readonly #programs = new Set([resolve(FILE_NAME)]);
  readonly #samples: string | undefined;
  #known: Listing;

  /** @param samples The page or the folder of `--samples`. */
  constructor(samples?: string) {
    this.#samples = samples && resolve(samples);
    this.#known = this.#list();
  }

  get count(): number {
    return this.#known.size;
  }

  /**
   * Watches a program, and the source of its project.
   *
   * @param sinceMs If they were not watched yet, a change after this time still counts.
   */
  add(program: string, sinceMs: number): void {
    const path = resolve(program);
    if (this.#programs.has(path)) return;
    const before = this.#list();
    this.#programs.add(path);
    const project = projectOf(path);
    if (project !== undefined) this.#folders.add(project);
    for (const [file, state] of this.#list()) {
      if (!before.has(file) && state.changedMs <= sinceMs) {
        this.#known.set(file, state);
      }
    }
  }

  /** Waits until files have changed, and have stopped changing. Returns their paths, or none after the signal. */
  async changes(signal: AbortSignal): Promise<string[]> {
    let last = this.#known;
    while (!signal.aborted) {
      const start = performance.now();
      const listing = this.#list();
      const changed = differences(this.#known, listing);
      if (changed.length > 0 && differences(last, listing).length === 0) {
        this.#known = listing;
        return changed;
      }
      last = listing;
      const ms = Math.max(INTERVAL_MS, REST * (performance.now() - start));
      await sleep(ms, undefined, { signal }).catch(() => {});
    }
    return [];
  }

  #list(): Listing {
    const seen = new Set<string>();
    const sources = [...this.#folders].flatMap((folder) =>
      sourcesIn(folder, MAX_DEPTH, seen)
    );
    if (this.#samples) {
      sources.push(this.#samples, ...pairedFiles(this.#samples));
    }
    const listing: Listing = new Map();
    for (const path of [...this.#programs, ...sources]) {
      const stats = orElse(() => statSync(path), undefined);
      if (!stats?.isFile()) continue;
      const { mtimeMs: changedMs, size, ino, mode } = stats;
      listing.set(path, {
        changedMs,
        stamp: `${changedMs} ${size} ${ino} ${mode}`,
      });
    }
    return listing;
  }
}

/** Returns those of an interpreter's arguments that are programs. Another file may be one that the node writes. */
export function programsAmong(args: readonly string[]): string[] {
  return args.filter((arg) =>
    LANGUAGES.some((files) => files.test(arg)) && isFile(arg)
  );
}

/**
 * Lists the source files below a folder, and behind its links to other folders.
 *
 * @param seen The real paths of the linked folders so far. This adds to it.
 */
function sourcesIn(folder: string, depth: number, seen: Set<string>): string[] {
  const entries = orElse(
    () => readdirSync(folder, { withFileTypes: true }),
    [],
  );
  return entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    const isLink = entry.isSymbolicLink() && !isFile(path);
    if (!isLink && !entry.isDirectory()) return isSource(path) ? path : [];
    if (depth === 0 || SKIPPED.test(entry.name)) return [];
    if (!isLink) return sourcesIn(path, depth - 1, seen);
    const target = orElse(() => realpathSync(path), folder);
    const isKnown = seen.has(target) || isInside(target, folder);
    if (isKnown || SKIPPED.test(basename(target))) return [];
    seen.add(target);
    return sourcesIn(target, depth - 1, seen);
  });
}

function isSource(path: string): boolean {
  const name = basename(path);
  if (name.startsWith(".") || BUILT.test(name)) return false;
  return name === FILE_NAME || MANIFESTS.includes(name) ||
    LANGUAGES.some((files) => files.test(name));
}

/**
 * Returns the folder from which a program may import: its repository, its module
 * or workspace, or else the working directory. An installed program has none.
 */
function projectOf(program: string): string | undefined {
  const isOwn = isInside(".", program);
  if (!isOwn && isFile(program) && !isSource(program)) return undefined;
  const folders = ancestorsOf(isFile(program) ? dirname(program) : program);
  // Some people keep their whole home in Git.
  const below = folders.filter((one) => !isInside(one, homedir()));
  return below.find((one) => hasAny(one, [".git"])) ??
    below.findLast((one) => hasAny(one, MANIFESTS)) ??
    (isOwn ? resolve(".") : folders[0]);
}

function differences(before: Listing, after: Listing): string[] {
  return [...new Set([...after.keys(), ...before.keys()])].filter((path) =>
    before.get(path)?.stamp !== after.get(path)?.stamp
  );
}
