/** Reads and writes `timespec` and `timeval` in a thread's memory. */
import { getLong, longs } from "../linux.ts";
import type { Thread } from "../tasks.ts";

/** The unit of the fraction in a `timespec`, in ns. */
export const TIMESPEC = 1;
/** The unit of the fraction in a `timeval`, in ns. */
export const TIMEVAL = 1000;
/** The size of either structure, in bytes. */
export const TIME_SIZE = 16;
/** The flag of `clock_nanosleep` and of timers for an absolute time. */
export const ABSOLUTE = 1;
/** No timeout is shorter than Linux's default timer slack, in ns. */
export const SLACK_NS = 50_000;
const [CLOCK_REALTIME, CLOCK_REALTIME_COARSE] = [0, 5];

/**
 * Whether a clock's id means the wall clock. All others are the monotonic
 * clock.
 */
export function isWallClock(id: number): boolean {
  return id === CLOCK_REALTIME || id === CLOCK_REALTIME_COARSE;
}

/** Reads a structure with the given unit, and returns its value in ns. */
export function readNs(thread: Thread, address: number, unit: number): number {
  const value = thread.peek(address, TIME_SIZE);
  return getLong(value, 0) * 1e9 + getLong(value, 8) * unit;
}

/** Writes a time in ns as a structure with the given unit. */
export function writeNs(
  thread: Thread,
  address: number,
  ns: number | bigint,
  unit: number,
): void {
  const whole = BigInt(ns);
  const fraction = Math.floor(Number(whole % 1_000_000_000n) / unit);
  thread.write(address, longs(Number(whole / 1_000_000_000n), fraction));
}

/**
 * Reads a duration, and returns its end on the monotonic clock; `Infinity` if
 * the address is 0.
 */
export function readTimeout(
  thread: Thread,
  address: number,
  unit: number = TIMESPEC,
): number {
  if (address === 0) return Infinity;
  return thread.node.clock.ns + readNs(thread, address, unit);
}

/**
 * Reads an absolute time, and converts it to the monotonic clock; `Infinity` if
 * the address is 0.
 */
export function readDeadline(
  thread: Thread,
  address: number,
  isWall: boolean,
): number {
  if (address === 0) return Infinity;
  const value = thread.peek(address, TIME_SIZE);
  const ns = value.getBigInt64(0, true) * 1_000_000_000n +
    value.getBigInt64(8, true);
  return Number(isWall ? ns - thread.node.clock.wallOffsetNs : ns);
}

/** Writes the time that is left until `untilNs`. */
export function writeLeft(
  thread: Thread,
  address: number,
  untilNs: number,
  unit: number,
): void {
  const leftNs = untilNs === Infinity ? 0 : untilNs - thread.node.clock.ns;
  writeNs(thread, address, Math.max(0, leftNs), unit);
}
