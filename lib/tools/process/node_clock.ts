/** The clocks of a node in virtual time. */
import type { ClockFault } from "./machine.ts";

/**
 * The monotonic clock at the start of a test, in ns: the machine has been up
 * for a while.
 */
const UPTIME_NS = 1000e9;

/**
 * Each reading moves a clock by this much, in ns. It stands for the work since
 * the last one, which Gyre may not see. It is not round, so that the last
 * digits change, too.
 */
export const READING_NS = 1009;
/** The time that a system call takes, in ns. */
export const CALL_NS = 3000;

/**
 * Returns the default date of virtual time, such as "2026-12-01". Nodes see
 * real files, and on a date in the future, tools such as `go` and `cargo` would
 * empty their caches.
 */
export function firstOfMonth(): string {
  return `${new Date().toISOString().slice(0, "YYYY-MM".length)}-01`;
}

/** A monotonic clock and a wall clock, which follow the time of a test. */
export class NodeClock {
  /**
   * The monotonic clock, in whole ns. A node that runs moves it ahead of the
   * test, which then catches up.
   */
  ns: number = UPTIME_NS;
  /** The wall clock minus the monotonic clock, in ns. */
  wallOffsetNs: bigint;
  /** The time of the test at which the node's latest slice has started, in µs. */
  sliceUs = 0;
  readonly #startMs: number;
  #rate = 1;
  /**
   * The time of the test at which the rate last changed, and the clock at that
   * time.
   */
  #baseUs = 0;
  #baseNs = UPTIME_NS;

  /**
   * @param startMs The wall clock at the start of the test, in ms since 1970.
   */
  constructor(startMs: number) {
    this.#startMs = startMs;
    this.wallOffsetNs = wallOffset(startMs);
  }

  /** Reads the monotonic clock, which moves it by {@linkcode READING_NS}. */
  read(): number {
    this.ns += READING_NS;
    return this.ns;
  }

  /** Reads the wall clock, in ns since 1970. */
  readWall(): bigint {
    return BigInt(this.read()) + this.wallOffsetNs;
  }

  /** Moves the clock forward to a time of the test, plus a fraction of a µs. */
  advanceTo(us: number, extraNs: number): void {
    this.sliceUs = us;
    this.ns = Math.max(this.ns, this.#nsAt(us) + extraNs);
  }

  /** Returns the first time of the test at which the clock shows `ns`. */
  usAt(ns: number): number {
    return this.#baseUs + Math.ceil((ns - this.#baseNs) / 1000 / this.#rate);
  }

  /** Changes the clocks at a time of the test. */
  set(us: number, { rate, offsetMs }: ClockFault): void {
    this.#baseNs = this.#nsAt(us);
    this.#baseUs = us;
    this.#rate = rate;
    this.wallOffsetNs = wallOffset(this.#startMs + offsetMs);
  }

  #nsAt(us: number): number {
    return this.#baseNs + Math.ceil((us - this.#baseUs) * 1000 * this.#rate);
  }
}

function wallOffset(startMs: number): bigint {
  return BigInt(Math.round(startMs)) * 1_000_000n - BigInt(UPTIME_NS);
}
