/** The time controls: play, steps, speed and the clock. */
import type { VNode } from "preact";
import { writeAddressSoon } from "../page/links.ts";
import { formatMs } from "../page/format_ms.ts";
import {
  busy,
  frame,
  interventions,
  isOff,
  playing,
  recipe,
  recorded,
  soughtMs,
  speed,
  SPEEDS,
  textFrame,
} from "../page/model.ts";
import {
  back,
  backToDecision,
  seek,
  step,
  stepToDecision,
  togglePlay,
} from "../page/run.ts";
import { isReplicated } from "../runs.ts";
import { BACK, PAUSE, PLAY, START, STEP } from "./icons.tsx";
import { TimeLine } from "./time_line.tsx";

function describeSpeed(factor: number): string {
  if (factor === Infinity) return "full speed";
  if (factor === 1) return "real time";
  return factor > 1
    ? `${factor} × faster`
    : `${Math.round(1 / factor)} × slower`;
}

/**
 * The bar at the bottom of the page with which the user moves through a run.
 */
export function Player(): VNode {
  return (
    <section class="player" aria-label="Time">
      <Buttons />
      <SpeedChoice />
      <TimeLine />
      <Clock />
    </section>
  );
}

function Buttons(): VNode {
  const shown = textFrame.value;
  const hasRun = shown !== undefined && !isOff.value;
  const atStart = !hasRun || shown.step === 0;
  const atEnd = shown === undefined || shown.ended;
  return (
    <div class="buttons">
      <button
        type="button"
        class="button"
        aria-label="To the start"
        title="To the start"
        disabled={atStart}
        onClick={() => seek({ step: 0 })}
      >
        {START}
      </button>
      <button
        type="button"
        class="button"
        aria-label="One step back"
        title="One step back (←)"
        disabled={atStart}
        onClick={back}
      >
        {BACK}
      </button>
      <button
        type="button"
        class="button primary play"
        disabled={!hasRun}
        title="Space"
        onClick={togglePlay}
      >
        {playing.value ? PAUSE : PLAY}
        {playing.value ? "Pause" : "Play"}
      </button>
      <button
        type="button"
        class="button"
        aria-label="One step"
        title="One step (→)"
        disabled={!hasRun || atEnd}
        onClick={step}
      >
        {STEP}
      </button>
      {isReplicated(recipe.value) && (
        <DecisionButtons atStart={atStart} atEnd={atEnd} />
      )}
    </div>
  );
}

/** The buttons that jump to a Raft node's previous or next decision. */
function DecisionButtons(
  { atStart, atEnd }: { atStart: boolean; atEnd: boolean },
): VNode {
  return (
    <>
      <button
        type="button"
        class="button decision previous"
        title="Goes back to the last timeout, vote or change of a log (Shift+←)"
        disabled={atStart}
        onClick={backToDecision}
      >
        Previous decision
      </button>
      <button
        type="button"
        class="button decision"
        title="Skips to the next timeout, vote or change of a log (Shift+→)"
        disabled={atEnd}
        onClick={stepToDecision}
      >
        Next decision
      </button>
    </>
  );
}

function SpeedChoice(): VNode {
  return (
    <select
      aria-label="Speed"
      value={String(speed.value)}
      onChange={(event) => {
        speed.value = Number(event.currentTarget.value);
        writeAddressSoon(interventions.value);
      }}
    >
      {SPEEDS.map((factor) => (
        <option key={factor} value={String(factor)}>
          {describeSpeed(factor)}
        </option>
      ))}
    </select>
  );
}

/**
 * Shows the simulated time and the step. It follows `textFrame`, which changes
 * slowly enough to be readable.
 */
function Clock(): VNode {
  const { nowMs = 0, step: stepCount = 0 } = textFrame.value ?? {};
  const isReloading = busy.value && frame.value !== undefined;
  const isSeeking = soughtMs.value !== undefined;
  return (
    <div class="clock">
      <strong>{formatMs(nowMs)}</strong>{" "}
      <span
        class="soft"
        title={recorded.value
          ? undefined
          : "One step skips those in which nothing can be seen"}
      >
        step {stepCount.toLocaleString("en")}
        {isReloading || isSeeking ? " …" : ""}
      </span>
    </div>
  );
}
