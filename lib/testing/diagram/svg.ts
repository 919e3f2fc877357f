/** Draws the layout of a space-time diagram as SVG. */
import { FAILED, REFUSED } from "./message_colours.ts";
import {
  type Arrow,
  type Banner,
  CHARACTER_WIDTH,
  LABEL_DISTANCE,
  LABEL_PX,
  type LaneTexts,
  type Layout,
  LEFT,
  legendWidth,
  LINE_HEIGHT,
  NAME_PX,
  type Span,
  TEXT_PX,
} from "./layout.ts";
import { escape } from "../../util/html.ts";

/** The width of a bar's column. */
const SLOT = 5;
const MAX_SLOTS = 9;
/** The height of the lanes' names. */
const NAMES = 24;
/** The maximum height of a page. Viewers and browsers draw nothing that is higher. */
const MAX_HEIGHT = 32_767;
const BOTTOM = 12;
/** The bars of RPCs, by state: their colour and their entry in the legend. */
const BARS: Record<string, readonly [colour: string, text: string]> = {
  waiting: ["#4263eb", "request waiting"],
  replied: ["#34a853", "request answered"],
  reaped: ["#d93025", "request timed out"],
  cancelled: ["#9aa0a6", "request cancelled, or lost in a crash"],
};
/** The entries of the legend for errors, with their colours. */
const ERRORS = [
  ["refused", REFUSED],
  ["failed, or result unknown", FAILED],
] as const;
/** The style of a text that is written across a lane. */
const ON_LANE = `font-weight="700" fill="#202124" ${halo(4)}`;

/** The distance of a lost message's cross from its receiver, in px. */
const LOST_BEFORE = 14;
const CROSS =
  `<path d="M-3.5 -3.5L3.5 3.5M3.5 -3.5L-3.5 3.5" stroke="${FAILED}" stroke-width="2"/>`;
/** The reasons for a loss which mean that the receiver wasn't running. */
const ABSENT: ReadonlySet<string | undefined> = new Set([
  "down",
  "starting",
  "nobody",
]);

/** The position of a label: its start if it is to the right of its lane, else its end. */
interface Label {
  x: number;
  y: number;
  width: number;
  right: boolean;
}

interface Legend {
  parts: string[];
  height: number;
}

/** Draws a layout, on several pages if it is too high for one. */
export function drawPages(layout: Layout): string[] {
  const legend = drawLegend(layout);
  const room = MAX_HEIGHT - legend.height - NAMES - BOTTOM;
  const count = Math.ceil(layout.height / room);
  return Array.from({ length: count }, (_, i) => {
    const from = i * room;
    const to = Math.min(from + room, layout.height);
    const heading = count === 1 ? "" : `page ${i + 1} of ${count}`;
    return drawPage(layout, legend, from, to, heading);
  });
}

function drawPage(
  layout: Layout,
  legend: Legend,
  from: number,
  to: number,
  heading: string,
): string {
  const { width, spans, arrows, notes, texts } = layout;
  const labels: Label[] = [];
  const top = legend.height + NAMES;
  const inside = Math.max(1, round(to - from));
  const height = top + inside + BOTTOM;
  const seen = (fromY: number, toY: number) => toY >= from && fromY <= to;
  const parts = [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="ui-sans-serif, Helvetica, Arial, sans-serif" font-size="${TEXT_PX}">`,
    `<rect width="${width}" height="${height}" fill="#fff"/>`,
    ...drawMarkers(layout),
    `<svg data-legend="" width="${width}" height="${legend.height}">`,
    ...legend.parts,
    "</svg>",
    heading && `<text x="20" y="12" font-weight="700">${heading}</text>`,
    ...drawNames(layout, legend.height + 16),
    `<svg y="${top}" width="${width}" height="${inside}" viewBox="0 ${
      round(from)
    } ${width} ${inside}">`,
    ...drawAxis(layout, from, to),
    ...drawLanes(layout, from, to),
    ...spans.filter(({ fromY, toY }) => seen(fromY, toY))
      .map((span) => drawSpan(layout, span)),
    ...arrows.filter(({ fromY, toY }) => seen(fromY, toY))
      .map((arrow) => drawArrow(layout, arrow, labels)),
    ...notes.filter(({ y }) => seen(y - 100, y))
      .map((note) => drawNote(layout, note)),
    ...texts.filter(({ y, texts }) => seen(y, y) && texts.length > 0)
      .map((texts) => drawTexts(layout, texts)),
    "</svg>",
    "</svg>",
  ];
  return parts.filter((part) => part !== "").join("\n") + "\n";
}

function drawMarkers({ arrows, dense }: Layout): string[] {
  const colours = new Set(arrows.map(({ colour }) => colour));
  const size = dense ? 5 : 6;
  return [
    "<defs>",
    ...[...colours].map((colour) =>
      `<marker id="a${
        colour.slice(1)
      }" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="${size}" markerHeight="${size}" orient="auto-start-reverse"><path d="M0 0L8 4L0 8z" fill="${colour}"/></marker>`
    ),
    "</defs>",
  ];
}

