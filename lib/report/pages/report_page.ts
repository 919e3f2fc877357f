/** Renders the report of a test as one self-contained HTML file. */
import { diagram } from "../diagram/diagram.ts";
import type { OperationStatus } from "../../checkers/history.ts";
import type { TestResult } from "../../runner/result.ts";
import { playerPart, playerTypes } from "./player.ts";
import { type Focus, focusOf } from "./focus.ts";
import { escape } from "./html.ts";
import { page } from "./page.ts";
import { conflictChart } from "../diagram/conflict_chart.ts";
import { shadeOf, type Summary } from "../analysis/summary.ts";
import { causesOfTest } from "../analysis/test_causes.ts";
import type { LogLine } from "../text/timeline.ts";
import { trafficPart } from "./traffic_part.ts";
import { traceOf } from "../../runner/trace.ts";

/** A report's contents besides the result. */
export interface ReportContext {
  summary: Summary;
  /** The nodes' ids. */
  nodeIds: readonly string[];
  /** The verdict's lines. */
  verdict: readonly string[];
  /** The end of each node's log, by node id. */
  logs: Readonly<Record<string, string>>;
  /** The log lines for the player. */
  logLines?: readonly LogLine[];
}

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
  ok: "#2b8a3e",
  fail: "#b06000",
  info: "#d93025",
};

/** Returns the report as HTML. */
export function reportPage(result: TestResult, context: ReportContext): string {
  const { summary, nodeIds, verdict, logs } = context;
  const focus = focusOf(result);
  const [headline = "", ...details] = verdict;
  const logParts = nodeIds.filter((node) => node in logs).map((node) =>
    `<details><summary>${escape(node)}</summary><pre>${
      escape(logs[node]!) || "empty"
    }</pre></details>`
  );
  return page(
    headline,
    `<h1 class="${shadeOf(summary)}">${escape(headline)}</h1>
${details.length > 0 ? `<pre>${escape(details.join("\n"))}</pre>` : ""}
<p><code>${escape(summary.command)}</code>${seedPart(summary)}</p>
${conflictPart(result)}
${evidencePart(focus, result)}
${trafficPart(summary.traffic)}
<h2>All messages</h2>
${playerPart(result, nodeIds, focus, context.logLines)}
${chartsPart(result)}
<h2>Node logs</h2>
${logParts.join("\n")}`,
  );
}

/** Draws latencies and throughput, if there are enough requests and seconds to show something. */
function chartsPart(result: TestResult): string {
  const requests = result.history.filter(({ final }) => !final).length;
  if (requests < MIN_POINTS) return "";
  const throughput = result.loadMs < MIN_SECONDS * 1000
    ? ""
    : `<h2>Throughput</h2>\n${throughputChart(result)}`;
  return `<h2>Latency</h2>
<p>Each point is a request: <b style="color:${COLOURS.ok}">successful</b>,
<b style="color:${COLOURS.fail}">refused</b> or
<b style="color:${COLOURS.info}">without a known result</b>.
The time of faults is grey.</p>
${latencyChart(result)}
${throughput}`;
}

/** Says how to repeat a test, unless its command already has the seed. */
function seedPart({ command, seed, date }: Summary): string {
  const flags = `--seed ${seed}${date ? ` --date ${date}` : ""}`;
  return `${command} `.includes(` --seed ${seed} `) ? "" : `<br>
Seed ${seed}: add <code>${flags}</code> to repeat the requests and faults.`;
}

/** Draws the operations that are not linearizable. */
function conflictPart(result: TestResult): string {
  const conflict = causesOfTest(result).find(({ kind }) => kind === "conflict");
  if (conflict?.operations === undefined) return "";
  return `<h2>The operations that conflict</h2>
<p>Each operation must take effect at one moment between its request and its reply.
No such moment explains the red one. Time is not to scale.</p>
${conflictChart(conflict.operations)}`;
}

/** Draws the messages that show a cause. */
function evidencePart(focus: Focus, result: TestResult): string {
  const { messages, leftOut, faults } = focus;
  if (messages.length === 0) return "";
  const more = leftOut > 0
    ? ` The diagram leaves out ${leftOut} more that show it.`
    : "";
  const types = playerTypes(result, focus);
  return `<h2>The messages that show it</h2>
<p>${messages.length} of ${result.messageCount} messages.${more}</p>
<div class="wide">${diagram(traceOf(messages, faults), { types })}</div>`;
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
    return `<rect x="${x}" y="0" width="${width}" height="${HEIGHT}" fill="#ddd"><title>${kind}</title></rect>`;
  });
  const lines = labels.map(([y, text]) =>
    `<line x1="${LEFT}" x2="${WIDTH}" y1="${y}" y2="${y}" stroke="#ccc"/><text x="${
      LEFT - 6
    }" y="${y + 4}" text-anchor="end">${text}</text>`
  );
  const seconds = result.loadMs / 1000;
  return `<svg viewBox="0 -10 ${WIDTH + 10} ${
    HEIGHT + 40
  }" font-size="12" font-family="system-ui,sans-serif">
${faults.join("")}${lines.join("")}${content}
<text x="${LEFT}" y="${HEIGHT + 20}">0 s</text>
<text x="${WIDTH}" y="${HEIGHT + 20}" text-anchor="end">${
    Number(seconds.toPrecision(3))
  } s</text></svg>`;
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
      ? entry.error ?? "no reply"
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
