/** The files of a run of `gyre leaks`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Usage } from "../process/machine.ts";
import { COLOURS } from "../report/colours.ts";
import { escape, page } from "../report/html.ts";
import { LEAK_GRADES, type StoredLeaks } from "../report/store.ts";
import type { Sample } from "./experiment.ts";
import type { LeakResult } from "./verdict.ts";
import { rounded } from "./words.ts";

/** A quantity, and the size of its unit. */
type Axis = readonly [name: keyof Sample, title: string, unit: number];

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
  write("results.json", [JSON.stringify(stored, undefined, 2)]);
  write("samples.jsonl", result.samples.map((one) => JSON.stringify(one)));
  write(`node-logs/${node}.log`, result.log);
  write("index.html", [leaksPage(result, stored)]);
}

function leaksPage(result: LeakResult, stored: StoredLeaks): string {
  const { verdict, samples, log } = result;
  const [headline = "", ...details] = stored.text;
  const leaked = verdict.verdict === "leak" ? verdict.resource : "bytes";
  const charts = samples.length < 2
    ? []
    : [...new Set([leaked, "bytes"] as const)]
      .map((name) => chart(samples, horizontalOf(result), RESOURCES[name]));
  return page(
    headline,
    `<h1 class="${LEAK_GRADES[verdict.verdict]}">${escape(headline)}</h1>
${details.length > 0 ? `<pre>${escape(details.join("\n"))}</pre>` : ""}
<p><code>${
      escape(stored.command)
    }</code> with seed ${stored.seed} on ${stored.date}</p>
${charts.join("\n")}
<h2>The end of the node's log</h2>
<details><summary>stderr</summary><pre>${
      escape(log.join("\n")) || "empty"
    }</pre></details>`,
  );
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

function chart(samples: readonly Sample[], across: Axis, up: Axis): string {
  const x = scaleOf(samples, across, LEFT, RIGHT);
  const y = scaleOf(samples, up, BOTTOM, TOP);
  const points = samples.map((sample) => `${x.at(sample)},${y.at(sample)}`);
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
  return `<h2>${up[1]}</h2>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${up[1]} against ${
    across[1]
  }" font-size="13" text-anchor="middle">
${labels.join("")}<text x="${(LEFT + RIGHT) / 2}" y="${HEIGHT - 6}">${
    across[1]
  }</text>
<polyline points="${points.join(" ")}" fill="none" stroke="${
    COLOURS[0]
  }" stroke-width="2"/></svg>`;
}

/** Maps a quantity to pixels, from zero to a round number. */
function scaleOf(
  samples: readonly Sample[],
  [name, , unit]: Axis,
  start: number,
  end: number,
) {
  const most = Math.max(1, ...samples.map((sample) => sample[name] / unit));
  const power = 10 ** Math.floor(Math.log10(most / 7));
  const step = [1, 2, 5, 10].find((n) => n * power * 7 >= most)! * power;
  const steps = Math.ceil(most / step);
  const pixel = (value: number) =>
    (start + (end - start) * value / step / steps).toFixed(1);
  return {
    at: (sample: Sample) => pixel(sample[name] / unit),
    ticks: Array.from(
      { length: steps + 1 },
      (_, i) => [pixel(i * step), rounded(i * step)],
    ),
  };
}