/** Explains the colours and marks in the diagram. */
function drawLegend({ width, colours, arrows, spans }: Layout): Legend {
  const parts: string[] = [];
  let x = 20;
  let rows = 1;
  const add = (mark: string, text: string) => {
    const wide = legendWidth(text.length);
    if (x + wide > width && x > 20) {
      x = 20;
      rows++;
    }
    const caption = `<text x="28">${escapeXml(text)}</text>`;
    parts.push(moved(x, 4 + rows * 18, mark + caption));
    x += wide;
  };
  const addArrow = (style: string, text: string) =>
    add(line(0, -4, 22, -4, style), text);
  for (const [kind, colour] of [...colours, ...ERRORS]) {
    if (!arrows.some((arrow) => arrow.colour === colour)) continue;
    addArrow(`stroke="${colour}" stroke-width="2" ${arrowhead(colour)}`, kind);
  }
  if (arrows.some(({ isReply }) => isReply)) {
    addArrow('stroke="#555" stroke-dasharray="4 2"', "reply");
  }
  if (arrows.some(({ end }) => end === "lost")) {
    add(moved(11, -4, CROSS), "lost");
  }
  const kinds = new Set(spans.map(({ kind }) => kind));
  for (const [how, [colour, text]] of Object.entries(BARS)) {
    if (!kinds.has(how)) continue;
    add(`<rect x="9" y="-10" width="3" height="12" fill="${colour}"/>`, text);
  }
  if (kinds.has("crash") || kinds.has("pause")) {
    add(
      `<rect x="6" y="-10" width="10" height="12" fill="#5f6368" opacity="0.45"/>`,
      "node down or paused",
    );
  }
  return { parts, height: 12 + rows * 18 };
}

function drawAxis(layout: Layout, from: number, to: number): string[] {
  const { events, ys, first, last, hidden, dense, width } = layout;
  const parts: string[] = [];
  let lastY = -Infinity;
  let lastT = NaN;
  events.forEach(({ t, e, m }, i) => {
    const y = ys[i]!;
    const drawn = /^(send|recv|lost|end|note)$/.test(e) &&
      i >= first && i <= last && !hidden.has(m!) && y >= from && y <= to;
    if (!drawn || t === lastT || y - lastY < (dense ? 30 : 22)) return;
    lastT = t;
    lastY = y;
    const time = `${t.toFixed(t < 10_000 ? 1 : 0)} ms`;
    const place = `x="${LEFT - 6}" y="${round(y + 4)}"`;
    parts.push(
      line(LEFT, y, width - 20, y, 'stroke="#f0f1f3"') +
        `<text ${place} text-anchor="end" fill="#5f6368">${time}</text>`,
    );
  });
  return parts;
}

function drawNote(layout: Layout, { y, text, colour }: Banner): string {
  const lines = layout.wrap(text);
  const spans = lines.map((one, i) =>
    tspan(12, y - 3 - (lines.length - 1 - i) * LINE_HEIGHT, one)
  );
  const lineStyle = `stroke="${colour}" stroke-opacity="0.35"`;
  const textStyle = `fill="${colour}" font-weight="600" ${halo(3)}`;
  return line(8, y, layout.width - 8, y, lineStyle) +
    `<text ${textStyle}>${spans.join("")}</text>`;
}

function drawLanes(layout: Layout, from: number, to: number): string[] {
  // Repeat the lanes' names, so that readers of a long diagram needn't scroll
  // back to the top.
  const again: string[] = [];
  for (let y = from + 1200; y < to - 200; y += 1200) {
    again.push(...drawNames(layout, round(y)));
  }
  return [
    ...[...layout.lanes.values()].map((x) =>
      line(x, from, x, to, 'stroke="#bdc1c6"')
    ),
    ...again,
  ];
}

function drawNames({ lanes }: Layout, y: number): string[] {
  return [...lanes].map(([id, x]) => {
    const name = escapeXml(id);
    return `<text data-lane="${name}" x="${x}" y="${y}" text-anchor="middle" font-size="${NAME_PX}" ${ON_LANE}>${name}</text>`;
  });
}

function drawTexts({ lanes }: Layout, { y, texts }: LaneTexts): string {
  const spans = texts.map(([id, text]) => tspan(lanes.get(id)!, y - 2, text));
  return `<text text-anchor="middle" ${ON_LANE}>${spans.join("")}</text>`;
}

