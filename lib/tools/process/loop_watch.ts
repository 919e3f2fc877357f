/**
 * Notices an endless loop that makes system calls, for example to allocate
 * memory, to log or to read the clock. It watches a guest: a program that runs
 * in virtual time, a slice at a time. "Output" means messages on stdout, and
 * "log" means stderr.
 *
 * A guest counts as looping if it exceeds one of three limits without output:
 * on its CPU time, on the size of its log, or on the time for which it ignores a
 * request. Lower thresholds only mark it as a suspect, to explain a failure.
 */
import { EndlessLoop, type Guest } from "./guest.ts";
import type { ProcessOptions } from "./machine.ts";

/** The CPU time that a guest may use without output, in ms. */
const MAX_SILENT_MS = 10_000;
/**
 * The CPU time that a guest may use before its first output, when it may be
 * compiling itself, in ms.
 */
const MAX_STARTING_MS = 60_000;
/**
 * The count of CPU time restarts after this much virtual time, in µs. A guest
 * that gets this far within the CPU limit is slow, but doesn't block the test.
 */
const CPU_PERIOD_US = 1e6;
/**
 * Reading CPU time is slow, so it counts only after this much real time, in ms.
 */
const UNMEASURED_MS = 100;
/**
 * A guest that has used this much CPU time without output may be the reason for
 * a stall, in ms.
 */
const SUSPECT_CPU_MS = 500;
/** A guest may log this much without output, unless it waits in between. */
const MAX_LOGGED_BYTES = 32e6;
/** The same limit in lines. Short lines cost much real time for their size. */
const MAX_LOGGED_LINES = 2e6;
/** A guest may log this much in one `CPU_PERIOD_US`, even if it waits in between. */
const MAX_PERIOD_LOG_BYTES = 200e6;
/**
 * The count of logged bytes restarts after this much virtual time, in µs, so a
 * node that polls may keep a modest log.
 */
const LOG_PERIOD_US = 10e6;
/**
 * A guest that has ignored a request for this long may already be in its loop,
 * in µs.
 */
const SUSPECT_IGNORED_US = 5000;
/** A guest that has logged this many bytes may already be in its loop. */
const SUSPECT_BYTES = 100_000;
/**
 * A guest spins once it has neither waited nor sent a message for this long, in
 * µs.
 */
const SPIN_US = 500_000;
/**
 * A guest that spins may ignore a request for this long, in µs. Its client has
 * given up by then.
 */
const MAX_IGNORED_US = 6e6;
/**
 * A longer gap between two runs of a busy guest is a pause, and counts only
 * this much, in µs.
 */
const MAX_GAP_US = 100_000;
/**
 * The number of replies during set-up: to "init" and "topology". A guest that
 * still waits after them doesn't poll by design.
 */
const SET_UP_OUTPUTS = 2;

/** The next step for a guest in an endless loop. */
export const LOOK_FOR_LOOP = "Look for a loop that never ends";

type WatchOptions = Pick<ProcessOptions, "checkForStall" | "hasRequest">;

/**
 * Runs a guest, and checks the limits after each run. None of them is in real
 * time, so a busy machine doesn't make a guest fail.
 */
export class LoopWatch {
  readonly #guest: Guest;
  readonly #options: WatchOptions;
  /** The time of the guest's latest run. */
  #nowUs = 0;
  /** The time at which the count of CPU time restarts. */
  #periodEndUs = 0;
  /** The real time that the guest has used in the present period. */
  #realMs = 0;
  /** The CPU time that the guest has used in the present period. */
  #cpuMs = 0;
  /** The size of the guest's log since it last waited or sent a message. */
  #loggedBytes = 0;
  /** The number of lines in those bytes. */
  #loggedLines = 0;
  /** The time at which the guest logged the first of those bytes. */
  #loggedSinceUs = 0;
  /** The size of the guest's log in the present period. */
  #periodLogBytes = 0;
  /** The time for which the guest has been busy while a request was waiting. */
  #ignoredUs = 0;
  /** The number of the guest's writes to stdout. */
  #outputs = 0;
  /** The time of the guest's last write to stdout. */
  #outputUs = 0;
  /** Whether the guest has shown that it normally waits, instead of polling. */
  #hasWaitedAfterSetUp = false;
  /** The end of the guest's last wait; `Infinity` while it waits. */
  #busySinceUs = Infinity;

  constructor(guest: Guest, options: WatchOptions) {
    this.#guest = guest;
    this.#options = options;
  }

  /** Whether the guest's latest run has ended in a wait of its own choice. */
  get isWaiting(): boolean {
    return this.#busySinceUs === Infinity;
  }

  /** Whether the guest has been computing without output. */
  get isComputing(): boolean {
    return this.#realMs >= UNMEASURED_MS;
  }

  /**
   * Whether the guest may already be in a loop. Input that arrives now can't
   * be the cause of that loop.
   */
  get isOccupied(): boolean {
    return this.#loggedBytes > SUSPECT_BYTES ||
      this.#ignoredUs > SUSPECT_IGNORED_US ||
      this.isComputing;
  }

