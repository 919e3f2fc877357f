/**
 * A checkpoint is a stopped copy of a process that has not finished its start. Later
 * runs fork their node from it, instead of repeating that part of the start.
 */
import process from "node:process";
import { mapVdso } from "./exec.ts";
import { withInjectedCalls } from "./inject.ts";
import { cString, libc } from "./libc.ts";
import {
  AT_FDCWD,
  FCNTL,
  OPEN,
  SIGNAL,
  STDERR,
  STDIN,
  STDOUT,
} from "./linux.ts";
import type { Command } from "./spawn.ts";
import type { Process, Thread } from "./tasks.ts";
import { hasEnded, Tracee } from "./tracee.ts";
import { measureMemory } from "./usage.ts";
import { CALL_AND_TRAP, REGISTERS } from "./x86_64.ts";

/** Makes the new process a child of Gyre, which can then collect it. */
const CLONE_PARENT = 0x8000;

/** The progress of a prelude. A checkpoint keeps a copy. */
export interface PreludeState
  extends Pick<Process, "layout" | "pollsInput" | "execCount"> {
  /** The node's clock, in ns. */
  ns: number;
  /** The number of system calls at which the process has stopped. */
  calls: number;
  /**
   * Whether the process has looked at its stdin. Before that, only its runtime asks for
   * random bytes, as Python does for the hashes of strings.
   */
  hasSeenInput: boolean;
}

/** The things outside a process that belong to one run. */
export interface Surroundings extends Pick<Command, "cwd" | "fds"> {
  vdsoPath: string;
}

/** A process that never runs again, with the facts that Gyre had about it. */
export class Checkpoint {
  readonly state: PreludeState;
  /** The files that the process has looked at. */
  readonly paths: ReadonlySet<string>;
  /** The memory that the process keeps. */
  readonly bytes: number;
  readonly #tracee: Tracee;
  /** The flags with which a copy opens its stdin, stdout and stderr. */
  readonly #streamModes: readonly number[];

  /**
   * Copies the process of a thread. It must have no other thread, and must have opened no
   * descriptor. The thread's registers must be loaded, and it must be in no system call.
   */
  constructor(thread: Thread, state: PreludeState, paths: ReadonlySet<string>) {
    this.state = state;
    this.paths = paths;
    this.#tracee = fork(thread);
    this.bytes = measureMemory(this.#tracee.tid);
    this.#streamModes = withInjectedCalls(
      this.#tracee,
      (inject) =>
        [STDIN, STDOUT, STDERR].map((fd) => {
          const closesAtExec = inject("fcntl", fd, FCNTL.GETFD) !== 0;
          inject("close", fd); // a checkpoint must not keep a pipe open
          const access = fd === STDIN ? OPEN.RDONLY : OPEN.WRONLY;
          return closesAtExec ? access | OPEN.CLOEXEC : access;
        }),
    );
  }

  /** Returns the id of a new copy of the process, which is traced and stopped. */
  restore({ cwd, fds, vdsoPath }: Surroundings): number {
    const copy = fork(this.#tracee);
    withInjectedCalls(copy, (inject) => {
      // Each call returns the lowest free descriptor, so these become 0, 1 and 2.
      for (const [position, mode] of this.#streamModes.entries()) {
        const path = cString(`/proc/${process.pid}/fd/${fds[position]}`);
        inject("openat", AT_FDCWD, path, mode);
      }
      inject("chdir", cString(cwd));
      mapVdso(inject, vdsoPath, this.state.layout.vdso);
    });
    return copy.tid;
  }

  /** Ends the process. */
  discard(): void {
    libc.kill(this.#tracee.tid, SIGNAL.SIGKILL);
    while (!hasEnded(this.#tracee.waitFully()));
  }
}

/** Returns a copy of a stopped process, with the same code and registers. */
function fork(original: Tracee): Tracee {
  const start = original.get(REGISTERS.instruction);
  const code = original.read(start, CALL_AND_TRAP.length);
  const flags = CLONE_PARENT | SIGNAL.SIGCHLD;
  const pid = withInjectedCalls(original, (inject) => inject("clone", flags));
  const copy = new Tracee(pid);
  copy.waitFully();
  copy.patch(start, code);
  copy.restoreRegisters(original.copyRegisters());
  return copy;
}
