/** Gets frames from the worker and shows them: loading, seeking, and recovering from failures. */
import type { Intervention } from "../../../lib/testing/sim/mod.ts";
import type { LinkedRun } from "../../../lib/testing/sim/link.ts";
import type { Frame } from "../../frame.ts";
import type { Point } from "../../protocol.ts";
import { compile } from "../editor_module.ts";
import { withInterventions, writeAddress, writeAddressSoon } from "../links.ts";
import { formatMs } from "../format_ms.ts";
import {
  busy,
  codeError,
  frame,
  interventions,
  isHeld,
  notice,
  playing,
  reachedMs,
  recipe,
  soughtMs,
  violations,
} from "../model.ts";
import {
  ReplacedError,
  SessionError,
  StartTimeoutError,
  StuckError,
} from "../remote.ts";
import { remote, replaceRun, trackRun } from "./connection.ts";
import { display, type Urgency } from "./display.ts";
import { endNotice, showCodeError, showViolationHere } from "./notices.ts";
import { PanelUpdater } from "./panel_updater.ts";

/** Keeps the panels in step with the frames that are shown. */
export const panelUpdater: PanelUpdater = new PanelUpdater({
  pause,
  seek,
  showWhenReady,
  showFailure,
});

/**
 * Resolves to the first frame of the latest run. It is `undefined` for a
 * recording, which needs no loading.
 */
let loading: Promise<Frame | undefined> | undefined;
/** The point to go to when the worker has finished the current seek. */
let nextTarget: Point | undefined;
/** Resolves when the last target is reached; `undefined` if no seek is under way. */
let seeking: Promise<void> | undefined;

/** Updates the panels. */
export function refreshPanels(): Promise<void> {
  return panelUpdater.refresh();
}

/**
 * Shows a frame, and updates the panels and the page's address if they are due.
 */
export function show(next: Frame, urgency: Urgency = "now"): void {
  // While the run is paused, no further frame will come, so everything must be
  // updated now.
  const isUrgent = urgency === "now" || !playing.value;
  display(next, isUrgent ? "now" : "soon");
  // The panels report errors in the user's code, so an error can't wait either.
  const isDue = panelUpdater.isDue || next.hasError || !playing.value;
  if (isUrgent || isDue) refreshPanels();
  if (isDue) writeAddressSoon(interventions.value);
}

/** Shows a frame or its error, unless another run has started meanwhile. Returns the frame if it is shown. */
export async function showWhenReady(
  promise: Promise<Frame>,
  urgency: Urgency = "now",
): Promise<Frame | undefined> {
  const isCurrent = trackRun();
  try {
    const next = await promise;
    if (!isCurrent()) return undefined;
    show(next, urgency);
    return next;
  } catch (error) {
    if (!isCurrent()) return undefined;
    await showFailure(error);
    refreshPanels(); // to show what the code logged before the error
    return undefined;
  }
}

/**
 * Pauses, and shows an error that came from the worker. Any other error is
 * rethrown.
 */
export async function showFailure(error: unknown): Promise<void> {
  playing.value = false;
  busy.value = false;
  if (error instanceof StuckError) return await restartStuckRun();
  if (error instanceof StartTimeoutError) return await showStartTimeout(error);
  if (!(error instanceof SessionError)) throw error;
  const { message, line, column, printed } = error;
  if (recipe.value.source === undefined) {
    notice.value = { tone: "bad", text: message };
  } else {
    showCodeError({ message, line, column, printed });
  }
}

/**
 * Starts the run again in a new worker, shortly before the point where the
 * previous worker got stuck.
 */
async function restartStuckRun(): Promise<void> {
  const last = frame.value;
  const problem = last === undefined
    ? "The code doesn't end"
    : `The run got stuck after ${formatMs(last.nowMs)}`;
  const text = `${problem}. Is there an endless loop?`;
  if (last !== undefined) await load({ step: last.step });
  codeError.value = { message: text };
  notice.value = { tone: "bad", text };
}

