/**
 * Runs the workload's checker, which judges the clients' history, while a run
 * plays. Long checks are postponed so that they don't delay the page. The
 * "first break" is the first step of the run at which the checker fails.
 */
import type { Finding } from "../../lib/testing/sim/mod.ts";
import {
  findFailed,
  type FirstBreak,
  goToFirstBreak as searchFirstBreak,
  hasReply,
} from "./first_break.ts";
import type { ShownRun } from "./shown_run.ts";

/** The number of operations above which the checker would delay the page's next call. */
const LONG_HISTORY = 2000;
/** Up to this many operations, the checker runs each time the run advances. */
const SHORT_HISTORY = 300;

/** Keeps the checker's latest findings, and the first step at which it fails. */
export class Checker {
  /** The run. The page may show an earlier step than its simulation has reached. */
  readonly #run: ShownRun;
  #findings: Finding[] = [];
  /**
   * The simulated time for which the findings were computed, in ms, or
   * `undefined` if they are out of date.
   */
  #checkedMs: number | undefined;
  /** The latest time at which the checker is known to have passed. */
  #passedMs = 0;
  #isDue = false;
  /** Whether the search for the first break is done, even if it found none. */
  #hasSearched = false;
  #firstBreak: FirstBreak | undefined;

  constructor(run: ShownRun) {
    this.#run = run;
  }

  /** Whether a check was postponed because it takes long. */
  get isDue(): boolean {
    return this.#isDue;
  }

  /** The first step at which the checker fails, once it has been found. */
  get firstBreak(): FirstBreak | undefined {
    return this.#firstBreak;
  }

  /**
   * Whether the checker fails, but {@linkcode goToFirstBreak} has not searched
   * for the first break yet.
   */
  get needsSearch(): boolean {
    return !this.#run.isPast && !this.#hasSearched &&
      findFailed(this.#findings) !== undefined;
  }

  /**
   * Returns the latest findings, as they apply at a step. Before the first
   * break, failures are left out.
   */
  findingsAt(step: number): Finding[] {
    const isBeforeBreak = this.#firstBreak && step < this.#firstBreak.step;
    return isBeforeBreak
      ? this.#findings.filter(({ outcome }) => outcome !== "fail")
      : this.#findings;
  }

  /**
   * Runs the checker. Does nothing if the simulation is not at the shown step,
   * and postpones a long check unless `mayBeLong` is set.
   */
  update({ mayBeLong }: { mayBeLong?: boolean }): void {
    if (this.#run.isPast) return;
    const { simulation } = this.#run.playback;
    const { history, result, nowMs } = simulation;
    // The final check of a run that has ended is never postponed.
    const isRunning = result === undefined;
    const isLong = isRunning && history.length > LONG_HISTORY;
    const isChecked = this.#checkedMs !== undefined && nowMs <= this.#checkedMs;
    if (isLong && isChecked) return;
    this.#isDue = isLong && !mayBeLong;
    if (this.#isDue) return;
    this.#checkedMs = nowMs;
    this.#findings = simulation.verdicts();
    if (findFailed(this.#findings) === undefined) this.#notePass(nowMs);
  }

  /**
   * Runs the checker if a client has got a reply since a line of the trace, and
   * returns whether it fails. That lets the run stop before the page shows
   * more. Above `SHORT_HISTORY` operations, or once the first break has been
   * searched for, it returns `false` and leaves the check to {@linkcode update}.
   */
  checkForFailureSince(line: number): boolean {
    const { playback, state: { events, nowMs, operations } } = this.#run;
    if (this.#hasSearched || operations > SHORT_HISTORY) return false;
    if (!hasReply(playback.trace.slice(line, events))) return false;
    if (this.#fails()) return true;
    this.#notePass(nowMs);
    return false;
  }

  /**
   * Returns whether the checker fails. The first time it does, this also moves
   * the run back to the first break.
   */
  async goToFirstBreak(): Promise<boolean> {
    if (!this.#fails()) return false;
    if (this.#hasSearched) return true;
    const run = this.#run;
    this.#firstBreak = await searchFirstBreak(
      run.playback,
      (to) => run.goTo(to).then(() => run.sync()),
      this.#passedMs,
    );
    this.#hasSearched = true;
    return true;
  }

  /**
   * Discards what is known about later steps. Call it when the run has changed
   * after the current step.
   */
  forgetLater(): void {
    const { steps, nowMs } = this.#run.playback.simulation;
    this.#passedMs = Math.min(this.#passedMs, nowMs);
    this.#checkedMs = undefined;
    const keepsBreak = this.#firstBreak && this.#firstBreak.step <= steps;
    if (keepsBreak) return;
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
