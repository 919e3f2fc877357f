/** Draws the charts of memory growth for the report of `gyre leaks`. */
import type { Html } from "../../testing/util/html.ts";
import { idOf } from "./by_line/probes.ts";
import type { Question } from "./by_line/questions.ts";
import {
  excessOf,
  isLineSample,
  levelOf,
  type LineSample,
} from "./by_line/samples.ts";
import { TOPICS } from "./by_line/words/facts.ts";
import { type Chart, drawChart, type Point } from "./line_chart.ts";
import type { Sample } from "./sample.ts";
import { curveColour, groupSites, type SiteGroup } from "./site_colours.ts";
import type { Leak, LeakResult, Verdict } from "./verdict.ts";

interface Axis {
  field: keyof Sample;
  title: string;
  /** Converts the field to the unit in the title. */
  divisor: number;
}

const AXES = {
  bytes: { field: "bytes", title: "Memory in MB", divisor: 1e6 },
  threads: { field: "threads", title: "Threads", divisor: 1 },
  files: { field: "files", title: "Open files", divisor: 1 },
  requests: { field: "requests", title: "requests", divisor: 1 },
  messages: { field: "unanswered", title: "unanswered messages", divisor: 1 },
  time: { field: "ms", title: "virtual minutes", divisor: 60_000 },
} as const satisfies Record<string, Axis>;

/** Draws the charts for a run. */
export function growthCharts(result: LeakResult): Html[] {
  return chartsOf(result).map(drawChart);
}

/** Returns the charts for a run, or none if the run has too few samples. */
export function chartsOf(result: LeakResult): Chart[] {
  const { verdict, samples, byLine } = result;
  if (samples.length < 2) return [];
  if (!byLine) return sizeCharts(verdict, samples);
  const lineSamples = samples.filter(isLineSample);
  const { question, sites } = byLine;
  if (!question || sites.length === 0) return [totalsChart(lineSamples)];
  return [sitesChart(lineSamples, question, groupSites(result))];
}

/** Charts one node's total memory, and its threads or files if those leak. */
function sizeCharts(verdict: Verdict, samples: readonly Sample[]): Chart[] {
  const leak = verdict.verdict === "leak" ? verdict : undefined;
  const x = chooseXAxis(leak?.per, samples);
  const resource = leak?.resource ?? "bytes";
  const yAxes = resource === "bytes"
    ? [AXES.bytes]
    : [AXES[resource], AXES.bytes];
  return yAxes.map((y) => {
    const points = samples.map((sample): Point => {
      return [valueOn(x, sample), valueOn(y, sample)];
    });
    return {
      yTitle: y.title,
      xTitle: x.title,
      curves: [{ label: "", colour: curveColour(0), points }],
    };
  });
}

function valueOn({ field, divisor }: Axis, sample: Sample): number {
  return sample[field] / divisor;
}

/**
 * Chooses the quantity that the leak grows with. Messages qualify only if the
 * node was still sending some in the second half of the samples.
 */
function chooseXAxis(per: Leak["per"], samples: readonly Sample[]): Axis {
  if (per === "request") return AXES.requests;
  if (per === "hour") return AXES.time;
  const secondHalf = samples.slice(Math.floor(samples.length / 2));
  const counts = new Set(secondHalf.map(({ unanswered }) => unanswered));
  const wasStillSending = counts.size > 1;
  return wasStillSending ? AXES.messages : AXES.time;
}

/**
 * Charts the memory that a pass is about, with a curve for each condition that
 * was tested. A curve with a control leaves out the control's data, as the
 * verdict does.
 */
function totalsChart(samples: readonly LineSample[]): Chart {
  const curves = Object.entries(TOPICS).map(([question, topic], index) => {
    const hasControl = samples.some((sample) =>
      sample.question === question && sample.control
    );
    return {
      label: hasControl ? `${topic}, minus the same run without them` : topic,
      colour: curveColour(index),
      points: plot(samples, question, excessOf),
    };
  });
  return { yTitle: "Live memory in kB", xTitle: "rounds", curves };
}

/** Charts the growing sites (places that hold memory). */
function sitesChart(
  samples: readonly LineSample[],
  question: Question,
  groups: readonly SiteGroup[],
): Chart {
  const curves = groups.map(({ label, colour, sites }) => {
    const bytesIn = (sample: LineSample) =>
      sites.reduce((sum, site) => sum + levelOf(idOf(site), sample), 0);
    return { label, colour, points: plot(samples, question, bytesIn) };
  });
  const xTitle = `rounds with ${TOPICS[question]}`;
  return { yTitle: "Growing memory in kB", xTitle, curves };
}

/**
 * Returns a point in kB for each sample of a question (a tested condition).
 */
function plot(
  samples: readonly LineSample[],
  question: string,
  bytesIn: (sample: LineSample) => number,
): Point[] {
  return samples
    .filter((sample) => sample.question === question)
    .map((sample) => [sample.rounds, Math.max(0, bytesIn(sample)) / 1000]);
}
