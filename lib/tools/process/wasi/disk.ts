/**
 * The files of a WebAssembly node, in memory. They build on the classes of a
 * WASI library.
 */
import { Unsupported } from "../guest.ts";
import { HostEntries } from "./host_files.ts";
import {
  Directory,
  type Fd,
  File,
  Inode,
  OpenFile,
  PreopenDirectory,
  wasi,
} from "./shim.ts";

const MAX_DISK_MIB = 256;
const MAX_DISK_BYTES = MAX_DISK_MIB * 2 ** 20;

/** A file system with a size limit. */
export class Disk {
  readonly root: PreopenDirectory;
  /** The variables that name the empty working directory. */
  readonly env: Readonly<Record<string, string>>;
  /** An upper bound of the size of all files. */
  #bytes = 0;

  /**
   * @param options With `copiesHost`, the disk starts with the machine's files,
   * and not only with empty directories.
   */
  constructor({ copiesHost }: { copiesHost: boolean }) {
    // The library numbers files across disks, so a run would depend on earlier
    // ones.
    Object.assign(Inode, { next_ino: 1n });

    const entries = copiesHost
      ? new HostEntries("", ["gyre-run", "proc", "sys"].map(emptyFolder))
      : new Map([emptyFolder("tmp"), [
        "var",
        new Directory([emptyFolder("log")]),
      ]]);
    if (!entries.get("tmp")) entries.set(...emptyFolder("tmp")); // Windows has none
    this.root = new PreopenDirectory("/", entries);
    const folder = copiesHost ? "/gyre-run" : "/tmp";
    this.env = { PWD: folder, TMPDIR: folder };
  }

  /**
   * Returns the descriptor to use in place of one that the library has opened.
   */
  adopt(fd: Fd, flags: number): Fd {
    return fd instanceof OpenFile ? new DiskFile(this, fd.file, flags) : fd;
  }

  /**
   * Extends a file with zeros, in amortized constant time for each byte.
   *
   * @throws {Unsupported} The disk is full.
   */
  grow(file: File, size: number): void {
    const { data } = file;
    const added = size - data.length;
    if (added <= 0) return;
    if (this.#bytes + added > MAX_DISK_BYTES) {
      // The bound still counts removed files, so measure before giving up. This
      // file may be open although it has been removed.
      this.#bytes = Math.max(sizeOf(this.root.dir), data.length);
    }
    this.#bytes += added;
    if (this.#bytes > MAX_DISK_BYTES) {
      throw new Unsupported(`stores more than ${MAX_DISK_MIB} MiB in files`);
    }
    const fits = size <= data.buffer.byteLength;
    // At least double the capacity.
    const buffer = fits ? data.buffer : new ArrayBuffer(size + data.length);
    file.data = new Uint8Array(buffer, 0, size);
    if (!fits) file.data.set(data);
  }
}

/** Returns the entry of an empty directory. */
function emptyFolder(name: string): [string, Inode] {
  return [name, new Directory([])];
}

function sizeOf(inode: Inode): number {
  if (inode instanceof File) return inode.data.length;
  if (!(inode instanceof Directory)) return 0;
  return [...inode.contents.values()]
    .reduce((sum, entry) => sum + sizeOf(entry), 0);
}

/**
 * An open file that grows through its disk. The library would copy all of a log
 * file for each new line.
 */
class DiskFile extends OpenFile {
  readonly #disk: Disk;
  readonly #appends: boolean;

  constructor(disk: Disk, file: File, flags: number) {
    super(file);
    this.#disk = disk;
    this.#appends = (flags & wasi.FDFLAGS_APPEND) !== 0;
  }

  override fd_write(data: Uint8Array): ReturnType<Fd["fd_write"]> {
    if (this.#appends) this.file_pos = this.file.size;
    this.#disk.grow(this.file, Number(this.file_pos) + data.length);
    return super.fd_write(data);
  }

  override fd_pwrite(data: Uint8Array, at: bigint): ReturnType<Fd["fd_write"]> {
    this.#disk.grow(this.file, Number(at) + data.length);
    return super.fd_pwrite(data, at);
  }

  override fd_allocate(at: bigint, length: bigint): number {
    this.#disk.grow(this.file, Number(at + length));
    return wasi.ERRNO_SUCCESS;
  }

  override fd_filestat_set_size(size: bigint): number {
    this.#disk.grow(this.file, Number(size));
    return super.fd_filestat_set_size(size);
  }
}
