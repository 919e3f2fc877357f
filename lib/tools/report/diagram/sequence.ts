/**
 * Draws a sequence diagram of a few messages, and of the periods between them:
 * faults, waits and errors. Each row is HTML, and the reader can select it.
 * Unlike an SVG, HTML keeps its text legible at any width.
 */
import { isClient } from "../../../testing/causes/messages/message.ts";
import { type Content, type Html, markup } from "../../../testing/util/html.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import type { Arrow, Period } from "../../diagnosis/story/story.ts";
import { arrivalRemarks, isDelayed, shownMs } from "../evidence/arrivals.ts";
import { formatEventTime } from "../text/event_time.ts";
import { Lanes } from "./lanes.ts";

/** The middle of the diagram, in % of its width. */
const MIDDLE = 50;
/**
 * The order of rows with the same time. A fault affects the messages of its
 * first moment, but a thread has to get a message before it can wait or fail.
 */
const TIES = { end: -2, fault: -1, message: 0, thread: 1 };

type Edge = "start" | "end";

/** The parts that all rows have. */
interface Frame {
  /** The row's time, or "" if the row above has the same. */
  time: string;
  /** The bars and bands of the periods that pass through the row. */
  background: Html[];
}

/**
 * A row of the diagram: a message, or the start or end of a period. `tie` is a
 * value of `TIES`.
 */
type Row =
  & { atMs: number; tie: number }
  & ({ arrow: Arrow } | { period: Period; edge: Edge });

/** Draws the messages in their order, and the periods between them. Time is not to scale. */
export function sequence(
  arrows: Readonly<NonEmpty<Arrow>>,
  periods: readonly Period[],
): Html {
  const lanes = new Lanes(arrows);
  const active = new Set<Period>();
  const drawn: Html[] = [];
  let previousTime: string | undefined;
  for (const row of listRows(arrows, periods)) {
    if ("period" in row) active.add(row.period);
    const background = [...active].map((period) =>
      drawPeriod(period, lanes, edgeOf(period, row))
    );
    const time = formatEventTime(row.atMs);
    const frame = { time: time === previousTime ? "" : time, background };
    previousTime = time;
    if ("arrow" in row) {
      drawn.push(drawArrowRow(row.arrow, frame, lanes));
    } else {
      drawn.push(drawPeriodRow(row.period, row.edge, frame, lanes));
      if (row.edge === "end" || row.period.isMoment) active.delete(row.period);
    }
  }
  const headings = lanes.names.map((name) => markup`<b>${name}</b>`);
  return markup`<div class="sequence" style="--lanes:${lanes.names.length}">
<div class="lanes">${headings}</div>
${drawn}</div>`;
}

function listRows(
  arrows: Readonly<NonEmpty<Arrow>>,
  periods: readonly Period[],
): Row[] {
  const rows = arrows.map((arrow): Row => (
    { atMs: shownMs(arrow), tie: TIES.message, arrow }
  ));
  for (const period of periods) {
    const { kind, fromMs, end } = period;
    const tie = kind === "fault" || kind === "leader"
      ? TIES.fault
      : TIES.thread;
    rows.push({ atMs: fromMs, tie, period, edge: "start" });
    const untilMs = end?.atMs ?? Infinity;
    // After the last message, only the end of a wait is of interest.
    const showsEnd = untilMs <= lastItem(arrows).atMs || kind === "wait";
    if (fromMs < untilMs && showsEnd) {
      rows.push({ atMs: untilMs, tie: TIES.end, period, edge: "end" });
    }
  }
  return rows.sort((a, b) => a.atMs - b.atMs || a.tie - b.tie);
}

/**
 * Returns the CSS class "start" or "end" if a period starts or ends in a row,
 * and otherwise "".
 */
function edgeOf(period: Period, row: Row): Edge | "" {
  return "period" in row && row.period === period ? row.edge : "";
}

/**
 * Draws a period in one row. A node's period is a bar on its lane. A fault of
 * the network is a band across all lanes, with a wall between the neighbours
 * that it separates.
 */
