/** The time controls: play, steps, speed, and the time line with its marks. */
import {
  busy,
  frame,
  interventions,
  isOff,
  ms,
  panels,
  playing,
  reachedMs,
  soughtMs,
  speed,
  SPEEDS,
  violations,
  words,
} from "../page/model.ts";
import { writeAddressSoon } from "../page/links.ts";
import { back, goToViolation, seek, step, togglePlay } from "../page/run.ts";
import { goTo, textOf, timeOf } from "./changes.tsx";
import { BACK, PAUSE, PLAY, START, STEP } from "./icons.tsx";

/** Formats a speed. */
function speedText(factor: number): string {
  if (factor === Infinity) return "full speed";
  if (factor === 1) return "real time";
  return factor > 1
    ? `${factor} × faster`
    : `${Math.round(1 / factor)} × slower`;
}

export function Player() {
  const at = words.value;
  const atStart = at === undefined || at.step === 0 || isOff.value;
  return (
    <section class="player" aria-label="Time">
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
          disabled={at === undefined || isOff.value}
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
          disabled={at === undefined || at.ended || isOff.value}
          onClick={step}
        >
          {STEP}
        </button>
      </div>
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
            {speedText(factor)}
          </option>
        ))}
      </select>
      <TimeLine />
      <Clock />
    </section>
  );
}

/** A moment that the time line marks. */
interface Mark {
  kind: "fault" | "change" | "violation";
  atMs: number;
  untilMs: number;
  text: string;
  /** The words on a fault's bar. */
  label?: string;
  go: () => void;
}

/** Returns the marks, in the order of their times. */
function marks(): Mark[] {
  const { faults = [], changed = [] } = panels.value ?? {};
  return [
    ...interventions.value.map((one, i): Mark => {
      const { atMs = 0 } = one;
      return {
        kind: "change",
        atMs,
        untilMs: atMs,
        text: `${textOf(one, changed[i])} at ${timeOf(one)}`,
        go: () => goTo(one),
      };
    }),
    ...faults.filter(({ fromMs }) => fromMs <= reachedMs.value).map((
      { text, fromMs: atMs, untilMs },
    ): Mark => ({
      kind: "fault",
      atMs,
      untilMs: Math.min(untilMs, reachedMs.value),
      label: text,
      text: `${text} from ${ms(atMs)}${
        untilMs === Infinity ? "" : ` to ${ms(untilMs)}`
      }`,
      go: () => seek({ atMs }),
    })),
    ...violations.value.slice(0, 1).map(({ event, atMs, said }): Mark => ({
      kind: "violation",
      atMs,
      untilMs: atMs,
      text: `the violation: ${said}`,
      go: () => goToViolation(event),
    })),
  ].sort((a, b) => a.atMs - b.atMs);
}

/** The part of the time line that a label needs, in %. */
const LABEL_ROOM = 11;

function TimeLine() {
  const at = words.value;
  const nowMs = at?.nowMs ?? 0;
  const marked = marks();
  const moments = marked.filter(({ atMs }, i) => marked[i + 1]?.atMs !== atMs);
  const endMs = Math.max(at?.endMs ?? 1, reachedMs.value);
  // Places grow with the root of the time: the first seconds, which people watch, get more room.
  const part = (atMs: number) => Math.min(100, 100 * Math.sqrt(atMs / endMs));
  /** Whether no other label follows soon after a time. */
  const hasRoom = (fromMs: number) =>
    part(fromMs) < 100 - LABEL_ROOM &&
    marked.filter(({ label, atMs }) =>
        label && atMs >= fromMs && part(atMs) < part(fromMs) + LABEL_ROOM
      ).length === 1;
  /** The border between two moments. A click goes to the nearer one. */
  const middle = (i: number) => {
    const [before, after] = [moments[i - 1], moments[i]];
    return ((before ? part(before.atMs) : -100) +
      (after ? part(after.atMs) : 200)) / 2;
  };
  return (
    <div class="time-line">
      <input
        type="range"
        aria-label="Time in the run"
        aria-valuetext={ms(nowMs)}
        min={0}
        max={Math.sqrt(endMs)}
        step="any"
        value={Math.sqrt(soughtMs.value ?? nowMs)}
        disabled={at === undefined}
        onInput={(event) =>
          seek({ atMs: Math.round(event.currentTarget.valueAsNumber ** 2) })}
      />
      <div class="marks">
        {at && <small class="last">{Math.round(endMs / 1000)} s</small>}
        {marked.map(({ kind, atMs, untilMs, text, label, go }, i) => (
          <span
            key={i}
            class={kind}
            title={text}
            style={{ left: `${part(atMs)}%`, right: `${100 - part(untilMs)}%` }}
            onClick={go}
          >
            {label && hasRoom(atMs) && <small>{label}</small>}
          </span>
        ))}
        {moments.map(({ atMs, text, go }, i) => {
          const [left, before, after] = [part(atMs), middle(i), middle(i + 1)];
          return (
            <button
              key={i}
              type="button"
              aria-label={`Go to ${text}`}
              title={text}
              style={{
                left: edge(left, before, after),
                right: edge(100 - left, 100 - after, 100 - before),
              }}
              onClick={go}
            />
          );
        })}
      </div>
    </div>
  );
}

/**
 * Returns one edge of a mark's button, which is 26 px wide if its neighbours leave room.
 * All places are in % from that side.
 */
function edge(mark: number, near: number, far: number): string {
  return `max(min(${mark}% - 13px, ${far}% - 26px), ${near}%)`;
}

/** The simulated time. It changes slowly enough to be readable. */
function Clock() {
  const at = words.value;
  const isBusy = busy.value && frame.value !== undefined ||
    soughtMs.value !== undefined;
  return (
    <div class="clock">
      <strong>{ms(at?.nowMs ?? 0)}</strong>{" "}
      <span class="soft">
        step {(at?.step ?? 0).toLocaleString("en")}
        {isBusy ? " …" : ""}
      </span>
    </div>
  );
}
