/** The devices that a native program would find in `/dev`. */
import type { Random } from "../../../util/random.ts";
import { Directory, type Fd, File, wasi } from "./shim.ts";
import { Stream } from "./streams.ts";

/**
 * Returns the directory `/dev`.
 *
 * @param fds The program's descriptors, which start with its standard streams.
 */
export function createDevices(fds: readonly Fd[], random: Random): Directory {
  const [stdin, stdout, stderr] = fds;
  if (!stdin || !stdout || !stderr) {
    throw new Error("The program lacks a standard stream");
  }
  const urandom = new Device((length) =>
    Uint8Array.from({ length }, () => random.int(256))
  );
  const empty = new Device(() => new Uint8Array());
  const all = { stdin, stdout, stderr, urandom, random: urandom, null: empty };
  return new Directory(
    Object.entries(all).map(([name, fd]) => [name, new DeviceFile(fd)]),
  );
}

/** An entry of `/dev`. Opening it returns its device, instead of a file. */
class DeviceFile extends File {
  readonly #device: Fd;

  constructor(device: Fd) {
    super([]);
    this.#device = device;
  }

  override path_open(): ReturnType<File["path_open"]> {
    // The shim accepts any descriptor, although its type promises an open file.
    const opened = { ret: wasi.ERRNO_SUCCESS, fd_obj: this.#device };
    return opened as ReturnType<File["path_open"]>;
  }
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
