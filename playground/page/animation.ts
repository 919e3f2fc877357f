/** Drives the run from the browser's animation frames. */

/**
 * The most real time that counts for one animation frame, in ms. A hidden tab
 * gets no frames, so without a limit the run would jump ahead when the tab is
 * shown again.
 */
const MAX_FRAME_MS = 100;

/** From now on, calls `tick` in each animation frame with the time since the previous one, in ms. */
export function startAnimation(tick: (elapsedMs: number) => void): void {
  let lastFrameAt = performance.now();
  function onFrame(now: number): void {
    tick(Math.min(MAX_FRAME_MS, now - lastFrameAt));
    lastFrameAt = now;
    requestAnimationFrame(onFrame);
  }
  requestAnimationFrame(onFrame);
}
