/** The charts of a report. */
import { assertEquals } from "@std/assert";
import { idOf } from "../../../lib/tools/leaks/by_line/probes.ts";
import { growthCharts } from "../../../lib/tools/leaks/charts.ts";
import { drawChart } from "../../../lib/tools/leaks/line_chart.ts";
import type { LeakResult } from "../../../lib/tools/leaks/verdict.ts";
import { byLine, leak, lineSample, sample } from "./made_up.ts";

const chartsFor = (result: Omit<LeakResult, "log">) =>
  growthCharts({ ...result, log: [] }).map(({ text }) => text);
const titles = (charts: string[]) =>
  charts.map((svg) => /aria-label="(.*?)"/.exec(svg)![1]);
const curves = (svg: string) =>
  [...svg.matchAll(
    /points="(.*?)".*?stroke="var\((.*?)\)".*?y="(\d+)".*?>(.*?)</g,
  )].map((found) => found.slice(1).join(" | "));

Deno.test("charts: the axes go from zero to a round number", () => {
  const samples = [sample({ bytes: 1e6 }), sample({ ms: 90_000, bytes: 15e6 })];
  const [svg] = chartsFor({ verdict: leak({ per: "hour" }), samples });
  assertEquals(
    svg!.split(/\n|(?=<path|<polyline)/).map((line) =>
      line.replace(/(<text x="[\d.]+" y="250">).*\1?(<text x="540)/, "$1…$2")
    ),
    [
      "<h3>Memory in MB</h3>",
      '<svg viewBox="0 0 560 280" role="img" aria-label="Memory in MB against virtual minutes" font-size="13" text-anchor="middle">',
      '<path d="M50 230.0H540" stroke="var(--line)"/><text x="42" y="230.0" dy="4" text-anchor="end">0</text>',
      '<path d="M50 158.3H540" stroke="var(--line)"/><text x="42" y="158.3" dy="4" text-anchor="end">5</text>',
      '<path d="M50 86.7H540" stroke="var(--line)"/><text x="42" y="86.7" dy="4" text-anchor="end">10</text>',
      '<path d="M50 15.0H540" stroke="var(--line)"/><text x="42" y="15.0" dy="4" text-anchor="end">15</text><text x="50.0" y="250">…<text x="540.0" y="250">1.5</text><text x="295" y="274">virtual minutes</text>',
      '<polyline points="50.0,215.7 540.0,15.0" fill="none" stroke="var(--accent)" stroke-width="2"/><text x="62" y="33" text-anchor="start" fill="var(--accent)"></text></svg>',
    ],
  );
  assertEquals(chartsFor({ verdict: leak(), samples: samples.slice(1) }), []);
});

Deno.test("charts: a leak by size is drawn against the thing that it grows with", () => {
  const titlesFor = (changes: object, unanswered: number[]) =>
    titles(
      chartsFor({
        verdict: leak(changes),
        samples: unanswered.map((unanswered) => sample({ unanswered })),
      }),
    );
  assertEquals([
    titlesFor({ resource: "threads" }, [0, 1, 2, 3]),
    titlesFor({ resource: "files", per: "request" }, [0, 1]),
    titlesFor({}, [0, 1, 2, 2]),
    titlesFor({ per: "hour" }, [0, 1, 2, 3]),
  ], [
    [
      "Threads against unanswered messages",
      "Memory in MB against unanswered messages",
    ],
    ["Open files against requests", "Memory in MB against requests"],
    ["Memory in MB against virtual minutes"],
    ["Memory in MB against virtual minutes"],
  ]);
});

Deno.test("charts: growing sites get a curve each, which includes the wait", () => {
  const sites = [
    { file: "a<.py", line: 1, unit: "task" },
    { name: "B", variable: "v" },
    { name: "C", dependency: "d" },
    { name: "D" },
  ];
  const live = (bytes: number) =>
    Object.fromEntries(
      sites.map((
        site,
        i,
      ) => [idOf(site), { site, objects: 1, bytes: bytes * i }]),
    );
  const samples = [
    lineSample({ question: "healthy", bytes: 1000 }),
    lineSample({ live: live(1000), control: live(1500) }),
    lineSample({ rounds: 2, bytes: 2000, live: live(2000) }),
    lineSample({ rounds: 4, isQuiet: true, bytes: 2000, live: live(2000) }),
  ];
  const grown = sites.map((site) => ({ ...site, objects: 1, bytes: 1 }));
  const [ofSites, ofAll] = [grown, []].flatMap((sites) =>
    chartsFor({
      verdict: leak(),
      samples,
      byLine: byLine({ question: "lost", sites }),
    })
  );
  assertEquals(
    [titles([ofSites!, ofAll!]), curves(ofSites!), curves(ofAll!)],
    [[
      "Growing memory in kB against rounds with lost messages",
      "Live memory in kB against rounds",
    ], [
      "172.5,230.0 295.0,230.0 540.0,230.0 | --accent | 33 | a&lt;.py:1 task",
      "172.5,230.0 295.0,158.3 540.0,158.3 | --mark | 51 | B v",
      "172.5,230.0 295.0,86.7 540.0,86.7 | --good | 69 | C in a library",
      "172.5,230.0 295.0,15.0 540.0,15.0 | --bad | 87 | D ",
    ], [
      "172.5,230.0 295.0,15.0 540.0,15.0 | --accent | 33 | lost messages, minus the same run without them",
      "172.5,122.5 | --mark | 51 | a healthy cluster",
    ]],
  );
});

Deno.test("charts: an axis has at most seven steps of 1, 2 or 5 times a power of ten", () => {
  const ticks = (largest: number) =>
    drawChart("y", "x", [{ label: "", points: [[largest, 0]] }]).text
      .match(/(?<=y="250">)[^<]*/g)?.join(" ");
  assertEquals([0, 7, 8, 14, 15, 35, 36].map(ticks), [
    "0 0.2 0.4 0.6 0.8 1",
    "0 1 2 3 4 5 6 7",
    "0 2 4 6 8",
    "0 2 4 6 8 10 12 14",
    "0 5 10 15",
    "0 5 10 15 20 25 30 35",
    "0 10 20 30 40",
  ]);
});

Deno.test("charts: each curve with points has its own colour, and its own row of the legend", () => {
  const lines = ["<a>", "empty", "b", "c", "d", "e"].map((label) => (
    { label, points: label === "empty" ? [] : [[1, 1] as const] }
  ));
  assertEquals(curves(drawChart("y", "x", lines).text).slice(1), [
    "540.0,15.0 | --mark | 51 | b",
    "540.0,15.0 | --good | 69 | c",
    "540.0,15.0 | --bad | 87 | d",
    "540.0,15.0 | --soft | 105 | e",
  ]);
  assertEquals(drawChart("y", "x", lines).text.includes("<a>"), false);
});
