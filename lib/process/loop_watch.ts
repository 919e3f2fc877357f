/** Notices an endless loop that makes system calls, as each loop does that allocates memory. */
import { EndlessLoop, type Guest } from "./guest.ts";

/** A guest may use this much CPU time without output, in ms. Before its first output, it may be compiling itself. */
const MAX_SILENT_MS = 10_000;
const MAX_STARTING_MS = 60_000;
/** The count restarts after this much virtual time, in µs. A loop that lets time pass faster can be simulated. */
const PERIOD_US = 1e6;
/** Reading CPU time is slow, so it counts only after this much real time, in ms. */
const UNMEASURED_MS = 100;
/** A guest that has used this much CPU time without output may be the reason for a stall, in ms. */
const SUSPECT_MS = 500;

/** Adds up the CPU time that a guest uses without output. A busy machine makes no difference. */
export class LoopWatch {
  readonly #guest: Guest;
  readonly #isStalled: (() => boolean) | undefined;
  #maxMs = MAX_STARTING_MS;
  #untilUs = 0;
  #realMs = 0;
  #cpuMs = 0;

  /** @param isStalled Called while the guest computes. Returns whether the search has run out of patience. */
  constructor(guest: Guest, isStalled?: () => boolean) {
    this.#guest = guest;
    this.#isStalled = isStalled;
  }

  /** Whether the guest has been computing without output. */
  get isComputing(): boolean {
    return this.#realMs >= UNMEASURED_MS;
  }

  /** Notes that the guest has written to stdout. */
  wentOn(): void {
    this.#maxMs = MAX_SILENT_MS;
    this.#untilUs = 0;
  }

  /**
   * Calls {@linkcode Guest.run}.
   *
   * @throws {EndlessLoop}
   */
  run(calls: number, nowUs: number): number | undefined {
    this.#restartIfDue(nowUs);
    const guest = this.#guest;
    const cpuMs = this.isComputing ? guest.cpuMs?.() : undefined;
    const startMs = performance.now();
    const untilNs = guest.run(calls);
    this.#realMs += performance.now() - startMs;
    // The sum falls when one of its processes ends.
    if (cpuMs !== undefined) this.#cpuMs += Math.max(0, guest.cpuMs!() - cpuMs);
    this.#restartIfDue(nowUs);
    if (this.#cpuMs >= this.#maxMs) {
      this.#giveUp("test it in real time, with gyre test");
    }
    if (this.isComputing && this.#isStalled?.() && this.#cpuMs >= SUSPECT_MS) {
      this.#giveUp("raise --stall-seconds");
    }
    return untilNs;
  }

  #restartIfDue(nowUs: number): void {
    if (nowUs < this.#untilUs) return;
    this.#untilUs = nowUs + PERIOD_US;
    this.#realMs = this.#cpuMs = 0;
  }

  #giveUp(ifSlow: string): never {
    throw new EndlessLoop(
      `computes for ${
        Math.round(this.#cpuMs / 1000)
      } s without sending a message`,
      `Look for a loop that never ends. If the node is only slow, ${ifSlow}`,
    );
  }
}
