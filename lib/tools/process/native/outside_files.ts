/**
 * Watches the files that a run's nodes open outside its folder. Such a file outlives the
 * run, and a seed repeats the process ids and random numbers in its name. So a correct
 * node can find an earlier run's data in a file that it takes to be new.
 */
import { statSync } from "node:fs";
import { basename, isAbsolute } from "node:path";
import { orElse } from "../../../util/or_else.ts";
import { OPEN } from "./linux.ts";

const ACCESS_MODE = 3;
/** Matches a random UUID, with or without its hyphens. */
const UUID =
  /[\da-f]{8}-?[\da-f]{4}-?4[\da-f]{3}-?[89ab][\da-f]{3}-?[\da-f]{12}/i;

/** A call of `open`. */
export interface Opening {
  path: string;
  flags: number;
  /** The id that the calling process sees as its own. */
  processId: number;
}

/** The outside files of one run. */
export class OutsideFiles {
  /** The files that a node has opened for writing. */
  readonly written: Set<string> = new Set();
  readonly #read = new Set<string>();
  /** The nodes' own files whose earlier contents they could see. */
  readonly #old = new Set<string>();
  readonly #folder: string;
  readonly #startMs: number;

  /** @param startMs The real time at which the run began, in ms since 1970. */
  constructor(folder: string, startMs: number) {
    this.#folder = folder;
    this.#startMs = startMs;
  }

  /** Notes a call that the kernel has yet to perform. */
  noteOpening(opening: Opening): void {
    const { path, flags } = opening;
    if (!isAbsolute(path) || path.startsWith(this.#folder)) return;
    const writes = (flags & ACCESS_MODE) !== OPEN.RDONLY;
    if (writes && !this.written.has(path)) {
      this.written.add(path);
      const erasesUnread = flags & OPEN.TRUNC && !this.#read.has(path);
      if (!erasesUnread && this.#isOld(opening)) this.#old.add(path);
    }
    // A node that finds all its data in the old file may never write to it.
    const readsOwnFile = !writes && hasFreshName(basename(path), opening);
    if (readsOwnFile && this.#isOld(opening)) this.#old.add(path);
    if (!writes || expectsNewFile(opening)) this.#read.add(path);
  }

  /** Returns a file of the nodes' own that they read, and that an earlier run has left. */
  findLeftover(): string | undefined {
    return [...this.#old].find((path) => this.#read.has(path));
  }

  #isOld({ path, flags }: Opening): boolean {
    const file = orElse(() => statSync(path), undefined);
    if (!file?.isFile() || file.mtimeMs > this.#startMs) return false;
    return file.size > 0 || (flags & OPEN.EXCL) !== 0;
  }
}

/**
 * Whether a call that writes also depends on the file's being new. The mode alone doesn't
 * show that, because many programs open a log for reading and writing.
 */
function expectsNewFile(opening: Opening): boolean {
  return hasFreshName(opening.path, opening) &&
    (opening.flags & (OPEN.RDWR | OPEN.EXCL)) !== 0;
}

/** Whether a name would differ in each real run. */
function hasFreshName(name: string, { processId }: Opening): boolean {
  return UUID.test(name) || name.includes(String(processId));
}
