/** The charts of a node's growth. */
import type { Usage } from "../process/machine.ts";
import { escape, Html } from "../../util/html.ts";
import { groupBy } from "../../util/group_by.ts";
import { rounded } from "./amounts.ts";
import { idOf } from "./by_line/probes.ts";
import { levelOf, type LineSample } from "./by_line/samples.ts";
import {
  MAX_SITES,
  siteLocation,
  withoutRepeats,
} from "./by_line/site_words.ts";
import { TOPICS } from "./by_line/words.ts";
import type { Sample } from "./sample.ts";
import type { ByLine, LeakResult } from "./verdict.ts";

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

const [WIDTH, HEIGHT] = [560, 280];
const [LEFT, RIGHT, TOP, BOTTOM] = [50, 540, 15, 230];
const RESOURCES: Readonly<Record<keyof Usage, Axis>> = {
  bytes: ["bytes", "Memory in MB", 1e6],
  threads: ["threads", "Threads", 1],
  files: ["files", "Open files", 1],
};
/** One for each of the `MAX_SITES` curves. */
const COLOURS = ["accent", "mark", "good", "bad", "soft"]
  .map((name) => `var(--${name})`);

/** Returns no chart if the run has too few samples. */
export function chartsOf(result: LeakResult): Html[] {
  const { samples, byLine } = result;
  if (samples.length < 2) return [];
  const charts = byLine
    ? lineCharts(samples as LineSample[], byLine)
    : sizeCharts(result);
  return charts.map((text) => new Html(text));
}

function sizeCharts(result: LeakResult): string[] {
  const { verdict, samples } = result;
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
  if (sites.length === 0) {
    const curves = Object.entries(TOPICS).map(([of, label]) =>
      curve(label, of, ({ bytes }) => bytes)
    );
    return [chart("Live memory in kB", "rounds", curves)];
  }
  const groups = groupBy(
    withoutRepeats(sites),
    (site) =>
      `${siteLocation(site)} ${
        site.unit ?? site.variable ?? (site.dependency ? "in a library" : "")
      }`,
  );
  const curves = [...groups].slice(0, MAX_SITES).map(([label, group]) =>
    curve(
      label,
      question,
      (one) => group.reduce((sum, site) => sum + levelOf(idOf(site), one), 0),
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
      `<path d="M${LEFT} ${at}H${RIGHT}" stroke="var(--line)"/><text x="${
        LEFT - 8
      }" y="${at}" dy="4" text-anchor="end">${text}</text>`
    ),
    ...x.ticks.map(([at, text]) =>
      `<text x="${at}" y="${BOTTOM + 20}">${text}</text>`
    ),
  ];
  return `<h3>${up}</h3>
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
