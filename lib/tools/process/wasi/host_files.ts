/**
 * The files that a native program would find: copies of the machine's, and
 * devices. A folder's listing has only the files that the program has named so
 * far. Paths with a drive letter don't work.
 */
import { readFileSync, statSync } from "node:fs";
import type { Random } from "../../../util/random.ts";
import { Directory, type Fd, File, type Inode, wasi } from "./shim.ts";
import { Stream } from "./streams.ts";

/**
 * A larger file seems to be missing. It is probably an old log, which each node
 * would copy.
 */
const MAX_COPY_BYTES = 16 * 2 ** 20;

/**
 * The entries of a directory. Each is copied from the machine when a program
 * first names it.
 */
export class HostEntries extends Map<string, Inode> {
  readonly #path: string;
  /** A file that the program has removed must not come back. */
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

/** Returns the directory `/dev`. */
export function devices(
  [stdin, stdout, stderr]: readonly Fd[],
  random: Random,
): Directory {
  const urandom = new Device((length) =>
    Uint8Array.from({ length }, () => random.int(256))
  );
  const empty = new Device(() => new Uint8Array());
  const all = { stdin, stdout, stderr, urandom, random: urandom, null: empty };
  // Opening such an entry returns its device, instead of a file.
  return new Directory(
    Object.entries(all).map(([name, fd]) => {
      const file = new File([]);
      const path_open = () => ({ ret: wasi.ERRNO_SUCCESS, fd_obj: fd });
      return [name, Object.assign(file, { path_open })];
    }),
  );
}

/** A device that reads from a function, and discards writes. */
class Device extends Stream {
  readonly #read: (size: number) => Uint8Array;

  constructor(read: (size: number) => Uint8Array) {
    super();
    this.#read = read;
  }

  override fd_read(size: number): ReturnType<Fd["fd_read"]> {
    return { ret: wasi.ERRNO_SUCCESS, data: this.#read(size) };
  }

  override fd_write(data: Uint8Array): ReturnType<Fd["fd_write"]> {
    return { ret: wasi.ERRNO_SUCCESS, nwritten: data.length };
  }
}
