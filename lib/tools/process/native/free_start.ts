/**
 * Lets an interpreter start in no virtual time. Its observer runs inside it, and takes
 * many system calls to load. Those would delay all timers of the node, so that the
 * run that looks for source lines would differ from the run that has failed.
 */
import { READING_NS } from "../node_clock.ts";
import type { Vdso } from "./vdso.ts";

/** A start ends after this many stops, so that time passes in a program that polls. */
const MAX_STOPS = 5000;
/** The clock must still move, as a program may expect two readings to differ. */
const FREE_READING_NS = 1;

export class FreeStart {
  readonly #vdso: Pick<Vdso, "setReadingNs">;
  #stopsLeft = 0;
  #hasBegun = false;

  constructor(vdso: Pick<Vdso, "setReadingNs">) {
    this.#vdso = vdso;
  }

  /** Called when the node starts an interpreter. Only the first one is free. */
  begin(): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    this.#stopsLeft = MAX_STOPS;
    this.#vdso.setReadingNs(FREE_READING_NS);
  }

  /** Counts a stop, and returns whether it takes no time. */
  takeStop(): boolean {
    if (this.#stopsLeft > 1) this.#stopsLeft--;
    else this.end();
    return this.#stopsLeft > 0;
  }

  /** Called when all threads of the node wait. */
  end(): void {
    if (this.#stopsLeft > 0) this.#vdso.setReadingNs(READING_NS);
    this.#stopsLeft = 0;
  }
}
