/**
 * Lets an interpreter start in no virtual time. To find the source line of each
 * message, Gyre repeats a failed run with an observer loaded into the
 * interpreter. Loading that takes many system calls. If they took time, all
 * timers of the node would shift, and the repeated run would differ from the
 * failed run.
 */
import { READING_NS } from "../node_clock.ts";
import type { Vdso } from "./vdso.ts";

/**
 * The free start ends after this many stops at system calls, so that time
 * passes in a program that polls.
 */
export const MAX_FREE_STOPS = 5000;
/**
 * The clock must still move, as a program may expect two readings to differ.
 */
export const FREE_READING_NS = 1;

/** Tracks whether a node is still in its free start. */
export class FreeStart {
  readonly #vdso: Pick<Vdso, "setReadingNs">;
  #stopsLeft = 0;
  #hasBegun = false;

  constructor(vdso: Pick<Vdso, "setReadingNs">) {
    this.#vdso = vdso;
  }

  /** Begins the free start. Only a node's first interpreter gets one. */
  begin(): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    this.#stopsLeft = MAX_FREE_STOPS;
    this.#vdso.setReadingNs(FREE_READING_NS);
  }

  /** Counts a stop, and returns whether it takes no time. */
  takeStop(): boolean {
    if (this.#stopsLeft > 1) this.#stopsLeft--;
    else this.end();
    return this.#stopsLeft > 0;
  }

  /** Ends the free start. Call this when all threads of the node wait. */
  end(): void {
    if (this.#stopsLeft > 0) this.#vdso.setReadingNs(READING_NS);
    this.#stopsLeft = 0;
  }
}
