/** The descriptors of a WebAssembly program's stdin, stdout and stderr. */
import { Unsupported } from "../guest.ts";
import { Value } from "./channel.ts";
import type { Pipe } from "./pipe.ts";
import type { Scheduler } from "./scheduler.ts";
import { Fd, wasi } from "./shim.ts";

/** A program may yield this often while it ignores its input. */
const MAX_YIELDS = 1000;

/** A program keeps yielding, and never polls for its input. */
export class EndlessYield extends Unsupported {}

/** One end of a pipe. WASI has no file type for pipes. */
export abstract class Stream extends Fd {
  protected flags = 0;

  override fd_fdstat_get(): ReturnType<Fd["fd_fdstat_get"]> {
    const fdstat = new wasi.Fdstat(wasi.FILETYPE_UNKNOWN, this.flags);
    return { ret: wasi.ERRNO_SUCCESS, fdstat };
  }

  override fd_fdstat_set_flags(flags: number): number {
    this.flags = flags;
    return wasi.ERRNO_SUCCESS;
  }

  override fd_filestat_get(): ReturnType<Fd["fd_filestat_get"]> {
    const filestat = new wasi.Filestat(0n, wasi.FILETYPE_UNKNOWN, this.size());
    return { ret: wasi.ERRNO_SUCCESS, filestat };
  }

  protected size(): bigint {
    return 0n;
  }
}

/** Stdin. */
export class Input extends Stream {
  readonly #scheduler: Scheduler;
  #yields = 0;

  constructor(scheduler: Scheduler) {
    super();
    this.#scheduler = scheduler;
  }

  /**
   * Returns the number of memory reports that were asked for. The probe inside
   * the program learns that number by polling the size of stdin.
   */
  protected override size(): bigint {
    return BigInt(this.#scheduler.channel.get(Value.reports));
  }

  /**
   * Blocks until a read is possible. Returns `false` instead if the program has
   * set `NONBLOCK`, as Go does.
   */
  awaitInput(): boolean {
    while (!this.#scheduler.hasInput) {
      if (this.flags & wasi.FDFLAGS_NONBLOCK) return false;
      this.#scheduler.wait(Infinity);
    }
    return true;
  }

  /**
   * Counts a `sched_yield`. After `signal.Notify`, Go yields forever and never
   * polls, although the same program is correct as a native one.
   *
   * @throws {EndlessYield} The program is in that state.
   */
  countYield(): void {
    const mustPoll = this.flags & wasi.FDFLAGS_NONBLOCK;
    if (!mustPoll || !this.#scheduler.hasInput) return;
    this.#yields++;
    if (this.#yields > MAX_YIELDS) {
      throw new EndlessYield("yields forever instead of reading its input");
    }
  }

  /**
   * Fills one of the buffers of a read. It never blocks, as an earlier buffer
   * may hold input already.
   */
  override fd_read(size: number): ReturnType<Fd["fd_read"]> {
    this.#yields = 0;
    const data = this.#scheduler.channel.stdin.read(size);
    return { ret: wasi.ERRNO_SUCCESS, data };
  }
}

/** Stdout or stderr. */
export class Output extends Stream {
  readonly #scheduler: Scheduler;
  readonly #pipe: Pipe;

  constructor(scheduler: Scheduler, pipe: Pipe) {
    super();
    this.#scheduler = scheduler;
    this.#pipe = pipe;
  }

  override fd_write(data: Uint8Array): ReturnType<Fd["fd_write"]> {
    this.#scheduler.write(this.#pipe, data);
    return { ret: wasi.ERRNO_SUCCESS, nwritten: data.length };
  }
}
