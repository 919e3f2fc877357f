/**
 * Formats the table that compares the figures of a run with the limits of its
 * challenge.
 */
import type { Limits } from "../../../testing/maelstrom/challenges.ts";
import { alignColumns } from "../../util/columns.ts";
import { formatThousands } from "../../util/format_thousands.ts";
import type { CheckedLimit } from "../../diagnosis/analysis/summary.ts";
import type { TrafficFigures } from "../../diagnosis/analysis/traffic_figures.ts";
import { FIGURE_NAMES } from "../../diagnosis/words/gap_words.ts";
import {
  analysisGapLines,
  COLUMN_WIDTHS,
  differenceLines,
  FIGURE_LAYOUT,
  figureLines,
} from "./traffic_lines.ts";

/** The figures that a challenge may limit, in the order of all tables. */
export const FIGURES: readonly (keyof Limits)[] = [
  "messagesPerOperation",
  "medianLatencyMs",
  "maximumLatencyMs",
];

/** Tells the figures apart from the latency of requests, which a report's chart shows. */
export const STABLE_LATENCY =
  "Stable latency is the time until a value appears in the reads of all nodes, not the time until a reply.";

/** Formats a figure, such as "12.5" or "1,097 ms". A missing figure is "-". */
export function figureText(
  figure: keyof Limits,
  value: number | undefined,
): string {
  if (value === undefined) return "-";
  return figure === "messagesPerOperation"
    ? value.toFixed(1)
    : `${formatThousands(value)} ms`;
}

/**
 * Returns a table that compares the figures of a run with their limits.
 *
 * @param traffic Used to explain the figures that miss their limits.
 * @param last The figures of the previous run. If it is empty, the column "last
 * run" is omitted.
 */
export function limitLines(
  limits: readonly CheckedLimit[],
  traffic: TrafficFigures | undefined,
  last: readonly CheckedLimit[],
): string[] {
  const [heading = "", ...rows] = alignFigures(limits, last);
  const lines = limits.flatMap((checked, i) => {
    const row = rows[i] ?? "";
    if (checked.met) return [row];
    const reasons = traffic ? figureLines(checked.figure, traffic) : [];
    return [
      `${row}   ${missText(checked)}`,
      ...reasons.map((line) => `    ${line}`),
    ];
  });
  const missed = limits.filter(({ met }) => !met);
  const caveats = traffic && missed.length > 0
    ? [...differenceLines(missed, traffic), ...analysisGapLines(traffic)]
    : [];
  return [heading, ...lines, ...caveats];
}

/** Returns the heading, and a row for each limit. */
function alignFigures(
  limits: readonly CheckedLimit[],
  last: readonly CheckedLimit[],
): string[] {
  const hasLast = last.length > 0;
  const rows = limits.map(({ figure, value, limit }) => {
    const before = last.find((other) => other.figure === figure)?.value;
    return [
      FIGURE_NAMES[figure],
      figureText(figure, value),
      hasLast ? figureText(figure, before) : "",
      formatThousands(limit),
    ];
  });
  const heading = ["", "this run", hasLast ? "last run" : "", "limit"];
  const widths = [
    COLUMN_WIDTHS.name,
    COLUMN_WIDTHS.thisRun,
    hasLast ? COLUMN_WIDTHS.lastRun : 0,
    COLUMN_WIDTHS.limit,
  ];
  return alignColumns([heading, ...rows], { ...FIGURE_LAYOUT, widths });
}

/** Describes a limit that was not met, in two words. */
export function missText({ figure, value, doubtful }: CheckedLimit): string {
  if (doubtful) return "not judged";
  if (value === undefined) return "not measured";
  return figure === "messagesPerOperation" ? "too many" : "too slow";
}
