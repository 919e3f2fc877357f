/** Controls the run: the worker simulates, and the page shows its frames. */
export { fetchMessage, refreshSelectedMessage } from "./run/connection.ts";
export {
  back,
  backToDecision,
  computeRunHash,
  goToFirstViolation,
  step,
  stepToDecision,
} from "./run/navigate.ts";
export { hold, release, runToEnd, tick, togglePlay } from "./run/play.ts";
export { begin } from "./run/begin.ts";
export {
  finishSeeking,
  pause,
  refreshPanels,
  seek,
  waitUntilLoaded,
} from "./run/frames.ts";
