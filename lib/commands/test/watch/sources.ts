/**
 * Notices changes of source files. It compares listings, because notifications
 * miss files that an editor replaces, and don't cross into containers.
 */
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { orElse } from "../../../util/or_else.ts";
import { FILE_NAME } from "../../saved/location.ts";
import { pairedFiles } from "../samples/files.ts";
import { findProjectFolder, listSources } from "./source_files.ts";

/** The shortest time between two listings, in ms. */
const INTERVAL_MS = 100;
/** In a large project, the pause after a listing is this many times as long as the listing took. */
const PAUSE_FACTOR = 10;

/** By path: the time of a file's last change, in ms, and a text that differs after each change. */
type Listing = Map<string, { changedMs: number; stamp: string }>;

/** The files that a watch looks at. */
export class Sources {
  readonly #folders = new Set<string>();
  /** The programs, and `gyre.json`. A program that is a file is watched even if its name doesn't look like source. */
  readonly #programs = new Set([resolve(FILE_NAME)]);
  readonly #samples: string | undefined;
  /** The state of the files at the last reported change. */
  #known: Listing;

  /**
   * Notes the current state of the files, so that only later changes count.
   *
   * @param samples The page or the folder of `--samples`.
   */
  constructor(samples?: string) {
    this.#samples = samples ? resolve(samples) : undefined;
    this.#known = this.#list();
  }

  /** The number of watched files. */
  get count(): number {
    return this.#known.size;
  }

  /**
   * Watches a program, and the source of its project.
   *
   * @param sinceMs A file that was not watched before counts as changed if it is newer than this time.
   */
  add(program: string, sinceMs: number): void {
    const path = resolve(program);
    if (this.#programs.has(path)) return;
    const before = this.#list();
    this.#programs.add(path);
    const project = findProjectFolder(path);
    if (project !== undefined) this.#folders.add(project);
    for (const [file, state] of this.#list()) {
      if (!before.has(file) && state.changedMs <= sinceMs) {
        this.#known.set(file, state);
      }
    }
  }

  /** Waits until files have changed, and have stopped changing. Returns their paths, or none if `signal` aborts. */
  async waitForChanges(signal: AbortSignal): Promise<string[]> {
    let previous = this.#known;
    while (!signal.aborted) {
      const startMs = performance.now();
      const listing = this.#list();
      const changed = changedPaths(this.#known, listing);
      if (changed.length > 0 && isSame(previous, listing)) {
        this.#known = listing;
        return changed;
      }
      previous = listing;
      const listingMs = performance.now() - startMs;
      const pauseMs = Math.max(INTERVAL_MS, PAUSE_FACTOR * listingMs);
      // This rejects only when the signal aborts, which ends the loop.
      await sleep(pauseMs, undefined, { signal }).catch(() => {});
    }
    return [];
  }

  #list(): Listing {
    const sources = listSources(this.#folders);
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

function isSame(before: Listing, after: Listing): boolean {
  return changedPaths(before, after).length === 0;
}

/** Returns the files that were added, changed or removed. */
function changedPaths(before: Listing, after: Listing): string[] {
  const paths = new Set([...after.keys(), ...before.keys()]);
  return [...paths].filter((path) =>
    before.get(path)?.stamp !== after.get(path)?.stamp
  );
}
