/** System calls that ask about the machine, or reach beyond the node. */
import { Unsupported } from "../../guest.ts";
import { ints, longs } from "../linux.ts";
import type { Thread } from "../tasks.ts";
import type { Handlers } from "./handler.ts";
import type { Position } from "../tracee.ts";

export const RUSAGE_SIZE = 144;
/**
 * The number of cores that nodes see. With one core, programs that block a
 * worker thread would hang.
 */
const CORES = 4;
const MEMORY_BYTES = 2 ** 33;
/** The unit of the result of `times`, in ns. */
const CLOCK_TICK_NS = 1e7;
const SCHED_OTHER = 0;
const SCHED_ATTR_SIZE = 48;

/**
 * Writes a call's answer to the address in one of its arguments. Returns 0, for
 * success.
 */
function answer(thread: Thread, position: Position, bytes: Uint8Array): number {
  thread.write(thread.long(position), bytes);
  return 0;
}

export const HOST_CALLS: Handlers = {
  ptrace() {
    throw new Unsupported("traces a process, as debuggers and sanitizers do");
  },
  sched_getaffinity(thread) {
    const mask = longs(2 ** CORES - 1); // one bit for each core
    answer(thread, 2, mask);
    return mask.length;
  },
  sched_setaffinity: () => 0,
  // The kernel doesn't know virtual thread ids. Every thread keeps the default
  // policy.
  sched_getscheduler: () => SCHED_OTHER,
  sched_getparam: (thread) => answer(thread, 1, ints(0)),
  sched_getattr: (thread) =>
    answer(thread, 1, longs(SCHED_ATTR_SIZE, 0, 0, 0, 0, 0)),
  sched_rr_get_interval: (thread) => answer(thread, 1, longs(0, CLOCK_TICK_NS)),
  sched_setscheduler: () => 0,
  sched_setparam: () => 0,
  sched_setattr: () => 0,
  getcpu(thread) {
    answer(thread, 0, ints(0)); // the core
    return answer(thread, 1, ints(0)); // its NUMA node
  },
  getrusage: (thread) => answer(thread, 1, new Uint8Array(RUSAGE_SIZE)),
  times(thread) {
    answer(thread, 0, longs(0, 0, 0, 0));
    return Math.floor(thread.node.clock.ns / CLOCK_TICK_NS);
  },
  sysinfo(thread) {
    // The fields of `struct sysinfo`, in order.
    const info = {
      uptimeSeconds: Math.floor(thread.node.clock.ns / 1e9),
      loads: [0, 0, 0],
      totalMemory: MEMORY_BYTES,
      freeMemory: MEMORY_BYTES / 2,
      sharedMemoryAndSwap: [0, 0, 0, 0],
      processes: 1,
      highMemory: [0, 0],
      memoryUnit: 1,
    };
    return answer(thread, 0, longs(...Object.values(info).flat()));
  },
};
