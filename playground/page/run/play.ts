/**
 * Plays the run in step with the page's animation frames, pauses it, and
 * extends it past its end.
 */
import {
  busy,
  frame,
  isHeld,
  notice,
  playing,
  recipe,
  shownMs,
  speed,
  violations,
} from "../model.ts";
import { remote, trackRun } from "./connection.ts";
import {
  load,
  panelUpdater,
  pause,
  seek,
  showWhenReady,
  waitUntilLoaded,
} from "./frames.ts";
import { endNotice } from "./notices.ts";

/** The interval of the calls that advance the simulation, in ms. The page moves messages in between. */
const ADVANCE_INTERVAL_MS = 25;
/**
 * The most that the picture may get ahead of a slow worker, in ms of real time.
 */
const MAX_LEAD_MS = 250;
/** The lead that is allowed at any speed, in ms of simulated time. */
const MIN_SIMULATED_LEAD_MS = 50;
/** The time that is added to a run when it continues after its end, in ms. */
const EXTENSION_MS = 30_000;

/** Whether a call that advances the simulation is pending. */
let isAdvancing = false;
/** The `performance.now()` of the last such call. */
let advancedAt = 0;

/** Advances the run while it plays. Call it for each animation frame. */
export function tick(elapsedMs: number): void {
  if (!playing.value || frame.value === undefined || busy.value) return;
  const { nowMs } = frame.value;
  const isFullSpeed = speed.value === Infinity;
  shownMs.value = isFullSpeed ? nowMs : nextShownMs(nowMs, elapsedMs);

  const now = performance.now();
  const isEarly = !isFullSpeed && now - advancedAt < ADVANCE_INTERVAL_MS;
  if (isAdvancing || isEarly) return;
  isAdvancing = true;
  advancedAt = now;
  const toMs = isFullSpeed ? Infinity : shownMs.value;
  showWhenReady(remote.call("advance", toMs), "soon")
    .finally(() => isAdvancing = false);
}

/** Returns the next time of the picture, which waits for a worker that falls behind. */
function nextShownMs(simulatedMs: number, elapsedMs: number): number {
  const leadMs = Math.max(MIN_SIMULATED_LEAD_MS, MAX_LEAD_MS * speed.value);
  const wantedMs = shownMs.value + elapsedMs * speed.value;
  return Math.min(wantedMs, simulatedMs + leadMs);
}

/** Plays, or pauses. A run that has ended is extended, unless an error has ended it. */
export async function togglePlay(): Promise<void> {
  isHeld.value = false;
  if (playing.value) return pause();
  if (frame.value === undefined) await waitUntilLoaded();
  // After a failure, the panels may still take the run back to its first wrong answer.
  while (panelUpdater.pending && hasEndedBadly()) await panelUpdater.pending;
  if (frame.value?.ended) {
    const end = endNotice(frame.value);
    // A notice has the flag `ended` if it offers to extend the run.
    const canExtend = end.ended === true;
    if (!canExtend) {
      notice.value = end;
      return;
    }
    await extend();
  }
  if (frame.value === undefined || frame.value.ended) return;
  notice.value = undefined;
  playing.value = true;
}

function hasEndedBadly(): boolean {
  return frame.value?.ended === true && violations.value.length > 0;
}

/** Plays at full speed until the run stops, and then restores the speed. */
export function runToEnd(): void {
  const speedBefore = speed.value;
  speed.value = Infinity;
  if (!playing.value) togglePlay();
  const unsubscribe = playing.subscribe((isPlaying) => {
    if (isPlaying) return;
    // Keep a speed that the user has chosen meanwhile.
    if (speed.value === Infinity) speed.value = speedBefore;
    // `subscribe` calls this function at once, before `unsubscribe` is
    // assigned.
    setTimeout(() => unsubscribe());
  });
}

/**
 * Pauses while the user chooses what to change. The run continues after
 * {@linkcode release}, or after the next intervention.
 */
export function hold(): void {
  if (!playing.value) return;
  pause();
  isHeld.value = true;
}

/** Continues after {@linkcode hold}. */
export function release(): void {
  if (isHeld.peek()) togglePlay();
}

/** Stops the run for a change. Returns whether it should play again afterwards. */
export function interrupt(): boolean {
  const wasPlaying = playing.value || isHeld.peek();
  playing.value = false;
  isHeld.value = false;
  return wasPlaying;
}

/** Makes the run longer, so that it can continue and be changed. */
export async function extend(): Promise<void> {
  const atMs = frame.value?.nowMs ?? 0;
  const [violation] = violations.value;
  const isCurrent = trackRun();
  const longer = await remote.call(
    "extended",
    recipe.value,
    atMs + EXTENSION_MS,
  );
  if (!isCurrent()) return;
  recipe.value = longer;
  await load({ atMs: violation?.atMs ?? atMs });
  if (violation === undefined) return;
  // Extending has cleared the known violations. Let the worker find the
  // violation again now, so that it doesn't pause the run a second time.
  await showWhenReady(remote.call("goToBreak"));
  await seek({ atMs });
}
