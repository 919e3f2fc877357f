/**
 * System calls that wait for one of several descriptors. The kernel performs
 * such a call once a descriptor is ready. A list of interests alternates
 * between a copy of a descriptor and the events that are awaited on it.
 */
import { listBits, POLL, viewOf } from "../linux.ts";
import { type Outcome, REAL, type Wait } from "../outcome.ts";
import type { Thread } from "../tasks.ts";
import type { Handlers } from "./handler.ts";
import { closeAll, copyDescriptor, isAnyReady } from "./descriptors.ts";
import { readSignalSet } from "./signals.ts";
import { readTimeout, TIMESPEC, TIMEVAL, writeLeft } from "./time_values.ts";

/** The most descriptors that Gyre reads from one call. */
const MAX_FDS = 8192;
/** The layout of `struct pollfd`. */
const POLLFD = { size: 8, fd: 0, events: 4, returned: 6 };
/**
 * The arguments of `select` with sets of descriptors, and the event that each
 * set waits for.
 */
const SELECT_SETS = [[1, POLL.IN], [2, POLL.OUT], [3, POLL.PRI]] as const;

/**
 * Makes a thread wait for an event on any of several descriptors.
 *
 * @param interests Copies of descriptors, each followed by its events.
 * @param maskAddress The address of the signals that are blocked meanwhile, or 0.
 */
function awaitAny(
  thread: Thread,
  interests: readonly number[],
  untilNs: number,
  maskAddress: number,
  finish: Wait["finish"],
): Wait {
  // A copy of -1 means an invalid descriptor, which the kernel reports at once.
  const isInvalid = interests.includes(-1);
  return {
    untilNs,
    isReady: () => isInvalid || isAnyReady(interests),
    blocked: maskAddress === 0 ? undefined : readSignalSet(thread, maskAddress),
    finish,
    release: () => closeAll(thread, interests),
  };
}

const zeroOnTimeout: Wait["finish"] = (reason) =>
  reason === "timeout" ? 0 : REAL;

function afterMs(thread: Thread, ms: number): number {
  return ms < 0 ? Infinity : thread.node.clock.ns + ms * 1e6;
}

/**
 * Returns the end of a wait in `epoll`. Go rounds the time until its next timer down to
 * whole ms, and then waits for 1 ms more. One longer wait saves a stop for each timer.
 */
function epollDeadline(thread: Thread): number {
  const timeoutMs = thread.int(3);
  const isRoundedDown = thread.process.goMonitor !== undefined && timeoutMs > 1;
  return afterMs(thread, isRoundedDown ? timeoutMs + 1 : timeoutMs);
}

function epollWait(thread: Thread, maskAddress: number): Outcome {
  if (thread.int(3) === 0) return REAL;
  const interests = [copyDescriptor(thread, thread.int(0)), POLL.IN];
  const untilNs = epollDeadline(thread);
  return awaitAny(thread, interests, untilNs, maskAddress, zeroOnTimeout);
}

/**
 * Go's runtime has one poller and never closes it, so one copy serves all of
 * its waits.
 */
function awaitPoller(thread: Thread): Wait {
  thread.process.poller ??= copyDescriptor(thread, thread.int(0));
  const interests = [thread.process.poller, POLL.IN];
  return {
    untilNs: epollDeadline(thread),
    isReady: () => isAnyReady(interests),
    finish: zeroOnTimeout,
  };
}

/** Returns the interests of `poll` or `ppoll`, and clears their results. */
function takePollInterests(thread: Thread): number[] {
  const count = Math.min(thread.int(1) >>> 0, MAX_FDS);
  const entries = thread.read(thread.long(0), POLLFD.size * count);
  const view = viewOf(entries);
  const interests: number[] = [];
  for (let at = 0; at < entries.length; at += POLLFD.size) {
    view.setUint16(at + POLLFD.returned, 0);
    const fd = view.getInt32(at + POLLFD.fd, true);
    if (fd < 0) continue;
    interests.push(
      copyDescriptor(thread, fd),
      view.getUint16(at + POLLFD.events, true),
    );
  }
  thread.write(thread.long(0), entries);
  return interests;
}

function copySelectInterests(thread: Thread): number[] {
  const count = Math.min(thread.int(0) >>> 0, MAX_FDS);
  return SELECT_SETS.flatMap(([position, event]) => {
    const set = thread.read(thread.long(position), Math.ceil(count / 8));
    const fds = listBits(set, count);
    return fds.flatMap((fd) => [copyDescriptor(thread, fd), event]);
  });
}

/**
 * Waits in a call whose timeout is in memory, where the kernel leaves the
 * remaining time.
 */
function awaitWithTimeout(
  thread: Thread,
  interests: readonly number[],
  [timeoutAddress, unit]: readonly [address: number, unit: number],
  maskAddress: number,
): Wait {
  const untilNs = readTimeout(thread, timeoutAddress, unit);
  return awaitAny(thread, interests, untilNs, maskAddress, (reason) => {
    if (timeoutAddress === 0) return REAL;
    writeLeft(thread, timeoutAddress, untilNs, unit);
    if (reason === "timeout") return REAL; // with no time left
    return (result) => {
      writeLeft(thread, timeoutAddress, untilNs, unit);
      return result;
    };
  });
}

export const POLL_CALLS: Handlers = {
  epoll_wait: (thread) => epollWait(thread, 0),
  epoll_pwait: (thread) =>
    thread.process.pollsInput
      ? awaitPoller(thread)
      : epollWait(thread, thread.long(4)),
  poll(thread) {
    const ms = thread.int(2);
    if (ms === 0) return REAL;
    const interests = takePollInterests(thread);
    return awaitAny(thread, interests, afterMs(thread, ms), 0, zeroOnTimeout);
  },
  ppoll(thread) {
    const timeout = [thread.long(2), TIMESPEC] as const;
    const interests = takePollInterests(thread);
    return awaitWithTimeout(thread, interests, timeout, thread.long(3));
  },
  select(thread) {
    const timeout = [thread.long(4), TIMEVAL] as const;
    return awaitWithTimeout(thread, copySelectInterests(thread), timeout, 0);
  },
  pselect6(thread) {
    const timeout = [thread.long(4), TIMESPEC] as const;
    const maskAddress = thread.wordAt(thread.long(5));
    return awaitWithTimeout(
      thread,
      copySelectInterests(thread),
      timeout,
      maskAddress,
    );
  },
};
