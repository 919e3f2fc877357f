/** The charts and tables of a report's figures. */
import { assertEquals } from "@std/assert";
import type { Summary } from "../../../../lib/tools/diagnosis/analysis/summary.ts";
import type { TrafficFigures } from "../../../../lib/tools/diagnosis/analysis/traffic_figures.ts";
import { drawCharts } from "../../../../lib/tools/report/pages/charts.ts";
import { figuresPane } from "../../../../lib/tools/report/pages/figures_pane.ts";
import { trafficParts } from "../../../../lib/tools/report/pages/traffic_part.ts";
import { STABLE_LATENCY } from "../../../../lib/tools/report/text/limits_table.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { markup } from "../../../../lib/testing/util/html.ts";

const LATENCY = "Latency of requests";

const request = (invokedAt: number, ms: number, fields = {}) => (
  {
    index: 1,
    node: "n0",
    request: { type: "read" },
    status: "ok",
    invokedAt,
    completedAt: invokedAt + ms,
    ...fields,
  }
);
const quick = (count: number) => Array(count).fill(request(0, 1));
const charts = (
  history: object[],
  loadMs = 2000,
  causedFaults: object[] = [],
) => drawCharts({ history, loadMs, causedFaults } as unknown as TestResult);
const tags = (html: { text: string } | undefined, name: string) =>
  html?.text.match(RegExp(`<${name} .*?</${name}>`, "g")) ?? [];

Deno.test("charts: they need ten requests before the final ones, and throughput two seconds", () => {
  assertEquals(
    Object.keys(charts([...quick(9), request(0, 1, { final: true })])),
    [],
  );
  assertEquals(Object.keys(charts(quick(10), 1999)), [LATENCY]);
  assertEquals(Object.keys(charts(quick(10))), [LATENCY, "Throughput"]);
});

Deno.test("charts: latencies have a logarithmic scale, and the colour of their outcome", () => {
  const { [LATENCY]: Latency } = charts([
    request(-5, 0),
    request(1000, 10, { status: "fail" }),
    request(9000, Infinity, { status: "info" }),
    request(500, 100, { status: "info", error: "<crash>" }),
    ...quick(6),
  ]);
  assertEquals(tags(Latency, "circle").slice(0, 4), [
    '<circle cx="0%" cy="200" r="2" fill="var(--good)"><title>operation 1, read, n0: 0.0 ms</title></circle>',
    '<circle cx="50%" cy="120" r="2" fill="var(--mark)"><title>operation 1, read, n0: 10.0 ms</title></circle>',
    '<circle cx="100%" cy="0" r="2" fill="var(--bad)"><title>operation 1, read, n0: no reply</title></circle>',
    '<circle cx="25%" cy="80" r="2" fill="var(--bad)"><title>operation 1, read, n0: &lt;crash></title></circle>',
  ]);
  assertEquals(tags(Latency, "text"), [
    '<text x="-6" y="160" dy="4" text-anchor="end">1 ms</text>',
    '<text x="-6" y="120" dy="4" text-anchor="end">10 ms</text>',
    '<text x="-6" y="80" dy="4" text-anchor="end">100 ms</text>',
    '<text x="-6" y="40" dy="4" text-anchor="end">1 s</text>',
    '<text class="tick" x="0%" y="222">0 s</text>',
    '<text class="tick" x="100%" y="222">2 s</text>',
  ]);
});

Deno.test("charts: a long test has at most 5000 points", () => {
  assertEquals(tags(charts(quick(5001))[LATENCY], "circle").length, 2501);
});

Deno.test("charts: throughput counts each second's successes, in front of the faults", () => {
  const others = [
    request(900, 200),
    request(1000, 1, { status: "fail" }),
    request(1999, 1),
  ];
  const fault = { kind: "kill", fromUs: 500_000, untilUs: 1_000_000 };
  const { Throughput } = charts([...quick(8), ...others], 2000, [fault]);
  assertEquals(Throughput?.text.split(/\n|(?=<rect|<line)/), [
    '<div class="plot" style="--label:3ch"><svg height="200" role="img" aria-label="The successful requests in each second">',
    '<rect class="fault" x="25%" width="25%" height="200"><title>kill</title></rect>',
    '<line x2="100%" y1="0" y2="0"/><text x="-6" y="0" dy="4" text-anchor="end">8/s</text>',
    '<line x2="100%" y1="200" y2="200"/><text x="-6" y="200" dy="4" text-anchor="end">0</text>',
    '<rect x="0%" y="0" width="47.5%" height="200" fill="var(--good)"><title>8/s</title></rect>',
    '<rect x="50%" y="175" width="47.5%" height="25" fill="var(--good)"><title>1/s</title></rect>',
    '<text class="tick" x="0%" y="222">0 s</text><text class="tick" x="100%" y="222">2 s</text></svg></div>',
  ]);
});

