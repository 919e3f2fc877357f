/** The time line: a slider with a scale, and marks for changes, faults and violations. */
import type { VNode } from "preact";
import { formatMs } from "../page/format_ms.ts";
import { reachedMs, soughtMs, textFrame } from "../page/model.ts";
import { seek } from "../page/run.ts";
import {
  buttonEdges,
  listMarks,
  placeLabels,
  type Scale,
} from "./time_marks.ts";

/** The times that the scale names, in s. */
const TICKS = [1, 5, 20, 60, 300];
/**
 * Ticks are shown only within this range, in %, where they keep clear of the
 * start and of the label of the end.
 */
const TICK_RANGE = { from: 8, to: 85 };

/**
 * Shows the current time within the run, and seeks when the user moves the
 * slider.
 */
export function TimeLine(): VNode {
  const shown = textFrame.value;
  const nowMs = shown?.nowMs ?? 0;
  const endMs = Math.max(shown?.endMs ?? 1, reachedMs.value);
  // Positions grow with the square root of the time, so that the first seconds,
  // which users watch most, get more room.
  const scale: Scale = (atMs) => Math.min(100, 100 * Math.sqrt(atMs / endMs));
  return (
    <div class="time-line">
      <input
        type="range"
        aria-label="Time in the run"
        aria-valuetext={formatMs(nowMs)}
        min={0}
        max={Math.sqrt(endMs)}
        step="any"
        value={Math.sqrt(soughtMs.value ?? nowMs)}
        disabled={shown === undefined}
        onInput={(event) =>
          seek({ atMs: Math.round(event.currentTarget.valueAsNumber ** 2) })}
      />
      <div class="scale" aria-hidden="true">
        {shown && <Ticks endMs={endMs} scale={scale} />}
      </div>
      <Marks scale={scale} />
    </div>
  );
}

function Ticks({ endMs, scale }: { endMs: number; scale: Scale }): VNode {
  const inner = TICKS.map((seconds) => seconds * 1000)
    .filter((atMs) =>
      TICK_RANGE.from < scale(atMs) && scale(atMs) < TICK_RANGE.to
    );
  return (
    <>
      {[...inner, endMs].map((atMs) => (
        <small key={atMs} style={{ left: `${scale(atMs)}%` }}>
          {atMs < 1000 ? formatMs(atMs) : `${Math.round(atMs / 1000)} s`}
        </small>
      ))}
    </>
  );
}

function Marks({ scale }: { scale: Scale }): VNode {
  const marks = listMarks();
  // Of several marks at the same time, only the last gets a button.
  const moments = marks.filter(({ atMs }, index) =>
    marks[index + 1]?.atMs !== atMs
  );
  const positions = moments.map(({ atMs }) => scale(atMs));
  return (
    <div class="marks">
      {marks.map(({ kind, atMs, untilMs, text, go }, index) => (
        <span
          key={index}
          class={kind}
          title={text}
          style={{ left: `${scale(atMs)}%`, right: `${100 - scale(untilMs)}%` }}
          onClick={go}
        />
      ))}
      {placeLabels(marks, scale).map(({ left, text }) => (
        <small key={left} style={{ left: `${left}%` }}>{text}</small>
      ))}
      {moments.map(({ atMs, text, go }, index) => (
        <button
          key={index}
          type="button"
          aria-label={`Go to ${text}`}
          title={text}
          style={buttonEdges(
            scale(atMs),
            positions[index - 1],
            positions[index + 1],
          )}
          onClick={go}
        />
      ))}
    </div>
  );
}
