/**
 * Formats `results.edn`. It has the keys that users' scripts read from
 * Maelstrom's file, with the same nesting and line breaks. Unlike in Maelstrom,
 * `:net :all` doesn't count `init` and `topology`.
 */
import {
  type Figures,
  type Percentiles,
  POINTS,
} from "../../diagnosis/analysis/figures.ts";
import type { Summary } from "../../diagnosis/analysis/summary.ts";

/**
 * An EDN map with keywords as keys. String values are written as they are, so
 * they must be valid EDN.
 */
interface EdnMap {
  [keyword: string]: EdnMap | string | number | undefined;
}

/** The value of `:valid?` for each verdict. */
const VALID = {
  valid: "true",
  invalid: "false",
  unknown: ":unknown",
  failed: ":unknown",
} as const;

/** Returns the text of `results.edn`. */
export function resultsEdn({ verdict, figures, findings }: Summary): string {
  const { operations, ok, messages, serverMessages } = figures;
  const perOperation = (count: number) =>
    operations === 0 ? undefined : formatFloat(count / operations);
  const traffic = (count: number) => ({
    "send-count": count,
    "msg-count": count,
    "msgs-per-op": perOperation(count),
  });
  const isUnavailable = findings.some(({ check, outcome }) =>
    check === "availability" && outcome === "fail"
  );
  return formatMap({
    stats: {
      count: operations,
      "ok-count": ok,
      "fail-count": figures.fail,
      "info-count": figures.info,
    },
    availability: {
      "valid?": String(!isUnavailable),
      "ok-fraction": perOperation(ok),
    },
    net: { all: traffic(messages), servers: traffic(serverMessages) },
    workload: workloadMap(figures),
    "valid?": VALID[verdict],
  }, 0) + "\n";
}

/** Only a workload that checks a set of values has this part. */
function workloadMap(
  { values, stableLatenciesMs }: Figures,
): EdnMap | undefined {
  if (!values) return undefined;
  return {
    "lost-count": values.lost,
    "stable-count": values.stable,
    "stale-count": values.stale,
    "stable-latencies": stableLatenciesMs
      ? formatPercentiles(stableLatenciesMs)
      : undefined,
  };
}

function formatPercentiles(percentiles: Percentiles): string {
  const entries = POINTS.map((point) => `${point} ${percentiles[point]}`);
  return `{${entries.join(", ")}}`;
}

/** Formats a number with a decimal point, and about the precision of Java's floats. */
function formatFloat(value: number): string {
  const rounded = Number(value.toPrecision(8));
  return Number.isInteger(rounded) ? rounded.toFixed(1) : String(rounded);
}

/** Formats a map that starts in `column`, with one key per line. */
function formatMap(map: EdnMap, column: number): string {
  const keyColumn = column + "{".length;
  const entries = Object.entries(map).flatMap(([key, value]) => {
    if (value === undefined) return [];
    const start = `:${key} `;
    return typeof value === "object"
      ? start + formatMap(value, keyColumn + start.length)
      : start + value;
  });
  const separator = `,\n${" ".repeat(keyColumn)}`;
  return `{${entries.join(separator)}}`;
}