function drawPeriod(
  { kind, node, drops = {} }: Period,
  lanes: Lanes,
  edge: Edge | "",
): Html {
  if (kind === "leader") return markup``;
  if (node !== undefined) {
    const x = lanes.xOf(node);
    return markup`<i class="bar ${kind} ${edge}" style="left:${x}%"></i>`;
  }
  const isDropped = (src: string, dest: string) =>
    Object.hasOwn(drops, dest) && drops[dest]?.includes(src);
  const separates = (a: string, b: string) =>
    isDropped(a, b) || isDropped(b, a);
  const walls = lanes.names.map((name, i) => {
    const left = lanes.names[i - 1];
    if (left === undefined || !separates(left, name)) return "";
    return markup`<i class="wall" style="left:${lanes.toPercent(i)}%"></i>`;
  });
  return markup`<i class="band"></i>${walls}`;
}

/** Draws a row's time, and its track with the content in front of the periods. */
function drawFrame({ time, background }: Frame, content: Content): Html {
  return markup`<time>${time}</time><span class="track">${background}${content}</span>`;
}

/** Draws the row in which a period starts or ends. */
function drawPeriodRow(
  { kind, node, text, end }: Period,
  edge: Edge,
  frame: Frame,
  lanes: Lanes,
): Html {
  const x = node === undefined ? MIDDLE : lanes.xOf(node);
  const label = caption(x, edge === "end" ? end?.text : text);
  return markup`<div class="step ${kind}">${drawFrame(frame, label)}</div>\n`;
}

/** Draws the row of one message, which the reader can select. */
function drawArrowRow(arrow: Arrow, frame: Frame, lanes: Lanes): Html {
  const { m: messageNumber, src, dest, type, fields, isBlamed } = arrow;
  const role = describeRole(arrow);
  const summary = `${src} to ${dest}: ${type} ${fields}`;
  const spoken = role ? `${summary}, ${role}` : summary;
  const content = drawFrame(frame, [
    drawArrowCaption(arrow, role, lanes),
    drawArrow(arrow, lanes),
  ]);
  const tone = isBlamed ? "blamed" : "";
  return markup`<label class="step ${tone}">
<input type="radio" name="shown" value="${messageNumber}" aria-label="${spoken}">${content}</label>\n`;
}

function drawArrowCaption(
  { src, dest, type, fields }: Arrow,
  role: string,
  lanes: Lanes,
): Html {
  // If all clients share a lane, only the caption can tell them apart.
  const client = [src, dest].find(isClient);
  const prefix = client && lanes.sharesClients ? `${client}: ` : "";
  const emphasis = role ? markup`<em>${role}</em>` : "";
  return caption(
    (lanes.xOf(src) + lanes.xOf(dest)) / 2,
    markup`<span>${prefix}<b>${type}</b> ${fields}</span>${emphasis}`,
  );
}

/** Describes a message's part in the failure. Returns "" if it has none. */
function describeRole(arrow: Arrow): string {
  const { src, operation, labels } = arrow;
  const texts = [...labels.map(({ text }) => text), ...arrivalRemarks(arrow)];
  // Verdicts name operations by their numbers, so the diagram has those too.
  const startsOperation = isClient(src) && operation !== undefined;
  if (startsOperation) texts.unshift(`operation ${operation}`);
  return texts.join(", ");
}

function drawArrow(arrow: Arrow, lanes: Lanes): Html {
  const { src, dest, isReply } = arrow;
  const tip = describeTip(arrow);
  const [from, to] = [lanes.xOf(src), lanes.xOf(dest)];
  // A lost or delayed message ends half a lane before its receiver.
  const shortening = tip ? lanes.toPercent(0.5) : 0;
  const end = to - Math.sign(to - from) * shortening;
  const classes = [
    directionOf(from, to),
    isReply ? "reply" : "",
    tip,
  ].join(" ");
  const left = Math.min(from, end);
  const width = Math.abs(end - from).toFixed(1);
  return markup`<i class="arrow ${classes}" style="left:${left}%;width:${width}%"></i>`;
}

/** Returns the CSS class of an arrow that doesn't reach its receiver in its row, and otherwise "". */
function describeTip(arrow: Arrow): "lost" | "delayed" | "" {
  if (arrow.isLost) return "lost";
  return isDelayed(arrow) ? "delayed" : "";
}

function directionOf(from: number, to: number): "self" | "right" | "left" {
  if (from === to) return "self";
  return from < to ? "right" : "left";
}

/** Places a text near `x`, in % of the width. The style sheet keeps it inside the diagram. */
function caption(x: number, text: Content): Html {
  return markup`<span class="caption" style="--x:${x}"><span>${text}</span></span>`;
}
