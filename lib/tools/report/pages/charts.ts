/** The charts of a test's latencies and throughput. */
import type { OperationStatus } from "../../../testing/checkers/history.ts";
import type { TestResult } from "../../runner/result.ts";
import { shortened } from "../../diagnosis/analysis/node_error.ts";
import { escape, Html } from "../../../util/html.ts";

/** Size of the charts, in px. */
const WIDTH = 900;
const HEIGHT = 200;
const LEFT = 60;
/**
 * The maximum number of points in the latency chart. With more requests, it
 * shows every nth one.
 */
const MAX_POINTS = 5000;
/**
 * Charts are drawn only with at least `MIN_POINTS` requests. The throughput
 * chart also needs a test of at least `MIN_SECONDS`.
 */
const MIN_POINTS = 10;
const MIN_SECONDS = 2;
/** The colour of an operation. */
const COLOURS: Readonly<Record<OperationStatus, string>> = {
  ok: "var(--good)",
  fail: "var(--mark)",
  info: "var(--bad)",
};

/** Returns the charts by their titles, if there are enough requests and seconds to show something. */
export function chartsOf(result: TestResult): Record<string, Html> {
  const requests = result.history.filter(({ final }) => !final).length;
  if (requests < MIN_POINTS) return {};
  return {
    Latency: new Html(
      `<p>Each point is a request: <b style="color:${COLOURS.ok}">successful</b>,
<b style="color:${COLOURS.fail}">refused</b> or
<b style="color:${COLOURS.info}">without a known result</b>.
The time of faults is grey.</p>
${latencyChart(result)}`,
    ),
    ...result.loadMs >= MIN_SECONDS * 1000 &&
      { Throughput: new Html(throughputChart(result)) },
  };
}

/** A chart whose horizontal axis is the time of the test. */
function chart(
  result: TestResult,
  labels: readonly [y: number, text: string][],
  content: string,
): string {
  const faults = result.causedFaults.map(({ kind, fromUs, untilUs }) => {
    const x = timeX(result, fromUs / 1000);
    const width = Math.max(1, timeX(result, untilUs / 1000) - x);
    return `<rect x="${x}" y="0" width="${width}" height="${HEIGHT}" fill="var(--line)"><title>${kind}</title></rect>`;
  });
  const lines = labels.map(([y, text]) =>
    `<line x1="${LEFT}" x2="${WIDTH}" y1="${y}" y2="${y}" stroke="var(--edge)" stroke-width=".5"/><text x="${
      LEFT - 6
    }" y="${y + 4}" text-anchor="end">${text}</text>`
  );
  const seconds = result.loadMs / 1000;
  return `<div class="wide"><svg viewBox="0 -10 ${WIDTH + 10} ${
    HEIGHT + 40
  }" font-size="12">
${faults.join("")}${lines.join("")}${content}
<text x="${LEFT}" y="${HEIGHT + 20}">0 s</text>
<text x="${WIDTH}" y="${HEIGHT + 20}" text-anchor="end">${
    Number(seconds.toPrecision(3))
  } s</text></svg></div>`;
}

function timeX({ loadMs }: TestResult, ms: number): number {
  const part = Math.min(1, Math.max(0, ms / Math.max(1, loadMs)));
  return Math.round((LEFT + part * (WIDTH - LEFT)) * 10) / 10;
}

/** Latencies on a logarithmic scale from 0.1 ms to 10 s. */
function latencyChart(result: TestResult): string {
  const all = result.history.filter(({ final }) => !final);
  const step = Math.ceil(all.length / MAX_POINTS);
  const y = (ms: number) => {
    const part = (Math.log10(Math.min(10_000, Math.max(0.1, ms))) + 1) / 5;
    return Math.round((1 - part) * HEIGHT * 10) / 10;
  };
  const points = all.filter((_, i) => i % step === 0).map((entry) => {
    const { invokedAt, completedAt, status, index, node, request } = entry;
    const ms = completedAt === Infinity ? 10_000 : completedAt - invokedAt;
    const title = status === "info"
      ? shortened(entry.error ?? "no reply")
      : `${ms.toFixed(1)} ms`;
    return `<circle cx="${timeX(result, invokedAt)}" cy="${
      y(ms)
    }" r="2" fill="${COLOURS[status]}"><title>${
      escape(`operation ${index}, ${request!.type}, ${node}: ${title}`)
    }</title></circle>`;
  });
  return chart(result, [
    [y(1), "1 ms"],
    [y(10), "10 ms"],
    [y(100), "100 ms"],
    [y(1000), "1 s"],
  ], points.join(""));
}

/** Successful requests in each second. */
function throughputChart(result: TestResult): string {
  const seconds = Math.max(1, Math.ceil(result.loadMs / 1000));
  const counts = new Array<number>(seconds).fill(0);
  for (const { status, final, completedAt } of result.history) {
    const second = Math.floor(completedAt / 1000);
    if (status === "ok" && !final && second < seconds) counts[second]!++;
  }
  const most = counts.reduce((a, b) => Math.max(a, b), 1);
  const bars = counts.map((count, second) => {
    const x = timeX(result, second * 1000);
    const width = Math.max(1, timeX(result, (second + 1) * 1000) - x - 1);
    const height = Math.round(count / most * HEIGHT);
    return `<rect x="${x}" y="${
      HEIGHT - height
    }" width="${width}" height="${height}" fill="${COLOURS.ok}"><title>${count}/s</title></rect>`;
  });
  return chart(result, [[0, `${most}/s`], [HEIGHT, "0"]], bars.join(""));
}
