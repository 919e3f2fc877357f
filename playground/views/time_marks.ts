/** The marks on the time line: changes, faults, the first violation and blamed messages. */
import type { Intervention } from "../../lib/testing/sim/mod.ts";
import type { Blamed, Broken } from "../frame.ts";
import { goToViolation } from "../page/causes.ts";
import { formatMs } from "../page/format_ms.ts";
import { interventions, panels, reachedMs, violations } from "../page/model.ts";
import { seek } from "../page/run.ts";
import type { PastFault } from "../panels.ts";
import { describeBlamed, goToBlamed, listBlamed } from "./blamed.ts";
import { describeChange, describeMoment } from "./change_text.ts";
import { goToChange } from "./changes.tsx";

/** The share of the timeline's width that one letter of a label needs, in %. */
const LETTER_WIDTH = 1;
/** The width of a mark's button, if its neighbours leave room, in px. */
const BUTTON_WIDTH = 26;

/** A moment or a period that the time line marks. */
export interface Mark {
  kind: "fault" | "change" | "violation";
  atMs: number;
  untilMs: number;
  text: string;
  /** The text on a fault's bar. */
  label?: string;
  /** Moves the run to the mark. */
  go: () => void;
}

/** Returns the position of a time on the time line, in % from the left. */
export type Scale = (atMs: number) => number;

/** Returns the marks, in the order of their times. Faults appear once the run has reached them. */
export function listMarks(): Mark[] {
  const faults = panels.value?.faults ?? [];
  return [
    ...interventions.value.map(toChangeMark),
    ...faults.filter(({ fromMs }) => fromMs <= reachedMs.value).map(
      toFaultMark,
    ),
    ...violations.value.slice(0, 1).map(toViolationMark),
    ...listBlamed().map(toBlamedMark),
  ].sort((a, b) => a.atMs - b.atMs);
}

function toChangeMark(change: Intervention, index: number): Mark {
  const { atMs = 0 } = change;
  const description = describeChange(change, panels.value?.changed[index]);
  return {
    kind: "change",
    atMs,
    untilMs: atMs,
    text: `${description} at ${describeMoment(change)}`,
    go: () => goToChange(change),
  };
}

function toFaultMark({ text, fromMs, untilMs }: PastFault): Mark {
  const end = untilMs === Infinity ? "" : ` to ${formatMs(untilMs)}`;
  return {
    kind: "fault",
    atMs: fromMs,
    untilMs: Math.min(untilMs, reachedMs.value),
    label: text,
    text: `${text} from ${formatMs(fromMs)}${end}`,
    go: () => seek({ atMs: fromMs }),
  };
}

function toViolationMark({ event, atMs, said }: Broken): Mark {
  return {
    kind: "violation",
    atMs,
    untilMs: atMs,
    text: `the violation: ${said}`,
    go: () => goToViolation(event),
  };
}

function toBlamedMark(blamed: Blamed): Mark {
  return {
    kind: "violation",
    atMs: blamed.seenMs,
    untilMs: blamed.seenMs,
    text: describeBlamed(blamed),
    go: () => goToBlamed(blamed),
  };
}

/**
 * Places the labels of the faults. Labels that would overlap are joined into
 * one.
 */
export function placeLabels(
  marks: readonly Mark[],
  scale: Scale,
): { left: number; text: string }[] {
  const labels: { left: number; words: Set<string> }[] = [];
  const join = (words: Set<string>) => [...words].join(", ");
  for (const { label, atMs } of marks) {
    if (label === undefined) continue;
    const left = Math.min(scale(atMs), 100 - LETTER_WIDTH * label.length);
    const last = labels.at(-1);
    // Two letters stay free after a label.
    const overlaps = last !== undefined &&
      left < last.left + LETTER_WIDTH * (join(last.words).length + 2);
    if (overlaps) last.words.add(label);
    else labels.push({ left, words: new Set([label]) });
  }
  return labels.map(({ left, words }) => ({ left, text: join(words) }));
}

/**
 * Returns the edges of a mark's button. It reaches at most halfway to its neighbours,
 * so a click goes to the nearer mark. Positions are in % from the left, and a missing
 * neighbour is far outside.
 */
export function buttonEdges(
  mark: number,
  previous: number = -100,
  next: number = 200,
): { left: string; right: string } {
  const leftLimit = (previous + mark) / 2;
  const rightLimit = (mark + next) / 2;
  return {
    left: edge(mark, leftLimit, rightLimit),
    right: edge(100 - mark, 100 - rightLimit, 100 - leftLimit),
  };
}

/**
 * Returns the CSS offset of one edge of a button. The button is centred on
 * `mark`, shifts towards `near` if it would cross `far`, and never crosses
 * `near`. All three are in % from that edge's side of the timeline.
 */
function edge(mark: number, near: number, far: number): string {
  const centred = `${mark}% - ${BUTTON_WIDTH / 2}px`;
  return `max(min(${centred}, ${far}% - ${BUTTON_WIDTH}px), ${near}%)`;
}
