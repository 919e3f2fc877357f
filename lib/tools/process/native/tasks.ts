/**
 * The state of a traced node: its processes and threads. Programs see virtual
 * ids, which are the same in each run.
 */
import type { Random } from "../../../util/random.ts";
import type { GuestHost } from "../guest.ts";
import type { ProcessExit } from "../machine.ts";
import type { NodeClock } from "../node_clock.ts";
import type { StartVariant } from "../start_variants.ts";
import type { Breakpoints } from "./breakpoints.ts";
import type { Forks } from "./forks.ts";
import { libc, syscall } from "./libc.ts";
import { SIGNAL } from "./linux.ts";
import type { After, Wait } from "./outcome.ts";
import type { Timers } from "./timers.ts";
import {
  exitCodeOf,
  fatalSignalOf,
  hasEnded,
  type Status,
  Tracee,
} from "./tracee.ts";

/** The parts of a node that all of its threads share. */
export interface TracedNode {
  /** The number of system calls at which the node has stopped. */
  calls: number;
  readonly clock: NodeClock;
  readonly tasks: Tasks;
  readonly timers: Timers;
  readonly forks: Forks;
  /** The inodes of the node's stdin, stdout and stderr. */
  readonly streamInodes: readonly (number | undefined)[];
  /** Chooses among threads. */
  readonly order: Random;
  readonly variant: StartVariant;
  /** Gives the program's random bytes. */
  entropy: Random;
  /** The real time at which the node's test began, in ms since 1970. */
  readonly realStartMs: number;
  /** Reports the use of an address or a system call that virtual time lacks. */
  readonly refused: GuestHost["refused"];
}

/**
 * Decides when a runtime's monitor wakes: the thread that watches the others.
 */
export interface Monitor {
  /** The monitor's thread, once it has slept. */
  readonly thread: Thread | undefined;
  /**
   * Returns the wait that replaces a sleep of `ns` by the monitor, or
   * `undefined` for other threads.
   */
  waitOf(thread: Thread, ns: number): Wait | undefined;
  /** Notes that a thread has stopped, or has begun to wait. */
  stopped(thread: Thread): void;
}

/** A process of a node. */
export interface Process {
  /** The id in the kernel. */
  readonly pid: number;
  /** The id that the program sees. */
  readonly id: number;
  /** Gyre's descriptor for the process, from `pidfd_open`. */
  readonly pidfd: number;
  readonly parent: Process | undefined;
  /** The children that the process has not collected with `wait`. */
  readonly children: Set<Process>;
  /** The id of the process group, as the program sees it. */
  group: number;
  /** The number of the process's calls of `execve`. */
  execCount: number;
  /** The addresses at which the last of those calls has put Gyre's vDSO and random bytes. */
  layout: { vdso: number; random: number };
  /**
   * Whether one of the process's threads may have a signal that it has not
   * taken.
   */
  hasSignals: boolean;
  /** Whether the process has read from its stdin. */
  readsInput?: boolean;
  /**
   * Whether the process's stdin is non-blocking, so that reading it causes no
   * stop.
   */
  pollsInput?: boolean | undefined;
  /**
   * With `pollsInput`: Gyre's copy of the descriptor on which the process waits
   * for input.
   */
  poller?: number;
  /** Whether the process has started a second thread. */
  hasThreads?: boolean;
  goMonitor?: Monitor | undefined;
  breakpoints?: Breakpoints | undefined;
  exit: ProcessExit | undefined;
}

/** A thread of a node. */
export class Thread extends Tracee {
  /** The id that the program sees. */
  id: number;
  /** The id that the thread had in its prelude. It stays valid, because the C library keeps a copy. */
  preludeId: number | undefined;
  readonly process: Process;
  readonly node: TracedNode;
  /**
   * Whether the thread stands before a system call on which no handler has
   * decided.
   */
  isAtCall = false;
  wait: Wait | undefined;
  /** Changes the result of the system call that the kernel is performing. */
  after: After | undefined;
  /** Whether the thread lets all other threads go first. */
  hasYielded = false;
  /** The serial number of the last turn in which the thread was chosen to run. */
  lastTurn = 0;
  /** The thread doesn't run before this time, as if it had lost its core. */
  heldUntilNs = 0;
  /** Whether the thread ends its whole process when it continues. */
  isExiting = false;
  /** Whether the thread has ended, and has been removed from its node. */
  isGone = false;

