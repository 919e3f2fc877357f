/** Notices a thread that doesn't come to its next stop. */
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
const [CLOCK_MONOTONIC, SIGEV_THREAD_ID, SA_NOCLDSTOP] = [1, 4, 1];
/** The size of `struct sigaction`, and the offset of its flags. */
const [ACTION_SIZE, ACTION_FLAGS] = [152, 136];
/** The unit of CPU time in `/proc`, in ms. */
const CPU_UNIT_MS = 10;

/** Interrupts the system calls of this thread at each tick. Returns a function that stops that. */
export function startTicks(): () => void {
  const action = new Uint8Array(ACTION_SIZE);
  // The signal needs a handler, and `getpid` does no harm.
  viewOf(action).setBigInt64(0, libc.dlsym(0n, cString("getpid")), true);
  libc.sigaction(TICK_SIGNAL, action, null);
  // Each stop would call Deno's handler of SIGCHLD.
  libc.sigaction(SIGNAL.SIGCHLD, null, action);
  action[ACTION_FLAGS]! |= SA_NOCLDSTOP;
  libc.sigaction(SIGNAL.SIGCHLD, action, null);
  const event = new Uint8Array(64);
  event.set(ints(0, 0, TICK_SIGNAL, SIGEV_THREAD_ID, syscall("gettid")));
  const timer = new BigInt64Array(1);
  libc.timer_create(CLOCK_MONOTONIC, event, timer);
  const interval = [0, TICK_MS * 1e6];
  libc.timer_settime(timer[0]!, 0, longs(...interval, ...interval), null);
  return () => void libc.timer_delete(timer[0]!);
}

/** Reads the state and the CPU time of a process or thread, by its folder in `/proc`. */
export function statOf(folder: string): { state: string; cpuMs: number } {
  const stat = readProc(`${folder}/stat`);
  const [state, ...fields] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const units = Number(fields[10]) + Number(fields[11]) || 0;
  return { state: state!, cpuMs: units * CPU_UNIT_MS };
}

/** Watches one thread until its next stop. CPU time counts, so a busy machine makes no difference. */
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
   * @returns Whether it waits in `write`, which the filter may let pass.
   * @throws {Unsupported} It computes or blocks for too long.
   */
  tick(): boolean {
    const { state, cpuMs } = statOf(`${this.#tid}/task/${this.#tid}`);
    this.#firstCpuMs ??= cpuMs;
    if (cpuMs - this.#firstCpuMs > MAX_COMPUTE_MS) {
      throw new EndlessLoop(
        `computes for ${
          MAX_COMPUTE_MS / 1000
        } s without waiting or reading the clock`,
        "Look for a loop that never ends, or test it in real time, with gyre test",
      );
    }
    const isAsleep = state !== "R" && state !== "D";
    this.#sleepingTicks = isAsleep ? this.#sleepingTicks + 1 : 0;
    if (!isAsleep) return false;
    const call = parseInt(readProc(`${this.#tid}/syscall`));
    if (this.#sleepingTicks < MAX_SLEEPING_TICKS) return call === SYSCALL.write;
    const launcher = launcherIn(readProc(`${this.#tid}/cmdline`).split("\0"));
    throw new Unsupported(
      `waits for something outside the node, in system call ${call}`,
      launcher &&
        `The waiting process is ${launcher}: build the program first, and name it with --bin`,
    );
  }
}

/** Returns the launcher that a command line calls, such as "cargo run", if any. */
function launcherIn(
  [file = "", ...args]: readonly string[],
): string | undefined {
  const command = `${basename(file)} ${args.find((arg) => /^\w/.test(arg))}`;
  return allAdvice("launcher").find((launcher) => launcher === command);
}
