/** Runs the workload's checker while a run plays, without delaying the page. */
import type { Finding } from "../../lib/testing/sim/mod.ts";
import {
  findFailed,
  type FirstBreak,
  goToFirstBreak,
  hasReply,
} from "./first_break.ts";
import type { ShownRun } from "./shown_run.ts";

/** The number of operations above which the checker would delay the page's next call. */
const LONG_HISTORY = 2000;
/** The number of operations up to which the checker may run after each slice of the run. */
const SHORT_HISTORY = 300;

/** Keeps the checker's latest findings, and the first step at which it fails. */
export class Checker {
  readonly #run: ShownRun;
  #findings: Finding[] = [];
  /** The time of the findings, in ms. */
  #checkedMs = -1;
  /** The latest time at which the checker is known to have passed. */
  #passedMs = 0;
  #isDue = false;
  #hasSearched = false;
  #firstBreak: FirstBreak | undefined;

  constructor(run: ShownRun) {
    this.#run = run;
  }

  /** Whether a check was put off, because it takes long. */
  get isDue(): boolean {
    return this.#isDue;
  }

  /** The first step at which the checker fails, once it has been found. */
  get firstBreak(): FirstBreak | undefined {
    return this.#firstBreak;
  }

  /** Whether the checker fails, and {@linkcode goToFirstBreak} has yet to find out since when. */
  get needsSearch(): boolean {
    return !this.#run.isPast && !this.#hasSearched &&
      findFailed(this.#findings) !== undefined;
  }

  /** Returns the latest findings, without failures that only come after a step. */
  findingsAt(step: number): Finding[] {
    const isBeforeBreak = this.#firstBreak && step < this.#firstBreak.step;
    return isBeforeBreak
      ? this.#findings.filter(({ outcome }) => outcome !== "fail")
      : this.#findings;
  }

  /** Updates the findings, unless the simulation is elsewhere, or that takes too long. */
  update({ mayBeLong }: { mayBeLong?: boolean }): void {
    if (this.#run.isPast) return;
    const { simulation } = this.#run.playback;
    const { history, result, nowMs } = simulation;
    const isLong = history.length > LONG_HISTORY && result === undefined;
    if (isLong && nowMs <= this.#checkedMs) return;
    this.#isDue = isLong && !mayBeLong;
    if (this.#isDue) return;
    this.#checkedMs = nowMs;
    this.#findings = simulation.verdicts();
    if (findFailed(this.#findings) === undefined) this.#notePass(nowMs);
  }

  /**
   * Whether the checker fails after the replies since a line of the trace, so that the
   * run can stop before the page shows more. In a long run, the panels notice it later.
   */
  failsSince(line: number): boolean {
    const { playback, state: { events, nowMs, operations } } = this.#run;
    if (this.#hasSearched || operations > SHORT_HISTORY) return false;
    if (!hasReply(playback.trace.slice(line, events))) return false;
    if (this.#fails()) return true;
    this.#notePass(nowMs);
    return false;
  }

  /** Goes back to the first step at which the checker fails, only once. Returns whether it fails. */
  async goToFirstBreak(): Promise<boolean> {
    if (!this.#fails()) return false;
    if (this.#hasSearched) return true;
    const run = this.#run;
    this.#firstBreak = await goToFirstBreak(
      run.playback,
      (to) => run.goTo(to).then(() => run.sync()),
      this.#passedMs,
    );
    this.#hasSearched = true;
    return true;
  }

  /** Forgets all about later steps. Call it when the run has changed after the current one. */
  forgetLater(): void {
    const { steps, nowMs } = this.#run.playback.simulation;
    this.#passedMs = Math.min(this.#passedMs, nowMs);
    this.#checkedMs = -1;
    if (this.#firstBreak && this.#firstBreak.step <= steps) return;
    this.#firstBreak = undefined;
    this.#hasSearched = false;
  }

  #fails(): boolean {
    return findFailed(this.#run.playback.simulation.verdicts()) !== undefined;
  }

  #notePass(nowMs: number): void {
    this.#passedMs = Math.max(this.#passedMs, nowMs);
  }
}