function drawSpan(layout: Layout, span: Span): string {
  const { node, fromY, toY, kind, title, slot } = span;
  const x = layout.lanes.get(node)!;
  const place = `y="${round(fromY)}" height="${
    round(Math.max(1.5, toY - fromY))
  }"><title>${escapeXml(title)}</title></rect>`;
  if (kind === "crash" || kind === "pause") {
    return `<rect x="${x - 5}" width="10" fill="#5f6368" opacity="${
      kind === "crash" ? 0.6 : 0.3
    }" ${place}`;
  }
  // If there are more bars than fit before the next lane, the extra ones
  // overlap.
  const room = Math.max(0, Math.floor((layout.laneGap - 14) / SLOT));
  const left = x + 5 + Math.min(slot, MAX_SLOTS, room) * SLOT;
  return `<rect x="${left}" width="3" fill="${BARS[kind]![0]}" ${place}`;
}

/** @param labels The labels on the current page. */
function drawArrow(layout: Layout, arrow: Arrow, labels: Label[]): string {
  const { event, fromY, toY, end, why, colour, isReply } = arrow;
  const { src, dest, body, t, m } = event;
  const from = layout.lanes.get(src!)!;
  const to = layout.lanes.get(dest!)!;
  const style = `stroke="${colour}" stroke-width="${
    layout.dense ? 1 : 1.3
  }" fill="none"${isReply ? ' stroke-dasharray="5 2"' : ""}${
    end === "recv" ? ` ${arrowhead(colour)}` : ""
  }`;
  const fate = { recv: "", lost: `, lost: ${why}`, open: ", on its way" }[end];
  const summary = `${t} ms: message ${m} ${src} to ${dest}${fate}`;
  const title = `<title>${
    escapeXml(`${summary}\n${JSON.stringify(body)}`)
  }</title>`;
  if (from === to) {
    return drawLoop(arrow, from, `${style} data-m="${m}"`, title);
  }
  // A lost message ends shortly before its receiver, unless that wasn't running.
  const part = end === "recv" || ABSENT.has(why)
    ? 1
    : end === "open"
    ? 0.45
    : 1 - Math.min(0.5, LOST_BEFORE / Math.abs(to - from));
  const x = round(from + (to - from) * part);
  const y = end === "open" ? fromY + 8 : fromY + (toY - fromY) * part;
  const shaft = line(from, fromY, x, y, style);
  const mark = end === "lost" ? moved(x, y, CROSS) : "";
  const text = layout.isLabelled ? label(arrow, from, to, labels) : "";
  return `<g data-m="${m}">${title}${shaft}${mark}${text}</g>`;
}

function drawLoop(
  { fromY, toY }: Arrow,
  x: number,
  style: string,
  title: string,
): string {
  const out = x - 26;
  return `<path d="M${x} ${round(fromY)}C${out} ${round(fromY)} ${out} ${
    round(toY)
  } ${x} ${round(toY)}" ${style}>${title}</path>`;
}

/** Draws a label near the start of its arrow, or further on if another label is there. */
function label(
  { fromY, toY, text, colour }: Arrow,
  from: number,
  to: number,
  others: Label[],
): string {
  const right = to > from;
  const slope = (toY - fromY) / Math.abs(to - from);
  const width = text.length * LABEL_PX * CHARACTER_WIDTH;
  const place = (away: number): Label => ({
    x: right ? from + away : Math.max(from - away, 4 + width),
    y: fromY + slope * away - 2,
    width,
    right,
  });
  const first = right ? LABEL_DISTANCE : 10;
  let [at, away] = [place(first), first];
  while (
    others.some((other) => overlaps(at, other)) &&
    away + 2 * width < Math.abs(to - from)
  ) at = place(away += width / 2);
  others.push(at);
  const { x, y } = at;
  return `<text x="${round(x)}" y="${
    round(y)
  }" font-size="${LABEL_PX}" fill="${colour}"${
    right ? "" : ' text-anchor="end"'
  } ${halo(2.5)}>${escapeXml(text)}</text>`;
}

function overlaps(a: Label, b: Label): boolean {
  const left = ({ x, width, right }: Label) => right ? x : x - width;
  return Math.abs(a.y - b.y) < LABEL_PX &&
    left(a) < left(b) + b.width && left(b) < left(a) + a.width;
}

function line(
  x1: number,
  y1: number,
  x2: number,
  y2: number,
  style: string,
): string {
  return `<line x1="${x1}" y1="${round(y1)}" x2="${x2}" y2="${
    round(y2)
  }" ${style}/>`;
}

function tspan(x: number, y: number, text: string): string {
  return `<tspan x="${x}" y="${round(y)}">${escapeXml(text)}</tspan>`;
}

function moved(x: number, y: number, content: string): string {
  return `<g transform="translate(${x} ${round(y)})">${content}</g>`;
}

function arrowhead(colour: string): string {
  return `marker-end="url(#a${colour.slice(1)})"`;
}

/** Returns the style of a white outline, which keeps a text readable on lines. */
function halo(width: number): string {
  return `paint-order="stroke" stroke="#fff" stroke-width="${width}"`;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}

function escapeXml(text: string): string {
  return escape(text).replaceAll(">", "&gt;")
    // Control characters are not allowed in XML, not even escaped.
    .replace(/[^\P{Cc}\n\t]/gu, "?");
}
