/** The files of a run of `gyre leaks`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Usage } from "../process/machine.ts";
import { COLOURS } from "../report/diagram/message_colours.ts";
import { escape } from "../report/pages/html.ts";
import { page } from "../report/pages/page.ts";
import { LEAK_GRADES, type StoredLeaks } from "../report/store/store.ts";
import { stringifyExact } from "../util/exact_json.ts";
import { rounded } from "./amounts.ts";
import { idOf } from "./by_line/probes.ts";
import { levelOf, type LineSample } from "./by_line/samples.ts";
import { MAX_SITES, siteLocation } from "./by_line/site_words.ts";
import { TOPICS } from "./by_line/words.ts";
import type { Sample } from "./sample.ts";
import type { ByLine, LeakResult } from "./verdict.ts";
import { FIX_FILE } from "./words.ts";

/**
 * An axis of a chart: the field to plot, its title, and the divisor that
 * converts it to the title's unit.
 */
type Axis = readonly [name: keyof Sample, title: string, unit: number];

type Point = readonly [x: number, y: number];

interface Curve {
  label: string;
  points: readonly Point[];
}

const [WIDTH, HEIGHT] = [900, 320];
const [LEFT, RIGHT, TOP, BOTTOM] = [60, 860, 15, 270];
const RESOURCES: Readonly<Record<keyof Usage, Axis>> = {
  bytes: ["bytes", "Memory in MB", 1e6],
  threads: ["threads", "Threads", 1],
  files: ["files", "Open files", 1],
};

/** Writes the results, the samples, the end of the node's log, and the report. */
export function saveLeaks(
  directory: string,
  stored: StoredLeaks,
  result: LeakResult,
  node: string,
): void {
  const write = (name: string, lines: readonly string[]) =>
    writeFileSync(join(directory, name), `${lines.join("\n")}\n`);
  // The messages of a flood may have bigints.
  const plain: unknown = JSON.parse(stringifyExact(stored));
  write("results.json", [JSON.stringify(plain, undefined, 2)]);
  write("samples.jsonl", result.samples.map(lineOf));
  write(`node-logs/${node}.log`, result.log);
  if (result.library) write(FIX_FILE, [result.library.details]);
  write("index.html", [leaksPage(result, stored)]);
}

/**
 * Formats a sample as a line of `samples.jsonl`, with its sites as arrays
 * instead of maps.
 */
function lineOf(sample: Sample | LineSample): string {
  if (!("live" in sample)) return JSON.stringify(sample);
  const { live, control } = sample;
  return JSON.stringify({
    ...sample,
    live: Object.values(live),
    control: control && Object.values(control),
  });
}

function leaksPage(result: LeakResult, stored: StoredLeaks): string {
  const { verdict, samples, log, byLine, library } = result;
  const [headline = "", ...details] = stored.text;
  const charts = byLine
    ? lineCharts(samples as LineSample[], byLine)
    : sizeCharts(result);
  return page(
    headline,
    `<h1 class="${LEAK_GRADES[verdict.verdict]}">${escape(headline)}</h1>
${details.length > 0 ? `<pre>${escape(details.join("\n"))}</pre>` : ""}
<p><code>${
      escape(stored.command)
    }</code> with seed ${stored.seed} on ${stored.date}</p>
${charts.join("\n")}
${library ? `<pre>${escape(library.details)}</pre>` : ""}
<h2>The end of the node's log</h2>
<details><summary>stderr</summary><pre>${
      escape(log.join("\n")) || "empty"
    }</pre></details>`,
  );
}

function sizeCharts(result: LeakResult): string[] {
  const { verdict, samples } = result;
  if (samples.length < 2) return [];
  const leaked = verdict.verdict === "leak" ? verdict.resource : "bytes";
  const [across, title, size] = horizontalOf(result);
  return [...new Set([leaked, "bytes"] as const)].map((resource) => {
    const [name, up, unit] = RESOURCES[resource];
    const points = samples.map((
      one,
    ): Point => [one[across] / size, one[name] / unit]);
    return chart(up, title, [{ label: "", points }]);
  });
}

