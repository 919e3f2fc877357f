/** System calls that read the time, or sleep. */
import { ERRNO, longs } from "../linux.ts";
import type { Wait } from "../outcome.ts";
import type { Thread } from "../tasks.ts";
import type { Handlers } from "./handler.ts";
import {
  ABSOLUTE,
  isWallClock,
  readDeadline,
  readNs,
  readTimeout,
  SLACK_NS,
  TIMESPEC,
  TIMEVAL,
  writeLeft,
  writeNs,
} from "./time_values.ts";

/**
 * Makes a thread wait until a time, or until a signal interrupts it.
 *
 * @param leftAddress The address for the time that is left after a signal, or 0.
 */
function sleep(thread: Thread, untilNs: number, leftAddress: number): Wait {
  return {
    untilNs: Math.max(untilNs, thread.node.clock.ns + SLACK_NS),
    finish(reason) {
      if (reason === "timeout") return 0;
      writeLeft(thread, leftAddress, untilNs, TIMESPEC);
      return -ERRNO.EINTR;
    },
  };
}

export const CLOCK_CALLS: Handlers = {
  nanosleep(thread) {
    const ns = readNs(thread, thread.long(0), TIMESPEC);
    return thread.process.goMonitor?.waitOf(thread, ns) ??
      sleep(thread, thread.node.clock.ns + ns, thread.long(1));
  },
  clock_nanosleep(thread) {
    const timeoutAddress = thread.long(2);
    if (thread.int(1) & ABSOLUTE) {
      const isWall = isWallClock(thread.int(0));
      return sleep(thread, readDeadline(thread, timeoutAddress, isWall), 0);
    }
    return sleep(thread, readTimeout(thread, timeoutAddress), thread.long(3));
  },
  sched_yield(thread) {
    thread.hasYielded = true;
    return 0;
  },
  clock_gettime(thread) {
    const { clock } = thread.node;
    const ns = isWallClock(thread.int(0)) ? clock.readWall() : clock.read();
    writeNs(thread, thread.long(1), ns, TIMESPEC);
    return 0;
  },
  gettimeofday(thread) {
    writeNs(thread, thread.long(0), thread.node.clock.readWall(), TIMEVAL);
    thread.write(thread.long(1), longs(0)); // the time zone: UTC
    return 0;
  },
  time(thread) {
    const seconds = Number(thread.node.clock.readWall() / 1_000_000_000n);
    thread.write(thread.long(0), longs(seconds));
    return seconds;
  },
};
