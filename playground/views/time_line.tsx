/** The time line, with marks for changes, faults and violations. */
import {
  interventions,
  ms,
  panels,
  reachedMs,
  soughtMs,
  violations,
  words,
} from "../page/model.ts";
import { goToViolation } from "../page/causes.ts";
import { seek } from "../page/run.ts";
import { goTo, textOf, timeOf } from "./changes.tsx";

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

/** The part of the time line that a letter of a label needs, in %. */
const LETTER = 1;
/** The times that the scale names, in s. */
const TICKS = [1, 5, 20, 60, 300];

export function TimeLine() {
  const at = words.value;
  const nowMs = at?.nowMs ?? 0;
  const marked = marks();
  const moments = marked.filter(({ atMs }, i) => marked[i + 1]?.atMs !== atMs);
  const endMs = Math.max(at?.endMs ?? 1, reachedMs.value);
  // Places grow with the root of the time: the first seconds, which people watch, get more room.
  const part = (atMs: number) => Math.min(100, 100 * Math.sqrt(atMs / endMs));
  /** The labels of the faults. Those that would overlap are joined. */
  const labels: { left: number; texts: Set<string> }[] = [];
  for (const { label, atMs } of marked) {
    if (label === undefined) continue;
    const left = Math.min(part(atMs), 100 - LETTER * label.length);
    const last = labels.at(-1);
    if (
      last !== undefined &&
      left < last.left + LETTER * ([...last.texts].join(", ").length + 2)
    ) {
      last.texts.add(label);
    } else labels.push({ left, texts: new Set([label]) });
  }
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
      <div class="scale" aria-hidden="true">
        {at && [
          ...TICKS.filter((s) => part(s * 1000) > 8 && part(s * 1000) < 85),
          endMs / 1000,
        ].map((s) => (
          <small key={s} style={{ left: `${part(s * 1000)}%` }}>
            {s < 1 ? ms(s * 1000) : `${Math.round(s)} s`}
          </small>
        ))}
      </div>
      <div class="marks">
        {marked.map(({ kind, atMs, untilMs, text, go }, i) => (
          <span
            key={i}
            class={kind}
            title={text}
            style={{ left: `${part(atMs)}%`, right: `${100 - part(untilMs)}%` }}
            onClick={go}
          />
        ))}
        {labels.map(({ left, texts }) => (
          <small key={left} style={{ left: `${left}%` }}>
            {[...texts].join(", ")}
          </small>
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
