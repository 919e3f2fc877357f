/**
 * System calls that set timers, which send a signal or make a descriptor
 * readable.
 */
import { getOrInsert } from "../../../../util/get_or_insert.ts";
import { libc, readProc } from "../libc.ts";
import { ERRNO, getLong, ints, longs, POLL, SIGNAL } from "../linux.ts";
import { signalProcess, signalThread } from "../signals.ts";
import type { Thread } from "../tasks.ts";
import type { Handlers } from "./handler.ts";
import type { Timer } from "../timers.ts";
import { REGISTERS, SYSCALL } from "../x86_64.ts";
import { copyDescriptor, isAnyReady } from "./descriptors.ts";
import { withArgument } from "./processes.ts";
import {
  ABSOLUTE,
  isWallClock,
  readDeadline,
  readNs,
  readTimeout,
  TIMESPEC,
  TIMEVAL,
  writeLeft,
  writeNs,
} from "./time_values.ts";

const ITIMER_REAL = 0;
const SIGEV_NONE = 1;
const SIGEV_THREAD_ID = 4;
/** The layout of `struct sigevent`, as far as Gyre reads it. */
const SIGEVENT = { size: 20, value: 0, signal: 8, kind: 12, tid: 16 };
/**
 * A timer's setting is its interval, followed by its first expiry at this
 * offset.
 */
const EXPIRY_OFFSET = 16;

/** The size of the counter of an `eventfd`. */
const COUNTER_BYTES = 8n;

type ClockKind = "wall" | "monotonic";

/** Returns the clock in the first argument of a thread's system call. */
function clockOf(thread: Thread): ClockKind {
  return isWallClock(thread.int(0)) ? "wall" : "monotonic";
}

/** Returns a timer that is not set. */
function createTimer(clock: ClockKind, fire: Timer["fire"]): Timer {
  const isWall = clock === "wall";
  return { dueNs: Infinity, intervalNs: 0, isWall, fire };
}

/**
 * Returns an interval timer of a process, and creates it at its first use. Only
 * `ITIMER_REAL` sends a signal. The other kinds count CPU time, which Gyre
 * doesn't simulate.
 */
function ensureIntervalTimer({ node, process }: Thread, kind: number): Timer {
  const key = `interval ${process.id} ${kind}`;
  const fire = () => {
    if (kind === ITIMER_REAL) {
      signalProcess(node.tasks, process, SIGNAL.SIGALRM);
    }
  };
  return getOrInsert(node.timers, key, () => createTimer("monotonic", fire));
}

function posixKey({ process }: Thread, id: number): string {
  return `${process.id} ${id}`;
}

/** Returns the POSIX timer whose id is the first argument of a call. */
function posixTimer(thread: Thread): Timer | undefined {
  return thread.node.timers.get(posixKey(thread, thread.int(0)));
}

/**
 * Returns the key of a `timerfd`, which Gyre replaces with an `eventfd`. The key
 * is a line such as "eventfd-id: 7", which all copies of the descriptor share.
 * Other descriptors get "", which is no timer's key.
 */
function descriptorKey({ tid }: Thread, fd: number): string {
  return /^eventfd-id:.*/m.exec(readProc(`${tid}/fdinfo/${fd}`))?.[0] ?? "";
}

/** Returns the timer whose descriptor is the first argument of a call. */
function descriptorTimer(thread: Thread): Timer | undefined {
  return thread.node.timers.get(descriptorKey(thread, thread.int(0)));
}

/** Writes a timer's setting to an address, unless that is 0. */
function reportSetting(
  thread: Thread,
  timer: Timer | undefined,
  address: number,
  unitNs: number,
): number {
  if (timer === undefined) return -ERRNO.EINVAL;
  if (address === 0) return 0;
  writeNs(thread, address, timer.intervalNs, unitNs);
  writeLeft(thread, address + EXPIRY_OFFSET, timer.dueNs, unitNs);
  return 0;
}

/** The arguments of a call that sets a timer. */
interface Change {
  settingAddress: number;
  /** The address for the previous setting, or 0. */
  previousAddress: number;
  /** The unit of a time's fraction: `TIMESPEC` or `TIMEVAL`. */
  unitNs: number;
  isAbsolute: boolean;
}

function changeSetting(
  thread: Thread,
  timer: Timer | undefined,
  { settingAddress, previousAddress, unitNs, isAbsolute }: Change,
): number {
  if (timer === undefined) return -ERRNO.EINVAL;
  const expiryAddress = settingAddress + EXPIRY_OFFSET;
  const intervalNs = readNs(thread, settingAddress, unitNs);
  const disarms = readNs(thread, expiryAddress, unitNs) === 0;
  const dueNs = isAbsolute
    ? readDeadline(thread, expiryAddress, timer.isWall)
    : readTimeout(thread, expiryAddress, unitNs);
  reportSetting(thread, timer, previousAddress, unitNs);
  timer.dueNs = disarms ? Infinity : dueNs;
  timer.intervalNs = intervalNs;
  return 0;
}