const ROUTE = {
  value: 5,
  totalMs: 100,
  hops: [
    { src: "n0", dest: "n1", keptMs: 10, travelMs: 15 },
    { src: "n1", dest: "n2", keptMs: 50, travelMs: 25 },
  ],
};
const TRAFFIC = {
  operations: 10,
  types: [{ type: "tell", count: 25, failed: 0 }],
  typical: ROUTE,
  slowest: ROUTE,
} as unknown as TrafficFigures;

Deno.test("traffic: each hop's bars start where those above end", () => {
  const { text } = markup`${trafficParts(TRAFFIC)["The paths of values"]}`;
  assertEquals(
    text.match(/n\d → n\d(?=<)|\d+ ms \+ \d+ ms|[-\w]+:[\d.]+%[^"]*/g),
    [
      ...["n0 → n1", "10 ms + 15 ms", "--start:0%"],
      ...["width:10%;color:var(--mark)", "width:15%;color:var(--accent)"],
      ...["n1 → n2", "50 ms + 25 ms", "--start:25%"],
      ...["width:50%;color:var(--mark)", "width:25%;color:var(--accent)"],
    ],
  );
});

Deno.test("traffic: a section needs messages, and the chart a route", () => {
  assertEquals(trafficParts({ ...TRAFFIC, types: [] }), {});
  const short = trafficParts(
    {
      ...TRAFFIC,
      operations: undefined,
      slowest: { ...ROUTE, hops: [] },
    } as unknown as TrafficFigures,
  );
  assertEquals(Object.keys(short), ["Messages by type", "The paths of values"]);
  assertEquals(short["The paths of values"], "");
});

const FIGURES = {
  operations: 1200,
  ok: 1100,
  fail: 60,
  info: 40,
  messagesPerOperation: 2.5,
};
const paneOf = (limits: object[], traffic?: object) =>
  figuresPane({ figures: FIGURES, limits, traffic } as unknown as Summary).text;

Deno.test("figures: without limits, the table has the measured figures and the counts", () => {
  assertEquals(paneOf([]).split(/\n|(?=<tr>)/), [
    '<section class="card pane" id="figures"><header><h2>Figures</h2><span class="soft">No limits apply to this run.</span></header>',
    '<div class="body" tabindex="0"><table>',
    '<tr><th></th><th class="number">this run</th></tr>',
    '<tr><td>messages per operation</td><td class="number"><b>2.5</b></td></tr>',
    '<tr><td>requests</td><td class="number">1,200</td></tr>',
    '<tr><td>successful</td><td class="number">1,100</td></tr>',
    '<tr><td>refused</td><td class="number">60</td></tr>',
    '<tr><td>without a known result</td><td class="number">40</td></tr></table></div></section>',
  ]);
  assertEquals(paneOf([], { types: [] }).includes("per operation"), false);
});

Deno.test("figures: each limit has a gauge and a verdict, and a miss has its reasons", () => {
  const html = paneOf([
    { figure: "messagesPerOperation", value: 2.5, limit: 1, met: false },
    { figure: "medianLatencyMs", value: 100, limit: 200, met: true },
    { figure: "maximumLatencyMs", limit: 300, met: false, doubtful: true },
  ], TRAFFIC);
  assertEquals(html.split(/(?=<tr>)/).slice(1, 6), [
    '<tr><th></th><th class="number">this run</th><th class="number">limit</th><th></th></tr>',
    '<tr><td>messages per operation</td><td class="number"><b>2.5</b></td><td class="number">1.0</td><td class="invalid"><span class="gauge" style="--value:100%;--limit:70%"></span> too many</td></tr>',
    '<tr><td>median stable latency</td><td class="number"><b>-</b></td><td class="number">200 ms</td><td class="valid"><span class="gauge" style="--value:35%;--limit:70%"></span> met</td></tr>',
    '<tr><td>maximum stable latency</td><td class="number"><b>-</b></td><td class="number">300 ms</td><td class="unknown"><span class="gauge" style="--value:0%;--limit:70%"></span> not judged</td></tr>',
    '<tr><td>requests</td><td class="number">1,200</td><td colspan="2"></td></tr>',
  ]);
  assertEquals(html.match(/(?<=<pre>)[^,<]*/g), [
    "tell   2.5",
    "The slowest value",
  ]);
});

Deno.test("figures: stable latency is defined if the table shows it", () => {
  const figures = { ...FIGURES, stableLatenciesMs: { 0.5: 1, 1: 2 } };
  const isDefined = (run: object) =>
    figuresPane({ limits: [], ...run } as unknown as Summary).text
      .includes(STABLE_LATENCY);
  assertEquals(
    [
      isDefined({ figures }),
      isDefined({ figures: FIGURES }),
      isDefined({ figures, traffic: { types: [] } }),
    ],
    [true, false, false],
  );
});
