/**
 * Draws the SVG charts of a test's latencies and throughput, for its report.
 */
import {
  type HistoryEntry,
  type OperationStatus,
  requestTypeOf,
} from "../../../testing/checkers/history.ts";
import { escape, Html, markup } from "../../../testing/util/html.ts";
import { shortened } from "../../diagnosis/analysis/node_error.ts";
import type { TestResult } from "../../runner/result.ts";
import { drawPlot, percent, type Plot } from "../diagram/plot.ts";

/** The height of a chart's plot, in px. */
const HEIGHT = 200;
/** The ends of the latency chart's logarithmic scale, in ms. */
const LATENCY_SCALE = { least: 0.1, most: 10_000, decades: 5 };
/** With more requests, the latency chart shows only every nth one. */
const MAX_POINTS = 5000;
/** A test with fewer requests gets no charts. */
const MIN_POINTS = 10;
/** A test of fewer seconds gets no chart of its throughput. */
const MIN_SECONDS = 2;
/** The part of its second that a bar covers. */
const BAR_SHARE = 0.95;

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
  const latency = markup`${new Html(LATENCY_KEY)}\n${
    latencyChart(result, requests)
  }`;
  if (result.loadMs < MIN_SECONDS * 1000) return { [LATENCY_TITLE]: latency };
  const throughput = throughputChart(result, requests);
  return { [LATENCY_TITLE]: latency, "Throughput": throughput };
}

/**
 * Draws a point for each request. A request that never completed is at the top.
 */
function latencyChart(
  result: Charted,
  requests: readonly HistoryEntry[],
): Html {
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
    const [x, y] = [percent(timeX(result, invokedAt)), latencyY(ms)];
    const colour = COLOURS[status];
    return `<circle cx="${x}" cy="${y}" r="2" fill="${colour}"><title>${title}</title></circle>`;
  });
  return timeChart(result, {
    name: "The latency of each request",
    shapes: points,
    grid: [
      { y: latencyY(1), label: "1 ms" },
      { y: latencyY(10), label: "10 ms" },
      { y: latencyY(100), label: "100 ms" },
      { y: latencyY(1000), label: "1 s" },
    ],
  });
}

/** Draws the number of successful requests in each second. */
function throughputChart(
  result: Charted,
  requests: readonly HistoryEntry[],
): Html {
  const counts = new Array<number>(Math.ceil(result.loadMs / 1000)).fill(0);
  for (const { status, completedAt } of requests) {
    const second = Math.floor(completedAt / 1000);
    const count = counts[second];
    if (status === "ok" && count !== undefined) counts[second] = count + 1;
  }
  const most = counts.reduce((a, b) => Math.max(a, b), 1);
  const bars = counts.map((count, second) => {
    const from = timeX(result, second * 1000);
    const to = timeX(result, (second + 1) * 1000);
    const [x, width] = [percent(from), percent(BAR_SHARE * (to - from))];
    const height = Math.round(count / most * HEIGHT);
    const y = HEIGHT - height;
    return `<rect x="${x}" y="${y}" width="${width}" height="${height}" fill="${COLOURS.ok}"><title>${count}/s</title></rect>`;
  });
  return timeChart(result, {
    name: "The successful requests in each second",
    shapes: bars,
    grid: [
      { y: 0, label: `${most}/s` },
      { y: HEIGHT, label: "0" },
    ],
  });
}

/** Draws shapes over the time of the test, with its faults behind them. */
function timeChart(
  result: Charted,
  plot: Pick<Plot, "name" | "shapes" | "grid">,
): Html {
  const background = result.causedFaults.map(({ kind, fromUs, untilUs }) => {
    const from = timeX(result, fromUs / 1000);
    const to = timeX(result, untilUs / 1000);
    const [x, width] = [percent(from), percent(to - from)];
    return `<rect class="fault" x="${x}" width="${width}" height="${HEIGHT}"><title>${kind}</title></rect>`;
  });
  const seconds = Number((result.loadMs / 1000).toPrecision(3));
  const ticks = [{ at: 0, label: "0 s" }, { at: 1, label: `${seconds} s` }];
  return drawPlot({ ...plot, height: HEIGHT, background, ticks });
}

/** Returns the position of a time, as a fraction of the width. */
function timeX({ loadMs }: Charted, ms: number): number {
  return clamp(ms / Math.max(1, loadMs), 0, 1);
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
