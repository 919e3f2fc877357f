/**
 * Renders the sections of a report that explain its figures: the messages by
 * type, and the route on which the slowest value reached all nodes.
 */
import type { Route } from "../../../testing/causes/messages/spread.ts";
import { type Content, type Html, markup } from "../../../testing/util/html.ts";
import type { TrafficFigures } from "../../diagnosis/analysis/traffic_figures.ts";
import { percent } from "../diagram/plot.ts";
import {
  analysisGapLines,
  figureLines,
  msText,
} from "../text/traffic_lines.ts";
import { preformatted } from "./first_screen.ts";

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
${routeChart(slowest)}`;
}

/** Draws a row for each hop. Its bars start where those of the row above end. */
function routeChart({ hops, totalMs }: Route): Html {
  const widthOf = (ms: number) => percent(ms / Math.max(totalMs, LEAST_MS));
  const drawBar = (ms: number, colour: string) =>
    markup`<i style="width:${widthOf(ms)};color:${colour}"></i>`;
  const rows: Html[] = [];
  let receivedMs = 0;
  for (const { src, dest, keptMs, travelMs } of hops) {
    const bars = [
      drawBar(keptMs, KEPT_COLOUR),
      drawBar(travelMs, TRAVEL_COLOUR),
    ];
    const times = `${msText(keptMs)} + ${msText(travelMs)}`;
    const start = widthOf(receivedMs);
    rows.push(
      markup`<span>${src} → ${dest}</span><span class="number">${times}</span><div style="--start:${start}">${bars}</div>\n`,
    );
    receivedMs += keptMs + travelMs;
  }
  return markup`<div class="hops">${rows}</div>`;
}
