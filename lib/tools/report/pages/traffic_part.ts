/**
 * Renders the sections of a report that explain its figures: the messages by
 * type, and the route on which the slowest value reached all nodes.
 */
import type { Route } from "../../../testing/causes/messages/spread.ts";
import { type Content, escape, Html, markup } from "../../../util/html.ts";
import type { TrafficFigures } from "../../diagnosis/analysis/traffic_figures.ts";
import {
  analysisGapLines,
  figureLines,
  msText,
} from "../text/traffic_lines.ts";
import { preformatted } from "./first_screen.ts";

/** The sizes of the chart, in px. The margins hold the labels. */
const WIDTH = 900;
const LEFT = 110;
const RIGHT = 170;
const ROW_HEIGHT = 24;
const BAR_HEIGHT = 16;
const BASELINE = 16;
const LABEL_GAP = 6;
/** A route of 0 ms is scaled as if it took this long. */
const LEAST_MS = 0.001;
const KEPT_COLOUR = "var(--mark)";
const TRAVEL_COLOUR = "var(--accent)";

/** Returns the sections by their titles. */
export function trafficParts(
  traffic: TrafficFigures | undefined,
): Record<string, Content> {
  if (traffic === undefined || traffic.types.length === 0) return {};
  const title = traffic.operations
    ? "Messages per operation"
    : "Messages by type";
  const types = figureLines("messagesPerOperation", traffic);
  return {
    [title]: preformatted([...types, ...analysisGapLines(traffic)]),
    "The paths of values": routePart(traffic),
  };
}

function routePart(traffic: TrafficFigures): Content {
  const { slowest } = traffic;
  if (!slowest || slowest.hops.length === 0) return "";
  return markup`<p>${figureLines("medianLatencyMs", traffic).join(" ")}</p>
<p>${figureLines("maximumLatencyMs", traffic).join(" ")}</p>
<p>Each row is a hop of the value ${String(slowest.value)}: first it
<b style="color:${KEPT_COLOUR}">waited in a node</b>, and then it was
<b style="color:${TRAVEL_COLOUR}">on the network</b>. The time of lost attempts counts as waiting.</p>
<div class="wide">${new Html(routeChart(slowest))}</div>`;
}

/** Draws a row for each hop. Its bars start where those of the row above end. */
function routeChart({ hops, totalMs }: Route): string {
  const pxPerMs = (WIDTH - LEFT - RIGHT) / Math.max(totalMs, LEAST_MS);
  const rows: string[] = [];
  let receivedX = LEFT;
  for (const [row, { src, dest, keptMs, travelMs }] of hops.entries()) {
    const top = row * ROW_HEIGHT;
    const sentX = receivedX + keptMs * pxPerMs;
    const arrivedX = sentX + travelMs * pxPerMs;
    const bars = drawBar(receivedX, sentX, top, KEPT_COLOUR) +
      drawBar(sentX, arrivedX, top, TRAVEL_COLOUR);
    const ends = escape(`${src} → ${dest}`);
    const times = `${msText(keptMs)} + ${msText(travelMs)}`;
    const [timesX, y] = [(arrivedX + LABEL_GAP).toFixed(1), top + BASELINE];
    rows.push(`<text x="0" y="${y}">${ends}</text>${bars}`);
    rows.push(`<text x="${timesX}" y="${y}">${times}</text>`);
    receivedX = arrivedX;
  }
  const height = hops.length * ROW_HEIGHT;
  return `<svg viewBox="0 0 ${WIDTH} ${height}" font-size="12" role="img" aria-label="The hops of the slowest value">
${rows.join("\n")}</svg>`;
}

function drawBar(
  from: number,
  to: number,
  top: number,
  colour: string,
): string {
  const x = from.toFixed(1);
  const y = top + (ROW_HEIGHT - BAR_HEIGHT) / 2;
  const width = (to - from).toFixed(1);
  return `<rect x="${x}" y="${y}" width="${width}" height="${BAR_HEIGHT}" fill="${colour}"/>`;
}
