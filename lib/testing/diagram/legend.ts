/**
 * Draws the legend, which explains the colours and marks that a diagram uses.
 */
import { CROSS, toArrowheadUrl } from "./draw_arrows.ts";
import { OUTAGE_BAR, RPC_BAR_WIDTH, RPC_BARS } from "./draw_bars.ts";
import type { Layout } from "./layout.ts";
import { FAILED_COLOUR, REFUSED_COLOUR } from "./message_colours.ts";
import { estimateLegendWidth, MARGIN } from "./metrics.ts";
import {
  type Attributes,
  container,
  element,
  escapeXml,
  line,
  translate,
} from "./svg.ts";

// All sizes are in px. An entry's origin is the left end of its baseline.
const TOP_PADDING = 4;
const BOTTOM_PADDING = 8;
const ROW_HEIGHT = 18;
const SYMBOL_WIDTH = 22;
const SYMBOL_HEIGHT = 12;
const SYMBOL_CENTRE = { x: SYMBOL_WIDTH / 2, y: -4 };
const CAPTION_X = 28;

const REPLY_STYLE = { stroke: "#555", "stroke-dasharray": "4 2" };
/** One sample represents crashes and pauses, so it has their mean opacity. */
const OUTAGE_STYLE = { fill: OUTAGE_BAR.colour, opacity: 0.45 };
/** The colours of error replies, by caption. */
const ERROR_COLOURS = new Map([
  ["refused", REFUSED_COLOUR],
  ["failed, or result unknown", FAILED_COLOUR],
]);

/** The SVG markup of a legend, and the height that it occupies. */
export interface Legend {
  markup: string;
  height: number;
}

interface Entry {
  /** The SVG markup of a sample arrow, cross or bar. */
  symbol: string;
  caption: string;
}

/** Draws the entries from left to right, in as many rows as they need. */
export function drawLegend(layout: Layout): Legend {
  const { width } = layout;
  const entries = [...listArrowEntries(layout), ...listBarEntries(layout)];
  const drawn: string[] = [];
  let x = MARGIN;
  let y = TOP_PADDING + ROW_HEIGHT;
  for (const { symbol, caption } of entries) {
    const entryWidth = estimateLegendWidth(caption.length);
    const isFirstInRow = x === MARGIN;
    if (x + entryWidth > width && !isFirstInRow) {
      x = MARGIN;
      y += ROW_HEIGHT;
    }
    const text = element("text", { x: CAPTION_X }, escapeXml(caption));
    drawn.push(translate({ x, y }, symbol + text));
    x += entryWidth;
  }
  const height = y + BOTTOM_PADDING;
  const markup = container("svg", { "data-legend": "", width, height }, drawn);
  return { markup, height };
}

function listArrowEntries({ arrows, colours }: Layout): Entry[] {
  const entries: Entry[] = [];
  const usedColours = new Set(arrows.map(({ colour }) => colour));
  for (const [caption, colour] of [...colours, ...ERROR_COLOURS]) {
    if (!usedColours.has(colour)) continue;
    const symbol = drawSampleLine({
      stroke: colour,
      "stroke-width": 2,
      "marker-end": toArrowheadUrl(colour),
    });
    entries.push({ symbol, caption });
  }
  if (arrows.some(({ isReply }) => isReply)) {
    entries.push({ symbol: drawSampleLine(REPLY_STYLE), caption: "reply" });
  }
  if (arrows.some(({ end }) => end === "lost")) {
    entries.push({ symbol: translate(SYMBOL_CENTRE, CROSS), caption: "lost" });
  }
  return entries;
}

function listBarEntries({ bars }: Layout): Entry[] {
  const entries: Entry[] = [];
  const usedKinds = new Set<string>(bars.map(({ kind }) => kind));
  for (const [kind, { colour, caption }] of Object.entries(RPC_BARS)) {
    if (!usedKinds.has(kind)) continue;
    const symbol = drawSampleBar(RPC_BAR_WIDTH, { fill: colour });
    entries.push({ symbol, caption });
  }
  if (usedKinds.has("crash") || usedKinds.has("pause")) {
    const symbol = drawSampleBar(OUTAGE_BAR.width, OUTAGE_STYLE);
    entries.push({ symbol, caption: "node down or paused" });
  }
  return entries;
}

function drawSampleLine(style: Attributes): string {
  const { y } = SYMBOL_CENTRE;
  return line({ x: 0, y }, { x: SYMBOL_WIDTH, y }, style);
}

function drawSampleBar(width: number, style: Attributes): string {
  const x = Math.floor(SYMBOL_CENTRE.x - width / 2);
  const y = SYMBOL_CENTRE.y - SYMBOL_HEIGHT / 2;
  return element("rect", { x, y, width, height: SYMBOL_HEIGHT, ...style });
}
