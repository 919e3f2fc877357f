/**
 * Simulates futexes, on which all locks, channels and condition variables wait.
 * The kernel takes no part.
 */
import { Unsupported } from "../../guest.ts";
import { ERRNO } from "../linux.ts";
import type { Outcome, Wait } from "../outcome.ts";
import type { Thread } from "../tasks.ts";
import type { Handlers } from "./handler.ts";
import { readDeadline, readTimeout, SLACK_NS } from "./time_values.ts";

// The operations and flags, from linux/futex.h.
const WAIT = 0;
const WAKE = 1;
const REQUEUE = 3;
const CMP_REQUEUE = 4;
const WAIT_BITSET = 9;
const WAKE_BITSET = 10;
const PRIVATE = 128;
const ON_WALL_CLOCK = 256;
const OPERATION_MASK = 127;
/** The bit set that matches every waiter. */
const ALL_BITS = -1;
/**
 * The positions of the arguments of `futex`. The value is the expected content
 * of the futex for a wait, and the number of threads for a wake.
 */
const ARG = { address: 0, flags: 1, value: 2, timeout: 3, bits: 5 } as const;
const FUTEX_BYTES = 4;
/**
 * Replaces the wait of a woken thread. It is due at once, and returns success.
 */
const WOKEN: Wait = { untilNs: 0, finish: () => 0 };

const finish: Wait["finish"] = (reason) =>
  reason === "timeout" ? -ERRNO.ETIMEDOUT : -ERRNO.EINTR;

function readFutex(thread: Thread, address: number): number {
  return thread.peek(address, FUTEX_BYTES).getInt32(0, true);
}

/** Lets a thread wait, unless the futex no longer has the expected value. */
function wait(thread: Thread, untilNs: number, bits: number): Outcome {
  const address = thread.long(ARG.address);
  const value = thread.int(ARG.value);
  if (readFutex(thread, address) !== value) return -ERRNO.EAGAIN;
  return {
    untilNs: Math.max(untilNs, thread.node.clock.ns + SLACK_NS),
    futex: { address, value, bits },
    finish,
  };
}

/** Wakes random waiters that share one of the `bits`, and returns their number. */
function wake(thread: Thread, maxCount: number, bits: number): number {
  const { tasks, order } = thread.node;
  const address = thread.long(ARG.address);
  const isPrivate = (thread.int(ARG.flags) & PRIVATE) !== 0;
  // A shared futex has the same address in a forked child.
  const waiting = tasks.threads.filter((other) => {
    const futex = other.wait?.futex;
    if (futex?.address !== address || (futex.bits & bits) === 0) return false;
    return !isPrivate || other.process === thread.process;
  });
  // Linux wakes one thread even if it is asked to wake none.
  const woken = waiting.length > maxCount
    ? order.shuffle(waiting).slice(0, Math.max(1, maxCount))
    : waiting;
  for (const waiter of woken) waiter.wait = WOKEN;
  return woken.length;
}

/**
 * Wakes the threads that wait for the end of a thread. They wait on a futex
 * with its id, which the kernel sets to 0 when it ends. So this wakes each
 * waiter in the process whose futex has become 0.
 */
export function wakeJoiners({ node, process }: Thread): void {
  for (const thread of node.tasks.threadsOf(process)) {
    const futex = thread.wait?.futex;
    if (futex === undefined || futex.value === 0) continue;
    if (readFutex(thread, futex.address) === 0) thread.wait = WOKEN;
  }
}

/** The handler of the system call `futex`. */
export const FUTEX_CALLS: Handlers = {
  futex(thread) {
    const flags = thread.int(ARG.flags);
    const timeoutAddress = thread.long(ARG.timeout);
    const operation = flags & OPERATION_MASK;
    switch (operation) {
      case WAIT:
        return wait(thread, readTimeout(thread, timeoutAddress), ALL_BITS);
      case WAIT_BITSET: {
        const isWall = (flags & ON_WALL_CLOCK) !== 0;
        const untilNs = readDeadline(thread, timeoutAddress, isWall);
        return wait(thread, untilNs, thread.int(ARG.bits));
      }
      case WAKE:
        return wake(thread, thread.int(ARG.value), ALL_BITS);
      case WAKE_BITSET:
        return wake(thread, thread.int(ARG.value), thread.int(ARG.bits));
      case REQUEUE:
      case CMP_REQUEUE:
        // Linux would move most waiters to another futex. Waking them all is
        // correct too, because waiters must expect spurious wake-ups.
        return wake(thread, Infinity, ALL_BITS);
      default:
        throw new Unsupported(
          `uses futex operation ${operation}, as locks with priority inheritance do`,
        );
    }
  },
};