/** Shows the growing sites, or else all live memory in each question. */
function lineCharts(
  samples: readonly LineSample[],
  { question, sites }: ByLine,
): string[] {
  const curve = (
    label: string,
    of: unknown,
    bytes: (sample: LineSample) => number,
  ): Curve => ({
    label,
    points: samples.filter((one) => one.question === of && !one.isQuiet)
      .map((one) => [one.rounds, Math.max(0, bytes(one)) / 1000]),
  });
  if (samples.length < 2) return [];
  if (sites.length === 0) {
    const curves = Object.entries(TOPICS).map(([of, label]) =>
      curve(label, of, ({ bytes }) => bytes)
    );
    return [chart("Live memory in kB", "rounds", curves)];
  }
  const curves = sites.slice(0, MAX_SITES).map((site) =>
    curve(
      `${siteLocation(site)} ${site.unit ?? site.variable ?? ""}`,
      question,
      (one) => levelOf(idOf(site), one),
    )
  );
  return [
    chart(
      "Growing memory in kB",
      `rounds with ${TOPICS[question!]}`,
      curves,
    ),
  ];
}

function horizontalOf({ verdict, samples }: LeakResult): Axis {
  const per = verdict.verdict === "leak" ? verdict.per : undefined;
  const sends =
    samples.at(-1)!.unanswered > samples.at(samples.length >> 1)!.unanswered;
  if (per === "request") return ["requests", "requests", 1];
  return per !== "hour" && sends
    ? ["unanswered", "unanswered messages", 1]
    : ["ms", "virtual minutes", 60e3];
}

function chart(up: string, across: string, curves: readonly Curve[]): string {
  const all = curves.flatMap(({ points }) => points);
  const x = scaleOf(all.map(([x]) => x), LEFT, RIGHT);
  const y = scaleOf(all.map(([, y]) => y), BOTTOM, TOP);
  const lines = curves.filter(({ points }) => points.length > 0).map((
    { label, points },
    i,
  ) =>
    `<polyline points="${
      points.map(([a, b]) => `${x.at(a)},${y.at(b)}`).join(" ")
    }" fill="none" stroke="${COLOURS[i]}" stroke-width="2"/><text x="${
      LEFT + 12
    }" y="${TOP + 18 * (i + 1)}" text-anchor="start" fill="${COLOURS[i]}">${
      escape(label)
    }</text>`
  );
  const labels = [
    ...y.ticks.map(([at, text]) =>
      `<path d="M${LEFT} ${at}H${RIGHT}" stroke="#ddd"/><text x="${
        LEFT - 8
      }" y="${at}" dy="4" text-anchor="end">${text}</text>`
    ),
    ...x.ticks.map(([at, text]) =>
      `<text x="${at}" y="${BOTTOM + 20}">${text}</text>`
    ),
  ];
  return `<h2>${up}</h2>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${up} against ${across}" font-size="13" text-anchor="middle">
${labels.join("")}<text x="${(LEFT + RIGHT) / 2}" y="${
    HEIGHT - 6
  }">${across}</text>
${lines.join("\n")}</svg>`;
}

/** Maps values to pixels, from zero to a round number. */
function scaleOf(values: readonly number[], start: number, end: number) {
  const most = Math.max(1, ...values);
  const power = 10 ** Math.floor(Math.log10(most / 7));
  const step = [1, 2, 5, 10].find((n) => n * power * 7 >= most)! * power;
  const steps = Math.ceil(most / step);
  const pixel = (value: number) =>
    (start + (end - start) * value / step / steps).toFixed(1);
  return {
    at: pixel,
    ticks: Array.from(
      { length: steps + 1 },
      (_, i) => [pixel(i * step), rounded(i * step)],
    ),
  };
}
