/** The report of a test: one HTML file that needs no other. */
import { diagram } from "./diagram.ts";
import type { HistoryEntry } from "../checkers/history.ts";
import type { TestResult } from "../runner/result.ts";
import { playerPart } from "./player.ts";
import type { AnyCause } from "./cause_lines.ts";
import { gradeOf, type Summary } from "./summary.ts";
import { causesOfTest } from "./test_causes.ts";
import { traceOf } from "../runner/trace.ts";

/** A report's contents besides the result. */
export interface ReportContext {
  summary: Summary;
  /** The nodes' ids. */
  nodeIds: readonly string[];
  /** The verdict's lines. */
  verdict: readonly string[];
  /** By node: the end of its log. */
  logs: Readonly<Record<string, string>>;
}

/** Size of the charts, in px. */
const WIDTH = 900;
const HEIGHT = 200;
const LEFT = 60;
/** The largest number of requests in a chart. Others are left out evenly. */
const MAX_POINTS = 5000;
/** The largest number of messages in a diagram. */
const MAX_MESSAGES = 200;
const COLOURS: Readonly<Record<HistoryEntry["status"], string>> = {
  ok: "#2b8a3e",
  fail: "#b06000",
  info: "#d93025",
};

const STYLE =
  `body{font:15px/1.5 system-ui,sans-serif;max-width:960px;margin:2em auto;padding:0 1em}
pre{background:#f3f4f6;padding:1em;overflow:auto;white-space:pre-wrap;border-radius:6px}
h2{margin-top:2em}svg{max-width:100%;height:auto;background:#fff}
iframe{width:min(1560px,98vw);height:1000px;margin-left:calc(50% - min(780px,49vw));border:0}
.valid{color:#2b8a3e}.invalid,.failed{color:#d93025}.unknown{color:#b06000}`;

/** Returns the report as HTML. */
export function reportPage(result: TestResult, context: ReportContext): string {
  const { summary, nodeIds, verdict, logs } = context;
  const [cause] = result.outcome === "valid" ? [] : causesOfTest(result);
  const [headline = "", ...details] = verdict;
  const logParts = nodeIds.filter((node) => node in logs).map((node) =>
    `<details><summary>${escape(node)}</summary><pre>${
      escape(logs[node]!) || "empty"
    }</pre></details>`
  );
  return `<!DOCTYPE html>
<html lang="en"><meta charset="utf-8"><title>${escape(headline)}</title>
<meta name="viewport" content="width=device-width"><style>${STYLE}</style>
<h1 class="${gradeOf(summary)}">${escape(headline)}</h1>
<pre>${escape(details.join("\n"))}</pre>
<p><code>${escape(summary.command)}</code><br>
Seed ${summary.seed}: add <code>--seed ${summary.seed}</code> to repeat the requests and faults.</p>
${cause ? evidencePart(cause, result) : ""}
<h2>All messages</h2>
${
    playerPart(
      result,
      nodeIds,
      Math.min(cause?.atMs ?? 0, cause?.operations?.[0]?.invokedAt ?? Infinity),
    )
  }
<h2>Latency</h2>
<p>Each point is a request: <b style="color:${COLOURS.ok}">successful</b>,
<b style="color:${COLOURS.fail}">refused</b> or
<b style="color:${COLOURS.info}">without a known result</b>.
The time of faults is grey.</p>
${latencyChart(result)}
<h2>Throughput</h2>
${throughputChart(result)}
<h2>Node logs</h2>
${logParts.join("\n")}
</html>
`;
}

function escape(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;")
    .replaceAll('"', "&quot;");
}

/** Draws the messages that show a cause. */
function evidencePart(cause: AnyCause, result: TestResult): string {
  const numbers = [...new Set(cause.messages.map(({ m }) => m))].sort((a, b) =>
    a - b
  );
  if (numbers.length === 0) return "";
  const messages = numbers.slice(0, MAX_MESSAGES).map((m) =>
    result.messages[m]!
  );
  return `<h2>The messages that show it</h2>
<p>${messages.length} of ${result.messageCount} messages.</p>
${diagram(traceOf(messages, result.causedFaults))}`;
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
    seconds.toFixed(0)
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