/**
 * Performs `timer_settime` or `timerfd_settime`, which have the same arguments.
 */
function setTime(thread: Thread, timer: Timer | undefined): number {
  return changeSetting(thread, timer, {
    settingAddress: thread.long(2),
    previousAddress: thread.long(3),
    unitNs: TIMESPEC,
    isAbsolute: (thread.int(1) & ABSOLUTE) !== 0,
  });
}

/** Reads a `struct sigevent`, and returns a function that sends its signal. */
function readNotification(thread: Thread, address: number): Timer["fire"] {
  const { node: { tasks }, process } = thread;
  const event = thread.peek(address, SIGEVENT.size);
  const value = getLong(event, SIGEVENT.value);
  // Without an event, all fields read as 0, and the timer sends SIGALRM.
  const signal = event.getInt32(SIGEVENT.signal, true) || SIGNAL.SIGALRM;
  const kind = event.getInt32(SIGEVENT.kind, true);
  const targetId = event.getInt32(SIGEVENT.tid, true);
  return () => {
    if (kind === SIGEV_THREAD_ID) {
      const target = tasks.findThread(targetId);
      if (target !== undefined) signalThread(target, signal, value);
    } else if (kind !== SIGEV_NONE) {
      signalProcess(tasks, process, signal, { value });
    }
  };
}

/**
 * Returns a timer that adds its expiries to the counter of an `eventfd`.
 *
 * @param fd Gyre's copy of the descriptor.
 */
function createDescriptorTimer(clock: ClockKind, fd: number): Timer {
  const fire = (count: number) => libc.write(fd, longs(count), COUNTER_BYTES);
  return { ...createTimer(clock, fire), fd };
}

/** The handlers of the system calls for timers. */
export const TIMER_CALLS: Handlers = {
  alarm(thread) {
    const { ns } = thread.node.clock;
    const timer = ensureIntervalTimer(thread, ITIMER_REAL);
    const leftSeconds = Math.ceil((timer.dueNs - ns) / 1e9);
    const seconds = thread.int(0) >>> 0; // the argument is unsigned
    timer.dueNs = seconds === 0 ? Infinity : ns + seconds * 1e9;
    timer.intervalNs = 0;
    return leftSeconds === Infinity ? 0 : leftSeconds;
  },
  getitimer: (thread) =>
    reportSetting(
      thread,
      ensureIntervalTimer(thread, thread.int(0)),
      thread.long(1),
      TIMEVAL,
    ),
  setitimer: (thread) =>
    changeSetting(thread, ensureIntervalTimer(thread, thread.int(0)), {
      settingAddress: thread.long(1),
      previousAddress: thread.long(2),
      unitNs: TIMEVAL,
      isAbsolute: false,
    }),

  timer_create(thread) {
    const { timers } = thread.node;
    const fire = readNotification(thread, thread.long(1));
    const id = timers.nextId();
    timers.set(posixKey(thread, id), createTimer(clockOf(thread), fire));
    thread.write(thread.long(2), ints(id));
    return 0;
  },
  timer_gettime: (thread) =>
    reportSetting(thread, posixTimer(thread), thread.long(1), TIMESPEC),
  timer_settime: (thread) => setTime(thread, posixTimer(thread)),
  timer_getoverrun: () => 0,
  timer_delete(thread) {
    const existed = thread.node.timers.delete(posixKey(thread, thread.int(0)));
    return existed ? 0 : -ERRNO.EINVAL;
  },

  // A real `timerfd` would follow real time, so the program gets an `eventfd`.
  // That has the same flags, and reading it returns a count in the same way.
  timerfd_create(thread) {
    const clock = clockOf(thread);
    thread.set(REGISTERS.call, SYSCALL.eventfd2);
    // The first argument of `eventfd2` is the counter's initial value.
    const initialCount = 0;
    return withArgument(thread, 0, initialCount, (result) => {
      if (result < 0) return result;
      const copy = copyDescriptor(thread, result);
      const timer = createDescriptorTimer(clock, copy);
      thread.node.timers.set(descriptorKey(thread, result), timer);
      return result;
    });
  },
  timerfd_gettime: (thread) =>
    reportSetting(thread, descriptorTimer(thread), thread.long(1), TIMESPEC),
  timerfd_settime(thread) {
    const timer = descriptorTimer(thread);
    if (timer?.fd !== undefined && isAnyReady([timer.fd, POLL.IN])) {
      // Reading resets the counter, so that earlier expiries no longer count.
      libc.read(timer.fd, longs(0), COUNTER_BYTES);
    }
    return setTime(thread, timer);
  },
};
