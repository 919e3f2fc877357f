/** Futexes, on which all locks, channels and condition variables wait. The kernel takes no part. */
import { Unsupported } from "../../guest.ts";
import { ERRNO } from "../linux.ts";
import type { Handlers, Outcome, Thread, Wait } from "../tasks.ts";
import { endOf, SLACK_NS, timeAt } from "./time_values.ts";

const [WAIT, WAKE, REQUEUE, CMP_REQUEUE] = [0, 1, 3, 4];
const [WAIT_BITSET, WAKE_BITSET] = [9, 10];
const [OPERATION, PRIVATE, ON_WALL_CLOCK] = [127, 128, 256];
const ALL_BITS = -1;
const WOKEN: Wait = { untilNs: 0, finish: () => 0 };

const finish: Wait["finish"] = (reason) =>
  reason === "timeout" ? -ERRNO.ETIMEDOUT : -ERRNO.EINTR;

function wait(thread: Thread, untilNs: number, bits: number): Outcome {
  const [address, value] = [thread.long(0), thread.int(2)];
  if (thread.peek(address, 4).getInt32(0, true) !== value) return -ERRNO.EAGAIN;
  return {
    untilNs: Math.max(untilNs, thread.node.clock.ns + SLACK_NS),
    futex: { address, value, bits },
    finish,
  };
}

function wake(thread: Thread, most: number, bits: number): number {
  const { tasks, order } = thread.node;
  const address = thread.long(0);
  const isPrivate = (thread.int(1) & PRIVATE) !== 0;
  // A shared futex has the same address in a forked child.
  const waiting = tasks.threads.filter(({ wait, process }) =>
    wait?.futex?.address === address && (wait.futex.bits & bits) !== 0 &&
    (!isPrivate || process === thread.process)
  );
  const woken = waiting.length > most
    ? order.shuffle(waiting).slice(0, Math.max(1, most))
    : waiting;
  for (const one of woken) one.wait = WOKEN;
  return woken.length;
}

/** Wakes the threads that wait for the end of a thread. The kernel has cleared the word with its id. */
export function wakeJoiners({ node, process }: Thread): void {
  for (const one of node.tasks.threadsOf(process)) {
    const { address = 0, value = 0 } = one.wait?.futex ?? {};
    if (value !== 0 && one.peek(address, 4).getInt32(0, true) === 0) {
      one.wait = WOKEN;
    }
  }
}

export const FUTEX_CALLS: Handlers = {
  futex(thread) {
    const flags = thread.int(1);
    const timeout = thread.long(3);
    switch (flags & OPERATION) {
      case WAIT:
        return wait(thread, endOf(thread, timeout), ALL_BITS);
      case WAIT_BITSET: {
        const isWall = (flags & ON_WALL_CLOCK) !== 0;
        return wait(thread, timeAt(thread, timeout, isWall), thread.int(5));
      }
      case WAKE:
        return wake(thread, thread.int(2), ALL_BITS);
      case WAKE_BITSET:
        return wake(thread, thread.int(2), thread.int(5));
      case REQUEUE:
      case CMP_REQUEUE: // waiters must expect needless wake-ups
        return wake(thread, Infinity, ALL_BITS);
      default:
        throw new Unsupported(
          `uses futex operation ${
            flags & OPERATION
          }, as locks with priority inheritance do`,
        );
    }
  },
};