  constructor(tid: number, id: number, process: Process, node: TracedNode) {
    super(tid);
    this.id = id;
    this.process = process;
    this.node = node;
  }
}

/** The threads and processes of a node. Their ids are the same in each run. */
export class Tasks {
  /** The living threads, oldest first. */
  readonly threads: Thread[] = [];
  #lastId: number;

  constructor(firstId: number) {
    this.#lastId = firstId - 1;
  }

  get processes(): Process[] {
    return [...new Set(this.threads.map(({ process }) => process))];
  }

  threadsOf(process: Process): Thread[] {
    return this.threads.filter((thread) => thread.process === process);
  }

  /** Returns the thread with an id that the program sees. */
  findThread(id: number): Thread | undefined {
    return this.threads.find((thread) =>
      thread.id === id || thread.preludeId === id
    );
  }

  /** Adds a process with one thread. */
  addProcess(pid: number, node: TracedNode, parent?: Process): Thread {
    const id = this.#lastId + 1; // a process has the id of its first thread
    const process: Process = {
      pid,
      id,
      pidfd: syscall("pidfd_open", pid),
      parent,
      children: new Set(),
      group: parent?.group ?? id,
      execCount: 0,
      layout: parent?.layout ?? { vdso: 0, random: 0 },
      hasSignals: false,
      exit: undefined,
    };
    parent?.children.add(process);
    return this.addThread(pid, node, process);
  }

  addThread(tid: number, node: TracedNode, process: Process): Thread {
    const thread = new Thread(tid, ++this.#lastId, process, node);
    this.threads.push(thread);
    return thread;
  }

  /** Forgets a thread that has been collected. */
  remove(thread: Thread): void {
    thread.wait?.release?.();
    thread.isGone = true;
    this.threads.splice(this.threads.indexOf(thread), 1);
  }

  /** Records the end of a process whose threads have all been collected. */
  ended(process: Process, status: Status): void {
    process.exit = toExit(status);
    if (process.parent) process.parent.hasSignals = true; // SIGCHLD
    libc.close(process.pidfd);
    if (process.poller !== undefined) libc.close(process.poller);
  }

  /**
   * Waits until all threads of a dying process have ended, and records its end.
   * The kernel reports the first thread only after all others, so this goes
   * from the newest to the oldest, whose status is that of the process.
   */
  collect(process: Process): void {
    let status = 0;
    for (const thread of this.threadsOf(process).reverse()) {
      do status = thread.waitFully(); while (!hasEnded(status));
      this.remove(thread);
    }
    this.ended(process, status);
  }

  /** Kills a process, and waits until it has ended. */
  kill(process: Process): void {
    libc.kill(process.pid, SIGNAL.SIGKILL);
    this.collect(process);
  }
}

function toExit(status: Status): ProcessExit {
  const signal = fatalSignalOf(status);
  if (signal === 0) return { code: exitCodeOf(status), signal: null };
  return { code: null, signal: signalNameOf(signal) };
}

function signalNameOf(signal: number): string {
  for (const [name, number] of Object.entries(SIGNAL)) {
    if (number === signal) return name;
  }
  return `signal ${signal}`;
}

/** Whether a process has called `execve` or has ended, which ends its parent's `vfork`. */
export function hasLeft({ execCount, exit }: Process): boolean {
  return execCount > 0 || exit !== undefined;
}

/** Returns the uncollected child that has an id in the kernel. */
export function findChild(parent: Process, pid: number): Process | undefined {
  return [...parent.children].find((child) => child.pid === pid);
}

/** Returns bytes from a node's source of randomness. */
export function randomBytes(
  { entropy }: TracedNode,
  count: number,
): Uint8Array {
  const bytes = new Uint8Array(count);
  for (let i = 0; i < count; i++) bytes[i] = entropy.int(256);
  return bytes;
}
