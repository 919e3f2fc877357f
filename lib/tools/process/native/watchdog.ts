/**
 * Notices a traced thread that doesn't come to its next stop. A tick, which is
 * a periodic signal, interrupts the tracer's wait so that it can look at the
 * thread.
 */
import { basename } from "node:path";
import { allAdvice } from "../../languages/runtimes.ts";
import { EndlessLoop, MAX_COMPUTE_MS, Unsupported } from "../guest.ts";
import { cString, libc, readProc, syscall } from "./libc.ts";
import { ints, longs, SIGNAL, viewOf } from "./linux.ts";
import { SYSCALL } from "./x86_64.ts";

/** The interval at which waiting for a thread is interrupted, in ms. */
const TICK_MS = 10;
/** A thread that sleeps in the kernel for this many ticks is blocked. */
const MAX_SLEEPING_TICKS = 200;
/** A real-time signal that Deno doesn't use. */
const TICK_SIGNAL = 50;
const CLOCK_MONOTONIC = 1;
const SIGEV_THREAD_ID = 4;
const SA_NOCLDSTOP = 1;
const SIGEVENT_SIZE = 64;
/** The layout of `struct sigaction`. */
const ACTION = { size: 152, handler: 0, flags: 136 };
/**
 * The positions of the CPU times in `/proc/PID/stat`, among the fields after
 * the state.
 */
const STAT_FIELD = { userTime: 10, systemTime: 11 };
/** The unit of CPU time in `/proc`, in ms. */
const CPU_UNIT_MS = 10;

/**
 * Interrupts the system calls of this thread at each tick. Returns a function
 * that stops that.
 */
export function startTicks(): () => void {
  prepareSignals();
  const event = new Uint8Array(SIGEVENT_SIZE);
  // `struct sigevent`: an unused value, the signal, and the thread that gets
  // it.
  event.set(ints(0, 0, TICK_SIGNAL, SIGEV_THREAD_ID, syscall("gettid")));
  const created = new Uint8Array(8);
  libc.timer_create(CLOCK_MONOTONIC, event, created);
  const timer = viewOf(created).getBigInt64(0, true);
  const interval = [0, TICK_MS * 1e6];
  libc.timer_settime(timer, 0, longs(...interval, ...interval), null);
  return () => void libc.timer_delete(timer);
}

function prepareSignals(): void {
  const action = new Uint8Array(ACTION.size);
  const view = viewOf(action);
  // The signal needs a handler, and `getpid` does no harm.
  view.setBigInt64(ACTION.handler, libc.dlsym(0n, cString("getpid")), true);
  libc.sigaction(TICK_SIGNAL, action, null);
  // Each stop would call Deno's handler of SIGCHLD.
  libc.sigaction(SIGNAL.SIGCHLD, null, action);
  view.setUint8(ACTION.flags, view.getUint8(ACTION.flags) | SA_NOCLDSTOP);
  libc.sigaction(SIGNAL.SIGCHLD, action, null);
}

/**
 * Reads the state and the CPU time of a process or thread, by its folder in
 * `/proc`.
 */
export function readStat(folder: string): { state: string; cpuMs: number } {
  const stat = readProc(`${folder}/stat`);
  // The fields follow the program's name, which is in parentheses and may
  // contain anything.
  const afterName = stat.slice(stat.lastIndexOf(")") + ") ".length);
  const [state = "", ...fields] = afterName.split(" ");
  const units = Number(fields[STAT_FIELD.userTime]) +
    Number(fields[STAT_FIELD.systemTime]);
  // The file is empty once the process has ended.
  return { state, cpuMs: Number.isNaN(units) ? 0 : units * CPU_UNIT_MS };
}

/**
 * Watches one thread until its next stop. CPU time counts, so a busy machine
 * makes no difference.
 */
export class Watchdog {
  readonly #tid: number;
  #firstCpuMs: number | undefined;
  #sleepingTicks = 0;

  constructor(tid: number) {
    this.#tid = tid;
  }

  /**
   * Looks at the thread.
   *
   * @returns Whether the thread waits in `write`, which the filter may let
   * pass.
   * @throws {Unsupported} The thread computes or blocks for too long.
   */
  tick(): boolean {
    const { state, cpuMs } = readStat(`${this.#tid}/task/${this.#tid}`);
    this.#firstCpuMs ??= cpuMs;
    if (cpuMs - this.#firstCpuMs > MAX_COMPUTE_MS) {
      const seconds = MAX_COMPUTE_MS / 1000;
      throw new EndlessLoop(
        `computes for ${seconds} s without waiting or reading the clock`,
        "Look for a loop that never ends, or test it in real time, with gyre test",
      );
    }
    // "R" is running, and "D" is a short wait for a disk.
    const isAsleep = state !== "R" && state !== "D";
    this.#sleepingTicks = isAsleep ? this.#sleepingTicks + 1 : 0;
    if (!isAsleep) return false;
    const call = parseInt(readProc(`${this.#tid}/syscall`));
    if (this.#sleepingTicks < MAX_SLEEPING_TICKS) return call === SYSCALL.write;
    const launcher = findLauncher(readProc(`${this.#tid}/cmdline`).split("\0"));
    const action =
      `waits for something outside the node, in system call ${call}`;
    if (launcher === undefined) throw new Unsupported(action);
    throw new Unsupported(
      action,
      `The waiting process is ${launcher}: build the program first, and name it with --bin`,
    );
  }
}

/**
 * Returns the launcher that a command line calls, such as "cargo run", if any.
 */
function findLauncher(
  [file = "", ...args]: readonly string[],
): string | undefined {
  // Skip options, and toolchains such as "+nightly".
  const subcommand = args.find((arg) => /^\w/.test(arg));
  if (subcommand === undefined) return undefined;
  const command = `${basename(file)} ${subcommand}`;
  return allAdvice("launcher").find((launcher) => launcher === command);
}
