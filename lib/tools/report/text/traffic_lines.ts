/**
 * Describes the traffic that explains a test's figures. These lines state
 * facts, and give no advice.
 */
import type { TrafficFigures } from "../../diagnosis/analysis/traffic_figures.ts";
import type { MessageTypeStats } from "../../../testing/explain/messages/message_types.ts";
import type { Route } from "../../../testing/explain/messages/spread.ts";
import type { CheckedLimit } from "../../diagnosis/analysis/summary.ts";
import { formatSeconds } from "../../../testing/explain/phrases.ts";
import type { Limits } from "../../../testing/maelstrom/challenges.ts";
import { alignColumns } from "../../../util/columns.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { plural } from "../../../util/plural.ts";
import { formatThousands } from "../../../util/format_thousands.ts";
import { plainText } from "../../diagnosis/words/event_words.ts";
import { excerpt } from "../../../util/shorten.ts";

const MAX_NAME = 40;
/**
 * A route names at most this many nodes that delayed its value. Each must
 * account for at least `KEEPER_SHARE` of the total time.
 */
const MAX_KEEPERS = 3;
const KEEPER_SHARE = 0.05;
/**
 * If a latency is below this fraction of the time that its value took to reach
 * all nodes, a note explains the difference.
 */
const NEARLY = 0.9;

/** The layout of the tables that compare figures with those of the last run. */
export const FIGURE_LAYOUT = { indent: "  ", gap: "", alignsRight: true };

/** Returns the lines that explain a figure of a challenge. */
export function figureLines(
  figure: keyof Limits,
  traffic: TrafficFigures,
): string[] {
  if (figure === "messagesPerOperation") return typeLines(traffic);
  return figure === "medianLatencyMs"
    ? routeLines("A typical value", traffic.typical)
    : routeLines("The slowest value", traffic.slowest);
}

/**
 * Explains why a latency that missed its limit differs from the time that the
 * shown value took to reach all nodes.
 */
export function differenceLines(
  missed: readonly CheckedLimit[],
  { typical, slowest }: TrafficFigures,
): string[] {
  if (!typical || !slowest) return [];
  const [median = NaN, maximum = NaN] = ["medianLatencyMs", "maximumLatencyMs"]
    .map((name) => missed.find(({ figure }) => figure === name)?.value);
  if (maximum > slowest.totalMs + 1) {
    return [
      "The maximum latency is longer than that: a read lacked a value that had reached its node.",
    ];
  }
  return median < typical.totalMs * NEARLY || maximum < slowest.totalMs * NEARLY
    ? [
      "A latency can be shorter than a value's time: it runs from when a client knows of the value to the last read that lacks it.",
    ]
    : [];
}

/**
 * Returns notes on gaps in the analysis: the values couldn't be found in the
 * messages, or not all messages were kept.
 */
export function lackLines({ hasValues, untilMs }: TrafficFigures): string[] {
  return [
    ...hasValues === false
      ? ["Gyre can't find the values in the messages, so it can't follow them."]
      : [],
    ...untilMs === undefined ? [] : [
      `Only the messages until ${
        formatSeconds(untilMs)
      } were kept and analysed.`,
    ],
  ];
}

function typeLines({ types, operations }: TrafficFigures): string[] {
  const rows = alignColumns(
    types.map((type) => [typeLabel(type), amount(type.count, operations)]),
    { gap: " ", widths: [undefined, 5], alignsRight: true },
  );
  return types.map((type, i) => {
    const { count, failed, values, nothingNew = 0 } = type;
    const mean = Number(((values ?? 0) / count).toFixed(1));
    return [
      rows[i],
      values && `, with ${plural(mean, "value")} each`,
      values && `; ${percent(nothingNew, count)} brought nothing new`,
      failed && `; ${percent(failed, count)} got an error`,
    ].filter(Boolean).join("");
  });
}

function routeLines(subject: string, route: Route | undefined): string[] {
  if (route === undefined || route.hops.length === 0) return [];
  const { value, hops } = route;
  const totalMs = Math.round(route.totalMs);
  const way = [hops[0]!.src, ...hops.map(({ dest }) => dest)].join(" → ");
  const waitedMs = Math.round(hops.reduce((sum, hop) => sum + hop.keptMs, 0));
  const keepers = hops
    .filter(({ keptMs }) => keptMs >= Math.max(1, totalMs * KEEPER_SHARE))
    .sort((a, b) => b.keptMs - a.keptMs).slice(0, MAX_KEEPERS)
    .map(({ src, keptMs }, i) =>
      `${src} ${i === 0 ? "kept it " : ""}for ${msText(keptMs)}`
    );
  return [
    `${subject}, ${value}, reached all nodes in ${msText(totalMs)} and ${
      plural(hops.length, "hop")
    }: ${way}.`,
    `It spent ${
      msText(totalMs - waitedMs)
    } on the network, and waited in nodes for ${msText(waitedMs)} (${
      percent(waitedMs, totalMs)
    })${keepers.length > 0 ? `: ${joinWithAnd(keepers)}` : ""}.`,
  ];
}

/** Compares the requests to services, and the messages between nodes, with those of the last run. */
export function serviceLines(
  now: TrafficFigures,
  last: TrafficFigures | undefined,
): string[] {
  const runs = last ? [now, last] : [now];
  const requests = runs.flatMap(({ types }) => types)
    .filter(({ service }) => service);
  const rows = [...new Set(requests.map(typeLabel))].flatMap((name) => {
    const found = runs.map(({ types }) =>
      types.find((one) => one.service && typeLabel(one) === name)
    );
    const counts = found.map((type, i) =>
      amount(type?.count ?? 0, runs[i]!.operations, 2)
    );
    const failed = found.map((type) =>
      type ? percent(type.failed, type.count) : "-"
    );
    const isCas = found.some((one) => one?.type === "cas");
    return [[name, ...counts], ...isCas ? [["  failed", ...failed]] : []];
  });
  const between = runs.map(({ betweenNodes, operations }) =>
    amount(betweenNodes, operations, 2)
  );
  return alignColumns([
    ["per operation", "this run", ...last ? ["last run"] : []],
    ...rows,
    ["messages between nodes", ...between],
  ], { ...FIGURE_LAYOUT, widths: [22, 10, 11] });
}

function typeLabel({ service, type }: MessageTypeStats): string {
  const name = plainText(service ? `${service} ${type}` : type);
  return excerpt(name, 0, MAX_NAME);
}

/**
 * Formats a count per operation, or the plain count if there is no number of
 * operations, as in a short run.
 */
function amount(count: number, operations = 0, digits = 1): string {
  if (operations === 0) return String(count);
  const least = 10 ** -digits;
  const mean = count / operations;
  return count > 0 && mean < least / 2 ? `<${least}` : mean.toFixed(digits);
}

/** Formats a percentage, without ever rounding it to 0 % or 100 %. */
function percent(part: number, whole: number): string {
  const share = Math.round(100 * part / whole) || 0;
  if (share === 0 && part > 0) return "<1 %";
  return share === 100 && part < whole ? ">99 %" : `${share} %`;
}

export function msText(ms: number): string {
  return `${formatThousands(Math.round(ms))} ms`;
}
