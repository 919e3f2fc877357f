/** The table of a challenge's limits. */
import type { Limits } from "../../maelstrom/challenges.ts";
import type { CheckedLimit } from "../analysis/summary.ts";
import type { TrafficFigures } from "../analysis/traffic_figures.ts";
import { differenceLines, figureLines, lackLines } from "./traffic_lines.ts";

/** The name of each figure. */
export const FIGURE_NAMES: Readonly<Record<keyof Limits, string>> = {
  messagesPerOperation: "messages per operation",
  medianLatencyMs: "median latency",
  maximumLatencyMs: "maximum latency",
};

/** Formats a figure with its unit, such as "1,097 ms". */
export function figureText(
  figure: keyof Limits,
  value: number | undefined,
): string {
  if (value === undefined) return "-";
  return figure === "messagesPerOperation"
    ? value.toFixed(1)
    : `${value.toLocaleString("en")} ms`;
}

/**
 * Compares the figures of a run with their limits.
 *
 * @param traffic It explains the figures that miss their limits.
 * @param last The limits of the previous run. Without them, the table lacks that column.
 */
export function limitLines(
  limits: readonly CheckedLimit[],
  traffic: TrafficFigures | undefined,
  last: readonly CheckedLimit[],
): string[] {
  const row = (name: string, now: string, before: string, limit: string) =>
    `  ${name.padEnd(22)}${now.padStart(10)}${
      last.length > 0 ? before.padStart(11) : ""
    }${limit.padStart(8)}`;
  const missed = limits.filter(({ met }) => !met);
  return [
    row("", "this run", "last run", "limit"),
    ...limits.flatMap((one) => {
      const { figure, value, limit } = one;
      const before = last.find((other) => other.figure === figure)?.value;
      const reasons = traffic && !one.met ? figureLines(figure, traffic) : [];
      return [
        row(
          FIGURE_NAMES[figure],
          figureText(figure, value),
          figureText(figure, before),
          limit.toLocaleString("en"),
        ) + remarkOn(one),
        ...reasons.map((line) => `    ${line}`),
      ];
    }),
    ...traffic && missed.length > 0
      ? [...differenceLines(missed, traffic), ...lackLines(traffic)]
      : [],
  ];
}

function remarkOn({ figure, value, met, doubtful }: CheckedLimit): string {
  if (met) return "";
  if (doubtful) return "   not judged";
  if (value === undefined) return "   not measured";
  return figure === "messagesPerOperation" ? "   too many" : "   too slow";
}