  /**
   * Whether the guest seems to be in a loop: it has fallen silent, or it used to
   * wait and no longer does. In the second case, its other threads may have
   * gone on sending.
   */
  get isSpinning(): boolean {
    if (this.#fellSilent) return true;
    const isBusyForLong = this.#nowUs > this.#busySinceUs + SPIN_US;
    return this.#hasWaitedAfterSetUp && isBusyForLong;
  }

  /**
   * Whether the guest has sent nothing since about the time when it stopped
   * waiting. A guest that polls by design goes on sending.
   */
  get #fellSilent(): boolean {
    if (this.#outputs === 0) return false;
    const stoppedSendingEarly = this.#outputUs < this.#busySinceUs + SPIN_US;
    const silentSinceUs = Math.max(this.#outputUs, this.#busySinceUs);
    return stoppedSendingEarly && this.#nowUs > silentSinceUs + SPIN_US;
  }

  /** Notes that the guest has written to stderr. */
  recordLog(bytes: number, lines = 0): void {
    if (this.#nowUs > this.#loggedSinceUs + LOG_PERIOD_US) {
      this.#loggedBytes = 0;
    }
    if (this.#loggedBytes === 0) {
      this.#loggedSinceUs = this.#nowUs;
      this.#loggedLines = 0;
    }
    this.#loggedLines += lines;
    this.#loggedBytes += bytes;
    this.#periodLogBytes += bytes;
  }

  /** Notes that the guest has written to stdout. */
  recordOutput(): void {
    this.#outputs++;
    this.#outputUs = this.#nowUs;
    this.#resetSilence();
    this.#endPeriod();
  }

  /**
   * Resets the counts of logged bytes and ignored time, because the guest has
   * waited or sent a message.
   */
  #resetSilence(): void {
    this.#loggedBytes = 0;
    this.#loggedLines = 0;
    this.#ignoredUs = 0;
  }

  /**
   * Makes the count of CPU time restart at the next check, so that the run
   * which has sent a message doesn't count.
   */
  #endPeriod(): void {
    this.#periodEndUs = 0;
  }

  /**
   * Calls {@linkcode Guest.run}.
   *
   * @throws {EndlessLoop}
   */
  run(calls: number, nowUs: number): number | undefined {
    this.#startPeriodIfDue(nowUs);
    this.#recordRunStart(nowUs);
    const untilNs = this.#runTimed(calls);
    this.#startPeriodIfDue(nowUs); // output during the run has ended the period
    // A wait that Gyre imposes can also occur in the middle of a loop.
    const waitsByChoice = untilNs !== undefined && !this.#guest.isHeldUp?.();
    if (waitsByChoice) this.#recordWait();
    this.#checkLimits();
    return untilNs;
  }

  #recordRunStart(nowUs: number): void {
    const wasBusy = this.#busySinceUs < nowUs;
    if (wasBusy && this.#options.hasRequest?.()) {
      this.#ignoredUs += Math.min(nowUs - this.#nowUs, MAX_GAP_US);
    }
    this.#nowUs = nowUs;
    this.#busySinceUs = Math.min(this.#busySinceUs, nowUs);
  }

  #recordWait(): void {
    this.#busySinceUs = Infinity;
    this.#hasWaitedAfterSetUp = this.#outputs >= SET_UP_OUTPUTS;
    this.#resetSilence();
  }

  /** Runs the guest, and adds up the real time and CPU time that it uses. */
  #runTimed(calls: number): number | undefined {
    const guest = this.#guest;
    const cpuBeforeMs = this.isComputing ? guest.cpuMs?.() : undefined;
    const startMs = performance.now();
    const untilNs = guest.run(calls);
    this.#realMs += performance.now() - startMs;
    if (cpuBeforeMs !== undefined && guest.cpuMs) {
      // A guest's CPU time falls when one of its processes ends.
      this.#cpuMs += Math.max(0, guest.cpuMs() - cpuBeforeMs);
    }
    return untilNs;
  }

  /**
   * Gives up on a guest that has exceeded a limit.
   *
   * @throws {EndlessLoop}
   */
  #checkLimits(): void {
    const hasLoggedTooMuch = this.#loggedBytes > MAX_LOGGED_BYTES;
    if (hasLoggedTooMuch || this.#loggedLines > MAX_LOGGED_LINES) {
      const amount = hasLoggedTooMuch
        ? `${MAX_LOGGED_BYTES / 1e6} MB`
        : `${MAX_LOGGED_LINES / 1e6} million lines`;
      throw new EndlessLoop(
        `logs ${amount} without waiting or sending a message`,
        LOOK_FOR_LOOP,
      );
    }
    if (this.#periodLogBytes > MAX_PERIOD_LOG_BYTES) {
      const megabytes = MAX_PERIOD_LOG_BYTES / 1e6;
      throw new EndlessLoop(
        `logs ${megabytes} MB in a second without sending a message`,
        LOOK_FOR_LOOP,
      );
    }
    if (this.#ignoredUs > MAX_IGNORED_US && this.#fellSilent) {
      const seconds = MAX_IGNORED_US / 1e6;
      throw new EndlessLoop(
        `runs for ${seconds} s after a request without waiting or sending a message`,
        LOOK_FOR_LOOP,
      );
    }
    const maxCpuMs = this.#outputs > 0 ? MAX_SILENT_MS : MAX_STARTING_MS;
    if (this.#cpuMs >= maxCpuMs) {
      this.#failAsTooSlow("test it in real time, with gyre test");
    }
    const isStalled = this.isComputing && this.#options.checkForStall?.();
    if (isStalled && this.#cpuMs >= SUSPECT_CPU_MS) {
      this.#failAsTooSlow("raise --stall-seconds");
    }
  }

  #startPeriodIfDue(nowUs: number): void {
    if (nowUs < this.#periodEndUs) return;
    this.#periodEndUs = nowUs + CPU_PERIOD_US;
    this.#realMs = 0;
    this.#periodLogBytes = 0;
    this.#cpuMs = 0;
  }

  /**
   * Reports that the guest has computed for too long.
   *
   * @param ifSlow The advice for a node that is correct but slow.
   */
  #failAsTooSlow(ifSlow: string): never {
    const seconds = Math.round(this.#cpuMs / 1000);
    throw new EndlessLoop(
      `computes for ${seconds} s without sending a message`,
      `${LOOK_FOR_LOOP}. If the node is only slow, ${ifSlow}`,
    );
  }
}
