/** Keeps the panels up to date, and reacts to the errors that they report. */
import type { Failure } from "../../failure.ts";
import type { Frame } from "../../frame.ts";
import type { Panels } from "../../panels.ts";
import { type Point, pointOf } from "../../protocol.ts";
import {
  codeError,
  frame,
  type Notice,
  notice,
  panels,
  playing,
  reachedMs,
  soughtMs,
} from "../model.ts";
import { refreshSelectedMessage, remote, trackRun } from "./connection.ts";
import { endNotice, isAboutCode, showCodeError } from "./notices.ts";
import { createPanelQuery } from "./panel_query.ts";

/** The interval at which the panels are updated while the run plays, in ms. */
const INTERVAL_MS = 500;
/** A slow check may run once the user has done nothing for this many ms. */
const IDLE_MS = 2000;

/**
 * The functions that move the run. They are passed in to avoid an import cycle,
 * because they also update the panels.
 */
export interface RunControls {
  pause(): void;
  seek(to: Point): Promise<void>;
  showWhenReady(next: Promise<Frame>): Promise<Frame | undefined>;
  showFailure(error: unknown): Promise<void>;
}

/** Asks the worker for the panels, with at most one call at a time. */
export class PanelUpdater {
  /** The first frame of a run that was opened at the time in its link. */
  linkedFrame: Frame | undefined;
  readonly #controls: RunControls;
  /** The `performance.now()` at which the last update began. */
  #updatedAt = 0;
  #pending: Promise<void> | undefined;
  /** Whether another update was requested during the pending one. */
  #isStale = false;
  /** Whether the worker is preparing for fast seeking. */
  #isPreparing = false;
  /** Identifies the last error in the user's code, so that it pauses the run only once. */
  #lastErrorKey: string | undefined;

  constructor(controls: RunControls) {
    this.#controls = controls;
  }

  /** Resolves when the current update has ended; `undefined` if there is none. */
  get pending(): Promise<void> | undefined {
    return this.#pending;
  }

  /** Whether it is time to update the panels of a playing run. */
  get isDue(): boolean {
    return performance.now() - this.#updatedAt > INTERVAL_MS;
  }

  /**
   * Forgets the last error in the user's code, so that the same error pauses
   * the next run too.
   */
  forgetError(): void {
    this.#lastErrorKey = undefined;
  }

  /**
   * Asks the worker for the panels, and shows them. If an update is already
   * under way, another one follows it, unless the run is playing by then.
   *
   * @param options.mayBeLong Whether the workload's checker may run even if it
   * takes long.
   */
  async refresh({ mayBeLong = false } = {}): Promise<void> {
    this.#isStale = this.#pending !== undefined;
    if (this.#pending || frame.value === undefined) return;
    const update = Promise.withResolvers<void>();
    this.#pending = update.promise;
    this.#updatedAt = performance.now();
    const isCurrent = trackRun();
    const { step } = frame.value;
    try {
      const query = { ...createPanelQuery(), mayBeLong };
      const next = await remote.call("panels", query);
      if (isCurrent()) await this.#show(next);
    } catch (error) {
      this.#isStale = false; // another update would fail in the same way
      if (isCurrent()) await this.#controls.showFailure(error);
    } finally {
      this.#pending = undefined;
      update.resolve();
    }
    if (playing.value) return; // a later frame causes the next update
    const hasMoved = frame.value?.step !== step;
    if (this.#isStale || hasMoved) this.refresh();
    else await this.#useIdleTime(isCurrent);
  }

  async #show(next: Panels): Promise<void> {
    panels.value = next;
    const error = next.codeError;
    const errorKey = error ? `${error.line} ${error.message}` : undefined;
    const isNewError = errorKey !== this.#lastErrorKey;
    this.#lastErrorKey = errorKey;
    if (error && isNewError) await this.#stopAt(error);
    if (next.breaks) await this.#goToFirstWrongAnswer();
    await refreshSelectedMessage();
  }

  /**
   * Pauses, and shows an error in the user's code. At a high speed, the run has
   * already passed the error, so it goes back.
   */
  async #stopAt(error: Failure): Promise<void> {
    const { atMs } = error;
    const nowMs = frame.value?.nowMs ?? 0;
    const isPast = playing.value && atMs !== undefined && atMs < nowMs;
    this.#controls.pause();
    if (isPast) await this.#controls.seek({ atMs });
    showCodeError(error);
  }

  /**
   * Lets the worker search for the first wrong answer, which may take some
   * seconds, and goes there. A run that was opened from a link returns to the
   * link's time afterwards.
   */
  async #goToFirstWrongAnswer(): Promise<void> {
    playing.value = false;
    const linked = frame.value === this.linkedFrame ? frame.value : undefined;
    const before = notice.value;
    const searching = searchNotice();
    notice.value = searching;
    soughtMs.value = linked?.nowMs;
    const atWrongAnswer = await this.#controls.showWhenReady(
      remote.call("goToBreak"),
    );
    // Forget how far the run had played past the answer, because that depends
    // on the machine's speed.
    if (atWrongAnswer !== undefined) reachedMs.value = atWrongAnswer.nowMs;
    endSearchNotice(searching, before);
    if (linked === undefined) return;
    await this.#controls.seek(pointOf(linked));
    if (linked.ended) notice.value ??= endNotice(linked);
  }

  /**
   * While the run is paused, lets the worker prepare for fast seeking, and then
   * run a slow check that was postponed.
   */
  async #useIdleTime(isCurrent: () => boolean): Promise<void> {
    if (this.#isPreparing) return;
    const isIdle = () => isCurrent() && !playing.value;
    this.#isPreparing = true;
    let hasWorked = false;
    try {
      while (isIdle() && await remote.call("prepare")) hasWorked = true;
    } catch (error) {
      if (isCurrent()) await this.#controls.showFailure(error);
    } finally {
      this.#isPreparing = false;
    }
    // Preparing moves the simulation, so the panels may have been computed at
    // another step.
    if (hasWorked && isIdle()) await this.refresh();
    else this.#scheduleSlowCheck(isIdle);
  }

  /** Runs a postponed check after `IDLE_MS`, unless the run moves meanwhile. */
  #scheduleSlowCheck(isIdle: () => boolean): void {
    if (!panels.value?.isCheckDue || playing.value) return;
    const step = frame.value?.step;
    setTimeout(() => {
      const hasStayed = isIdle() && frame.value?.step === step;
      if (hasStayed) this.refresh({ mayBeLong: true });
    }, IDLE_MS);
  }
}

/** Returns the notice that is shown during the search for the first wrong answer. */
function searchNotice(): Notice {
  // `isOwn` marks the checks of the workload, as opposed to those of the library.
  const verdict = panels.value?.verdicts.find(({ isOwn, outcome }) =>
    isOwn && outcome === "broken"
  );
  return {
    tone: "plain",
    text: verdict?.said ?? "Some answers are wrong",
    details: ["Looking for the first wrong answer…"],
  };
}

/**
 * Decides what to show after the search. Usually, a notice about the wrong
 * answer has replaced `searching`, and stays.
 *
 * @param before The notice from before the search.
 */
function endSearchNotice(searching: Notice, before: Notice | undefined): void {
  const isStillShown = notice.value === searching;
  // An error in the code takes precedence, because it explains the wrong answer.
  if (isStillShown || isAboutCode(before)) {
    notice.value = before;
  } else {
    // Any error in the code happened after the wrong answer.
    codeError.value = undefined;
  }
}
