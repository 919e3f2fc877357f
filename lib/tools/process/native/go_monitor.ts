/**
 * Lets Go's monitor thread sleep until it has work to do. It would otherwise
 * wake every 20 µs to look at the other threads, and cause half of all the
 * tracer's stops. This is safe, because a sleep may always last longer than asked.
 *
 * A processor is Go's permit to run goroutines. The monitor takes it from a
 * thread that blocks in a system call, and gives it to another thread.
 */
import type { Variables } from "../../languages/runtime.ts";
import type { Executable } from "./executable.ts";
import type { Wait } from "./outcome.ts";
import type { Monitor, Thread } from "./tasks.ts";
import { REGISTERS, SYSCALL } from "./x86_64.ts";

/**
 * The monitor's first sleep, in ns. It identifies the monitor, because no other
 * thread sleeps for exactly this long.
 */
const FIRST_SLEEP_NS = 20_000;
/** The monitor needs two looks to take the processor from a blocked thread. */
const LOOKS_AT_BLOCKED = 2;
/**
 * While another processor is free, the monitor lets a blocked thread keep its
 * processor for this long, in ns.
 */
const GRACE_NS = 10e6;
/**
 * The monitor wakes after this many stops of other threads, to preempt a
 * goroutine that keeps running.
 */
const STOPS_PER_LOOK = 64;
/**
 * The monitor's longest sleep, in ns. It must wake, because it also starts
 * periodic garbage collections.
 */
const MAX_SLEEP_NS = 1e9;
/** Go's scheduler waits in these calls, without a goroutine. */
const IDLE_CALLS: readonly number[] = [
  SYSCALL.futex,
  SYSCALL.epoll_pwait,
  SYSCALL.nanosleep,
];

/** Decides when the monitor of one process wakes. */
export class GoMonitor implements Monitor {
  /** The monitor's thread, once its first sleep has identified it. */
  thread: Thread | undefined;
  readonly #processors: number;
  /**
   * The number of times that the monitor must still wake to look at the thread
   * that has blocked last.
   */
  #looksLeft = 0;
  /** The time by which those looks are due. */
  #dueNs = Infinity;
  /** The number of stops of other threads since the monitor last woke. */
  #stops = 0;

  /** @param processors The value of `GOMAXPROCS`. */
  constructor(processors: number) {
    this.#processors = processors;
  }

  /** Returns a monitor if a program is in Go. */
  static of({ runtime }: Executable, env: Variables): GoMonitor | undefined {
    if (runtime?.name !== "Go") return undefined;
    // A missing or invalid value counts as one processor.
    return new GoMonitor(Number(env["GOMAXPROCS"]) || 1);
  }

  waitOf(thread: Thread, ns: number): Wait | undefined {
    if (ns === FIRST_SLEEP_NS) this.thread ??= thread;
    if (thread !== this.thread) return undefined;
    const latestNs = thread.node.clock.ns + MAX_SLEEP_NS;
    const wakeNs = () => this.#looksLeft > 0 ? this.#dueNs : latestNs;
    return {
      // The time changes if another thread blocks while the monitor sleeps.
      get untilNs(): number {
        return wakeNs();
      },
      isReady: () => this.#stops >= STOPS_PER_LOOK,
      isReadyWhenIdle: () =>
        this.#looksLeft > 0 && this.#lacksProcessors(thread),
      finish: () => {
        this.#looksLeft = Math.max(0, this.#looksLeft - 1);
        this.#stops = 0;
        return 0;
      },
    };
  }

  stopped(thread: Thread): void {
    if (thread === this.thread) return;
    this.#stops++;
    // The only processor waits for input, so there is no goroutine to preempt.
    if (this.#processors === 1 && awaitsInput(thread)) this.#stops = 0;
    if (!isBlocked(thread)) return;
    this.#looksLeft = LOOKS_AT_BLOCKED;
    this.#dueNs = thread.node.clock.ns + GRACE_NS;
  }

  /**
   * Whether running and blocked threads hold all processors, so that goroutines
   * may be waiting for one.
   */
  #lacksProcessors({ node, process }: Thread): boolean {
    const occupying = node.tasks.threadsOf(process)
      .filter((thread) => thread.wait === undefined || isBlocked(thread));
    return occupying.length >= this.#processors;
  }
}

/**
 * Whether a thread waits in a goroutine's system call, such as the `read` of
 * stdin.
 */
function isBlocked(thread: Thread): boolean {
  return thread.wait !== undefined &&
    !IDLE_CALLS.includes(thread.get(REGISTERS.call));
}

/** Whether a thread waits in Go's poller for a non-blocking stdin. */
function awaitsInput(thread: Thread): boolean {
  return thread.process.pollsInput === true && thread.wait !== undefined &&
    thread.get(REGISTERS.call) === SYSCALL.epoll_pwait;
}
