/**
 * Draws the SVG charts of a test's latencies and throughput, for its report.
 */
import {
  type HistoryEntry,
  type OperationStatus,
  requestTypeOf,
} from "../../../testing/checkers/history.ts";
import { escape, Html } from "../../../util/html.ts";
import { shortened } from "../../diagnosis/analysis/node_error.ts";
import type { TestResult } from "../../runner/result.ts";

/** The size of a chart, in px. The labels of the vertical axis are left of `LEFT`. */
const WIDTH = 900;
const HEIGHT = 200;
const LEFT = 60;
/** The plot, with margins for the labels above, right of and below it. */
const VIEW_BOX = `0 -10 ${WIDTH + 10} ${HEIGHT + 40}`;
/** The ends of the latency chart's logarithmic scale, in ms. */
const LATENCY_SCALE = { least: 0.1, most: 10_000, decades: 5 };
/** With more requests, the latency chart shows only every nth one. */
const MAX_POINTS = 5000;
/** A test with fewer requests gets no charts. */
const MIN_POINTS = 10;
/** A test of fewer seconds gets no chart of its throughput. */
const MIN_SECONDS = 2;
/** The offsets of a label from the left end of its grid line, in px. */
const GRID_LABEL = { x: -6, y: 4 };
/** The distance from the plot to the baseline of the time labels, in px. */
const TIME_LABEL_GAP = 20;

const COLOURS: Readonly<Record<OperationStatus, string>> = {
  ok: "var(--good)",
  fail: "var(--mark)",
  info: "var(--bad)",
};

const LATENCY_TITLE = "Latency of requests";
const LATENCY_KEY =
  `<p>Each point is the time until a request's reply: <b style="color:${COLOURS.ok}">successful</b>,
<b style="color:${COLOURS.fail}">refused</b> or
<b style="color:${COLOURS.info}">without a known result</b>.
The time of faults is grey.</p>`;

type Charted = Pick<TestResult, "history" | "loadMs" | "causedFaults">;

/** Returns the charts by their titles, if there are enough requests and seconds to show something. */
export function drawCharts(result: Charted): Record<string, Html> {
  const requests = result.history.filter(({ final }) => !final);
  if (requests.length < MIN_POINTS) return {};
  const latency = new Html(`${LATENCY_KEY}\n${latencyChart(result, requests)}`);
  if (result.loadMs < MIN_SECONDS * 1000) return { [LATENCY_TITLE]: latency };
  const throughput = new Html(throughputChart(result, requests));
  return { [LATENCY_TITLE]: latency, "Throughput": throughput };
}

/**
 * Draws a point for each request. A request that never completed is at the top.
 */
function latencyChart(
  result: Charted,
  requests: readonly HistoryEntry[],
): string {
  const step = Math.ceil(requests.length / MAX_POINTS);
  const points = requests.filter((_, i) => i % step === 0).map((entry) => {
    const { invokedAt, completedAt, status, index, node, error = "no reply" } =
      entry;
    const ms = completedAt === Infinity
      ? LATENCY_SCALE.most
      : completedAt - invokedAt;
    const outcome = status === "info"
      ? shortened(error)
      : `${ms.toFixed(1)} ms`;
    const title = escape(
      `operation ${index}, ${requestTypeOf(entry)}, ${node}: ${outcome}`,
    );
    const [x, y] = [timeX(result, invokedAt), latencyY(ms)];
    const colour = COLOURS[status];
    return `<circle cx="${x}" cy="${y}" r="2" fill="${colour}"><title>${title}</title></circle>`;
  });
  return timeChart(result, points, [
    { y: latencyY(1), label: "1 ms" },
    { y: latencyY(10), label: "10 ms" },
    { y: latencyY(100), label: "100 ms" },
    { y: latencyY(1000), label: "1 s" },
  ]);
}

/** Draws the number of successful requests in each second. */
function throughputChart(
  result: Charted,
  requests: readonly HistoryEntry[],
): string {
  const counts = new Array<number>(Math.ceil(result.loadMs / 1000)).fill(0);
  for (const { status, completedAt } of requests) {
    const second = Math.floor(completedAt / 1000);
    const count = counts[second];
    if (status === "ok" && count !== undefined) counts[second] = count + 1;
  }
  const most = counts.reduce((a, b) => Math.max(a, b), 1);
  const bars = counts.map((count, second) => {
    const x = timeX(result, second * 1000);
    // The bars are 1 px apart.
    const width = Math.max(1, timeX(result, (second + 1) * 1000) - x - 1);
    const height = Math.round(count / most * HEIGHT);
    const y = HEIGHT - height;
    return `<rect x="${x}" y="${y}" width="${width}" height="${height}" fill="${COLOURS.ok}"><title>${count}/s</title></rect>`;
  });
  return timeChart(result, bars, [
    { y: 0, label: `${most}/s` },
    { y: HEIGHT, label: "0" },
  ]);
}

/** Draws shapes over the time of the test, with its faults behind them. */
function timeChart(
  result: Charted,
  shapes: readonly string[],
  gridLines: readonly { y: number; label: string }[],
): string {
  const faults = result.causedFaults.map(({ kind, fromUs, untilUs }) => {
    const x = timeX(result, fromUs / 1000);
    const width = Math.max(1, timeX(result, untilUs / 1000) - x);
    return `<rect x="${x}" y="0" width="${width}" height="${HEIGHT}" fill="var(--line)"><title>${kind}</title></rect>`;
  });
  const grid = gridLines.map(({ y, label }) => {
    const [labelX, labelY] = [LEFT + GRID_LABEL.x, y + GRID_LABEL.y];
    return `<line x1="${LEFT}" x2="${WIDTH}" y1="${y}" y2="${y}" stroke="var(--edge)" stroke-width=".5"/>` +
      `<text x="${labelX}" y="${labelY}" text-anchor="end">${label}</text>`;
  });
  const axisY = HEIGHT + TIME_LABEL_GAP;
  const seconds = Number((result.loadMs / 1000).toPrecision(3));
  return `<div class="wide"><svg viewBox="${VIEW_BOX}" font-size="12">
${[...faults, ...grid, ...shapes].join("")}
<text x="${LEFT}" y="${axisY}">0 s</text>
<text x="${WIDTH}" y="${axisY}" text-anchor="end">${seconds} s</text></svg></div>`;
}

function timeX({ loadMs }: Charted, ms: number): number {
  const share = clamp(ms / Math.max(1, loadMs), 0, 1);
  return roundToTenth(LEFT + share * (WIDTH - LEFT));
}

function latencyY(ms: number): number {
  const { least, most, decades } = LATENCY_SCALE;
  const above = Math.log10(clamp(ms, least, most)) - Math.log10(least);
  return roundToTenth((1 - above / decades) * HEIGHT);
}

function clamp(value: number, least: number, most: number): number {
  return Math.min(most, Math.max(least, value));
}

function roundToTenth(value: number): number {
  return Math.round(value * 10) / 10;
}
