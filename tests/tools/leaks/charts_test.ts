/** The charts of a report. */
import { assertEquals } from "@std/assert";
import { idOf } from "../../../lib/tools/leaks/by_line/probes.ts";
import { growthCharts } from "../../../lib/tools/leaks/charts.ts";
import { drawChart } from "../../../lib/tools/leaks/line_chart.ts";
import {
  colourOfSite,
  groupSites,
} from "../../../lib/tools/leaks/site_colours.ts";
import {
  failureOf,
  type LeakResult,
} from "../../../lib/tools/leaks/verdict.ts";
import {
  byLine,
  leak,
  lineSample,
  sample,
} from "../../support/leaks/made_up.ts";

const chartsFor = (result: Omit<LeakResult, "log">) =>
  growthCharts({ ...result, log: [] }).map(({ text }) => text);
const titles = (charts: string[]) =>
  charts.map((svg) => /aria-label="(.*?)"/.exec(svg)![1]);
/** Returns the points, the colour and the label of each curve. The legend must have the same colour. */
const curves = (html: string) =>
  [...html.matchAll(/points="(.*?)" stroke="var\((.*?)\)"/g)].map(
    ([, points, colour]) => {
      const label = RegExp(`color:var\\(${colour}\\)">(.*?)<`).exec(html)?.[1];
      return `${points} | ${colour} | ${label}`;
    },
  );

Deno.test("charts: the axes go from zero to a round number", () => {
  const samples = [sample({ bytes: 1e6 }), sample({ ms: 90_000, bytes: 15e6 })];
  const [svg] = chartsFor({ verdict: leak({ per: "hour" }), samples });
  assertEquals(
    svg!.match(/y="\d+" dy.*?</g)?.map((label) =>
      label.replace(/ dy.*>|</g, " ")
    ),
    [
      'y="220" 0 ',
      'y="147" 5 ',
      'y="73" 10 ',
      'y="0" 15 ',
    ],
  );
  assertEquals(svg!.match(/(?<=<text class=).*?(?=<)/g), [
    '"tick" x="0%" y="242">0',
    '"tick minor" x="33.33%" y="242">0.5',
    '"tick" x="66.67%" y="242">1',
    '"tick minor" x="100%" y="242">1.5',
  ]);
  assertEquals(curves(svg!), ["0,205 1000,0 | --accent | undefined"]);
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
      "250,220 500,220 1000,220 | --bad | a&lt;.py:1 task",
      "250,220 500,147 1000,147 | --accent | B v",
      "250,220 500,73 1000,73 | --mark | C in a library",
      "250,220 500,0 1000,0 | --good | D ",
    ], [
      "250,220 500,0 1000,0 | --accent | lost messages, minus the same run without them",
      "250,110 | --mark | a healthy cluster",
    ]],
  );
});

Deno.test("charts: an axis has at most seven steps of 1, 2 or 5 times a power of ten", () => {
  const ticks = (largest: number) =>
    drawChart({
      yTitle: "y",
      xTitle: "x",
      curves: [{ label: "", colour: "", points: [[largest, 0]] }],
    }).text
      .match(/(?<=y="242">)[^<]*/g)?.join(" ");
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

Deno.test("charts: each plotted site has its own colour, and only the first site of a leak is red", () => {
  const sites = [1, 2, 3, 4, 5, 6].map((line) => (
    { file: "a.py", line, objects: 1, bytes: 1 }
  ));
  const coloursFor = (verdict: LeakResult["verdict"]) => {
    const groups = groupSites({ verdict, byLine: byLine({ sites }) });
    return sites.map((site) => colourOfSite(site, groups)).join(" ")
      .replace(/var\(--|\)/g, "");
  };
  assertEquals(coloursFor(leak()), "bad accent mark good violet soft");
  assertEquals(coloursFor(failureOf("")), "accent mark good violet teal soft");
  assertEquals(groupSites({ verdict: leak() }), []);
});
