/**
 * The files that a native program would find, as copies of the machine's. A
 * folder's listing has only the files that the program has named so far. Paths
 * with a drive letter don't work.
 */
import { readFileSync, statSync } from "node:fs";
import { Directory, File, type Inode } from "./shim.ts";

/**
 * Larger files are hidden from the program. Such a file is probably an old log,
 * which each node would copy.
 */
const MAX_COPY_BYTES = 16 * 2 ** 20;

/**
 * The entries of a directory. Each is copied from the machine when a program
 * first names it.
 */
export class HostEntries extends Map<string, Inode> {
  readonly #path: string;
  /**
   * The names that the program has looked up. Each is copied only once, so that
   * a file that the program has removed doesn't come back.
   */
  readonly #named = new Set<string>();

  constructor(path: string, own: [string, Inode][] = []) {
    super(own);
    this.#path = path;
  }

  override get(name: string): Inode | undefined {
    if (!this.#named.has(name) && !this.has(name)) {
      const copy = copyFromHost(`${this.#path}/${name}`);
      if (copy) this.set(name, copy);
    }
    this.#named.add(name);
    return super.get(name);
  }
}

function copyFromHost(path: string): Inode | undefined {
  try {
    const stats = statSync(path);
    if (stats.isDirectory()) return new Directory(new HostEntries(path));
    const fits = stats.isFile() && stats.size <= MAX_COPY_BYTES;
    return fits ? new File(readFileSync(path)) : undefined;
  } catch {
    // For the guest, a file that can't be read for any reason does not exist.
    return undefined;
  }
}