/**
 * Shows that the worker didn't start, which is no error in the user's code. A
 * run that is on the page has lost its worker, so it is loaded into a new one.
 */
async function showStartTimeout({ message }: StartTimeoutError): Promise<void> {
  const last = frame.value;
  const reloading = last && load({ step: last.step });
  // The new worker may not start either, so the notice doesn't wait for it.
  const text = `${message}. Try again, or reload the page.`;
  notice.value = { tone: "bad", text };
  await reloading;
}

/**
 * Waits until the run has loaded, so that a later call applies to this run
 * rather than to the previous one.
 *
 * @returns Whether there is a run, which is not the case if loading failed.
 */
export async function waitUntilLoaded(): Promise<boolean> {
  await loading;
  const isRecording = loading === undefined;
  return isRecording || frame.value !== undefined;
}

/** Options of {@linkcode load}. */
export interface LoadOptions {
  /**
   * Interventions to use instead of the current ones. They are shown once the
   * worker has accepted them.
   */
  changes?: readonly Intervention[];
  /** Whether the run is opened at the time in its link. */
  isLink?: boolean;
}

/** Starts the run again, and goes to a point of it. Returns its frame, unless it fails or is replaced. */
export async function load(
  to: Point,
  { changes = interventions.value, isLink }: LoadOptions = {},
): Promise<Frame | undefined> {
  replaceRun();
  const isCurrent = trackRun();
  // Terminate a busy worker, which would otherwise first finish its work for
  // the previous run.
  if (busy.value || remote.isBusy) remote.end(new ReplacedError());
  showLoading(to);
  loading = showWhenReady(loadInWorker(withInterventions(changes), to));
  const first = await loading;
  if (!isCurrent()) return undefined;
  panelUpdater.linkedFrame = isLink ? first : undefined;
  busy.value = false;
  soughtMs.value = undefined;
  if (first !== undefined) interventions.value = changes;
  if (first?.ended) notice.value ??= endNotice(first);
  await writeAddress(changes);
  return first;
}

/** Shows that a run is loading, and clears the results of the previous one. */
function showLoading(to: Point): void {
  busy.value = true;
  // The page names the target time, unless it is the start of the run.
  soughtMs.value = "atMs" in to && to.atMs > 0 ? to.atMs : undefined;
  codeError.value = undefined;
  notice.value = undefined;
  violations.value = [];
  reachedMs.value = 0;
  panelUpdater.forgetError();
}

async function loadInWorker(run: LinkedRun, to: Point): Promise<Frame> {
  if (run.source === undefined) return remote.call("load", run, to, undefined);
  const { script, suspect } = await compile(run.source);
  try {
    return await remote.call("load", run, to, script);
  } catch (error) {
    // Browsers give a syntax error no column. The compiler may know one, and
    // what is missing.
    const isSyntaxError = error instanceof SessionError &&
      error.column === undefined && error.message.startsWith("SyntaxError");
    if (!isSyntaxError || suspect === undefined) throw error;
    throw new SessionError({ message: error.message, ...suspect });
  }
}

/** Pauses, and lets the texts and panels catch up with the picture. */
export function pause(): void {
  if (!playing.value) return;
  playing.value = false;
  if (frame.value) show(frame.value);
}

/** Pauses, and goes to a point of the run. A later call replaces a pending one. */
export async function seek(to: Point): Promise<void> {
  isHeld.value = false;
  if (!await waitUntilLoaded()) return;
  playing.value = false;
  notice.value = undefined;
  nextTarget = to;
  soughtMs.value = "atMs" in to ? to.atMs : undefined;
  seeking ??= seekAllTargets();
  await seeking;
}

/** Waits until the run has reached the point of the last {@linkcode seek}. */
export async function finishSeeking(): Promise<void> {
  await seeking;
}

async function seekAllTargets(): Promise<void> {
  while (nextTarget !== undefined) {
    const target: Point = nextTarget;
    nextTarget = undefined;
    await showWhenReady(remote.call("seek", target));
  }
  seeking = undefined;
  soughtMs.value = undefined;
  showViolationHere();
}
