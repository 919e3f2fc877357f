/**
 * The section of a report that explains its figures, and draws the route of the
 * slowest value.
 */
import type { Route } from "../../../testing/explain/messages/spread.ts";
import { type Content, escape, Html, markup } from "../../../util/html.ts";
import type { TrafficFigures } from "../../diagnosis/analysis/traffic_figures.ts";
import { figureLines, lackLines, msText } from "../text/traffic_lines.ts";

/** Sizes of the chart, in px. */
const WIDTH = 900;
const LEFT = 110;
const RIGHT = 170;
const ROW = 24;
const KEPT = "var(--mark)";
const TRAVEL = "var(--accent)";

/** Returns the sections by their titles. */
export function trafficParts(
  traffic: TrafficFigures | undefined,
): Record<string, Content> {
  if (traffic === undefined || traffic.types.length === 0) return {};
  const { operations, slowest } = traffic;
  const text = (lines: string[]) =>
    lines.length > 0 && markup`<pre>${lines.join("\n")}</pre>`;
  const types = figureLines("messagesPerOperation", traffic);
  return {
    [`Messages ${operations ? "per operation" : "by type"}`]: text([
      ...types,
      ...lackLines(traffic),
    ]),
    "The paths of values": !!slowest?.hops.length &&
      markup`<p>${figureLines("medianLatencyMs", traffic).join(" ")}</p>
<p>${figureLines("maximumLatencyMs", traffic).join(" ")}</p>
<p>Each row is a hop of the value ${String(slowest.value)}: first it
<b style="color:${KEPT}">waited in a node</b>, and then it was
<b style="color:${TRAVEL}">on the network</b>. The time of lost attempts counts as waiting.</p>
<div class="wide">${new Html(routeChart(slowest))}</div>`,
  };
}

function routeChart({ hops, totalMs }: Route): string {
  const scale = (WIDTH - LEFT - RIGHT) / Math.max(totalMs, 0.001);
  let x = LEFT;
  const rows = hops.map(({ src, dest, keptMs, travelMs }, row) => {
    const y = row * ROW;
    const bar = (ms: number, colour: string) => {
      const start = x;
      x += ms * scale;
      return `<rect x="${start.toFixed(1)}" y="${y + 4}" width="${
        (x - start).toFixed(1)
      }" height="${ROW - 8}" fill="${colour}"/>`;
    };
    const bars = bar(keptMs, KEPT) + bar(travelMs, TRAVEL);
    return `<text x="0" y="${y + 16}">${
      escape(`${src} → ${dest}`)
    }</text>${bars}
<text x="${(x + 6).toFixed(1)}" y="${y + 16}">${msText(keptMs)} + ${
      msText(travelMs)
    }</text>`;
  });
  return `<svg viewBox="0 0 ${WIDTH} ${
    hops.length * ROW
  }" font-size="12" role="img" aria-label="The hops of the slowest value">
${rows.join("\n")}</svg>`;
}
