/** System calls that set timers, which send a signal or make a descriptor readable. */
import { libc, readProc } from "../libc.ts";
import { ERRNO, getLong, ints, longs, POLL, SIGNAL } from "../linux.ts";
import { signalProcess, signalThread } from "../signals.ts";
import type { Handlers, Thread } from "../tasks.ts";
import type { Timer } from "../timers.ts";
import { REGISTERS, SYSCALL } from "../x86_64.ts";
import { copyOf, isAnyReady } from "./descriptors.ts";
import { withArgument } from "./processes.ts";
import {
  ABSOLUTE,
  endOf,
  isWallClock,
  readNs,
  timeAt,
  TIMESPEC,
  TIMEVAL,
  writeLeft,
  writeNs,
} from "./time_values.ts";

const ITIMER_REAL = 0;
const [SIGEV_NONE, SIGEV_THREAD_ID] = [1, 4];
/** The offsets in `struct sigevent`, whose first field is the value. */
const [SIGEV_SIGNAL, SIGEV_KIND, SIGEV_TID] = [8, 12, 16];
/** A timer's setting is its interval, followed by its first expiry at this offset. */
const FIRST_EXPIRY = 16;

function unset(isWall: boolean, fire: Timer["fire"]): Timer {
  return { dueNs: Infinity, intervalNs: 0, isWall, fire };
}

/** Returns an interval timer of a process. Those that count CPU time never fire. */
function intervalTimer({ node, process }: Thread, kind: number): Timer {
  const key = `interval ${process.id} ${kind}`;
  const timer = node.timers.get(key) ?? unset(false, () => {
    if (kind !== ITIMER_REAL) return;
    signalProcess(node.tasks, process, SIGNAL.SIGALRM);
  });
  node.timers.set(key, timer);
  return timer;
}

const posixKey = ({ process }: Thread, id: number) => `${process.id} ${id}`;

function posixTimer(thread: Thread): Timer | undefined {
  return thread.node.timers.get(posixKey(thread, thread.int(0)));
}

/** Names the `eventfd` that stands for a `timerfd`. All copies of a descriptor have the same name. */
function descriptorKey({ tid }: Thread, fd: number): string {
  return /^eventfd-id:.*/m.exec(readProc(`${tid}/fdinfo/${fd}`))?.[0] ?? "";
}

function descriptorTimer(thread: Thread): Timer | undefined {
  return thread.node.timers.get(descriptorKey(thread, thread.int(0)));
}

function get(
  thread: Thread,
  timer: Timer | undefined,
  address: number,
  unit: number,
): number {
  if (timer === undefined) return -ERRNO.EINVAL;
  if (address === 0) return 0;
  writeNs(thread, address, timer.intervalNs, unit);
  writeLeft(thread, address + FIRST_EXPIRY, timer.dueNs, unit);
  return 0;
}

/** @param position The position of the argument with the new setting. That for the old one follows. */
function set(
  thread: Thread,
  timer: Timer | undefined,
  position: number,
  { unit = TIMESPEC, flags = 0 },
): number {
  if (timer === undefined) return -ERRNO.EINVAL;
  const first = thread.long(position) + FIRST_EXPIRY;
  const intervalNs = readNs(thread, thread.long(position), unit);
  const dueNs = readNs(thread, first, unit) === 0
    ? Infinity
    : flags & ABSOLUTE
    ? timeAt(thread, first, timer.isWall)
    : endOf(thread, first, unit);
  get(thread, timer, thread.long(position + 1), unit);
  Object.assign(timer, { dueNs, intervalNs });
  return 0;
}

export const TIMER_CALLS: Handlers = {
  alarm(thread) {
    const { ns } = thread.node.clock;
    const timer = intervalTimer(thread, ITIMER_REAL);
    const leftS = Math.ceil((timer.dueNs - ns) / 1e9);
    timer.dueNs = ns + (thread.int(0) >>> 0 || Infinity) * 1e9;
    timer.intervalNs = 0;
    return leftS === Infinity ? 0 : leftS;
  },
  getitimer: (thread) =>
    get(thread, intervalTimer(thread, thread.int(0)), thread.long(1), TIMEVAL),
  setitimer: (thread) =>
    set(thread, intervalTimer(thread, thread.int(0)), 1, { unit: TIMEVAL }),

  timer_create(thread) {
    const { node: { tasks, timers }, process } = thread;
    const event = thread.peek(thread.long(1), SIGEV_TID + 4);
    const value = getLong(event, 0);
    const signal = event.getInt32(SIGEV_SIGNAL, true) || SIGNAL.SIGALRM;
    const kind = event.getInt32(SIGEV_KIND, true);
    const targetId = event.getInt32(SIGEV_TID, true);
    const fire = () => {
      if (kind === SIGEV_THREAD_ID) {
        const target = tasks.threads.find(({ id }) => id === targetId);
        if (target !== undefined) signalThread(target, signal, value);
      } else if (kind !== SIGEV_NONE) {
        signalProcess(tasks, process, signal, value);
      }
    };
    const id = timers.nextId();
    timers.set(posixKey(thread, id), unset(isWallClock(thread.int(0)), fire));
    thread.write(thread.long(2), ints(id));
    return 0;
  },
  timer_gettime: (thread) =>
    get(thread, posixTimer(thread), thread.long(1), TIMESPEC),
  timer_settime: (thread) =>
    set(thread, posixTimer(thread), 2, { flags: thread.int(1) }),
  timer_getoverrun: () => 0,
  timer_delete: (thread) =>
    thread.node.timers.delete(posixKey(thread, thread.int(0)))
      ? 0
      : -ERRNO.EINVAL,

  // An `eventfd` has the same flags, and reading it returns a count in the same way.
  timerfd_create(thread) {
    const isWall = isWallClock(thread.int(0));
    thread.set(REGISTERS.call, SYSCALL.eventfd2);
    return withArgument(thread, 0, 0, (result) => {
      if (result < 0) return result;
      const fd = copyOf(thread, result);
      const timer = unset(isWall, (count) => libc.write(fd, longs(count), 8n));
      thread.node.timers.set(descriptorKey(thread, result), { ...timer, fd });
      return result;
    });
  },
  timerfd_gettime: (thread) =>
    get(thread, descriptorTimer(thread), thread.long(1), TIMESPEC),
  timerfd_settime(thread) {
    const timer = descriptorTimer(thread);
    if (timer !== undefined && isAnyReady([timer.fd!, POLL.IN])) {
      libc.read(timer.fd!, longs(0), 8n); // earlier expiries no longer count
    }
    return set(thread, timer, 2, { flags: thread.int(1) });
  },
};
