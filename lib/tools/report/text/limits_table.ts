/** The table of a challenge's limits. */
import type { CheckedLimit } from "../../diagnosis/analysis/summary.ts";
import type { TrafficFigures } from "../../diagnosis/analysis/traffic_figures.ts";
import { FIGURE_NAMES } from "../../diagnosis/words/gap_words.ts";
import type { Limits } from "../../../testing/maelstrom/challenges.ts";
import { alignColumns } from "../../../util/columns.ts";
import { formatThousands } from "../../../util/format_thousands.ts";
import {
  differenceLines,
  FIGURE_LAYOUT,
  figureLines,
  lackLines,
} from "./traffic_lines.ts";

/** Formats a figure with its unit, such as "1,097 ms". */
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
  const hasLast = last.length > 0;
  const [heading, ...rows] = alignColumns([
    ["", "this run", hasLast ? "last run" : "", "limit"],
    ...limits.map(({ figure, value, limit }) => {
      const before = last.find((other) => other.figure === figure)?.value;
      return [
        FIGURE_NAMES[figure],
        figureText(figure, value),
        hasLast ? figureText(figure, before) : "",
        formatThousands(limit),
      ];
    }),
  ], { ...FIGURE_LAYOUT, widths: [22, 10, hasLast ? 11 : 0, 8] });
  const missed = limits.filter(({ met }) => !met);
  return [
    heading!,
    ...limits.flatMap((one, i) => {
      const reasons = traffic && !one.met
        ? figureLines(one.figure, traffic)
        : [];
      return [
        rows[i] + (one.met ? "" : `   ${missText(one)}`),
        ...reasons.map((line) => `    ${line}`),
      ];
    }),
    ...traffic && missed.length > 0
      ? [...differenceLines(missed, traffic), ...lackLines(traffic)]
      : [],
  ];
}

/** Describes a limit that was not met, in two words. */
export function missText({ figure, value, doubtful }: CheckedLimit): string {
  if (doubtful) return "not judged";
  if (value === undefined) return "not measured";
  return figure === "messagesPerOperation" ? "too many" : "too slow";
}
