/**
 * Describes the traffic that explains a test's figures. These lines state
 * facts, and give no advice.
 *
 * A route is the chain of messages, or hops, by which one value reached the
 * last node.
 */
import type { MessageTypeStats } from "../../../testing/causes/messages/message_types.ts";
import type { Route } from "../../../testing/causes/messages/spread.ts";
import { formatSeconds } from "../../../testing/causes/phrases.ts";
import type { Limits } from "../../../testing/maelstrom/challenges.ts";
import { alignColumns } from "../../util/columns.ts";
import { formatThousands } from "../../util/format_thousands.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { isNonEmpty } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import { excerpt } from "../../../testing/util/shorten.ts";
import type { CheckedLimit } from "../../diagnosis/analysis/summary.ts";
import type { TrafficFigures } from "../../diagnosis/analysis/traffic_figures.ts";
import { plainText } from "../../util/plain_text.ts";

/** A message type's label is cut after this many characters. */
const MAX_LABEL_LENGTH = 40;
/**
 * The most keepers that a route names. A keeper is a node that has delayed the
 * value noticeably.
 */
const MAX_KEEPERS = 3;
/** A keeper accounts for at least this fraction of its route's time. */
const KEEPER_SHARE = 0.05;
/**
 * If a latency is below this fraction of the time that its value took to reach
 * all nodes, a note explains the difference.
 */
const MUCH_SHORTER_SHARE = 0.9;

/** The width of the counts in the table of message types, in characters. */
const AMOUNT_WIDTH = 5;

/** The layout of the tables that compare figures with those of the last run. */
export const FIGURE_LAYOUT = { indent: "  ", gap: "", alignsRight: true };
/** The widths of the columns in those tables, in characters. */
export const COLUMN_WIDTHS = { name: 22, thisRun: 10, lastRun: 11, limit: 8 };

/** Returns the lines that explain a figure of a challenge. */
export function figureLines(
  figure: keyof Limits,
  traffic: TrafficFigures,
): string[] {
  switch (figure) {
    case "messagesPerOperation":
      return typeLines(traffic);
    case "medianLatencyMs":
      return routeLines("A typical value", traffic.typical);
    case "maximumLatencyMs":
      return routeLines("The slowest value", traffic.slowest);
  }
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
  const missedValue = (figure: keyof Limits) =>
    missed.find((checked) => checked.figure === figure)?.value;
  const median = missedValue("medianLatencyMs");
  const maximum = missedValue("maximumLatencyMs");
  // Latencies are rounded to whole ms.
  if (maximum !== undefined && maximum > slowest.totalMs + 1) {
    return [
      "The maximum stable latency is longer than that: a read lacked a value that had reached its node.",
    ];
  }
  if (isMuchShorter(median, typical) || isMuchShorter(maximum, slowest)) {
    return [
      "A stable latency can be shorter than a value's time: it runs from when a client knows of the value to the last read that lacks it.",
    ];
  }
  return [];
}

function isMuchShorter(latencyMs: number | undefined, route: Route): boolean {
  return latencyMs !== undefined &&
    latencyMs < route.totalMs * MUCH_SHORTER_SHARE;
}

/**
 * Returns notes on gaps in the analysis: the values couldn't be found in the
 * messages, or not all messages were kept.
 */
export function analysisGapLines(
  { hasValues, untilMs }: TrafficFigures,
): string[] {
  const lines: string[] = [];
  if (hasValues === false) {
    lines.push(
      "Gyre can't find the values in the messages, so it can't follow them.",
    );
  }
  if (untilMs !== undefined) {
    const until = formatSeconds(untilMs);
    lines.push(`Only the messages until ${until} were kept and analysed.`);
  }
  return lines;
}

function typeLines({ types, operations }: TrafficFigures): string[] {
  const cells = types.map((type) => {
    const amount = formatAmount(type.count, operations);
    return [typeLabel(type), amount];
  });
  const rows = alignColumns(cells, {
    gap: " ",
    widths: [undefined, AMOUNT_WIDTH],
    alignsRight: true,
  });
  return types.map((type, i) => rows[i] + describeUse(type));
}

/** Continues the row of a type with the values that its messages carried, and their errors. */
function describeUse(type: MessageTypeStats): string {
  const { count, failed, values, nothingNew = 0 } = type;
  let text = "";
  if (values) {
    const mean = Number((values / count).toFixed(1));
    text += `, with ${plural(mean, "value")} each`;
    text += `; ${formatPercent(nothingNew, count)} brought nothing new`;
  }
  if (failed) text += `; ${formatPercent(failed, count)} got an error`;
  return text;
}

function routeLines(subject: string, route: Route | undefined): string[] {
  if (route === undefined || !isNonEmpty(route.hops)) return [];
  const { value, hops } = route;
  const totalMs = Math.round(route.totalMs);
  const cost = `${msText(totalMs)} and ${plural(hops.length, "hop")}`;
  const path = [hops[0].src, ...hops.map(({ dest }) => dest)].join(" → ");
  return [
    `${subject}, ${value}, reached all nodes in ${cost}: ${path}.`,
    describeDelays(hops, totalMs),
  ];
}

/** Divides the time of a route between the network and the nodes, and names the slowest nodes. */
function describeDelays(hops: Route["hops"], totalMs: number): string {
  const waitedMs = Math.round(hops.reduce((sum, hop) => sum + hop.keptMs, 0));
  const travelled = msText(totalMs - waitedMs);
  const waited = `${msText(waitedMs)} (${formatPercent(waitedMs, totalMs)})`;
  const division =
    `It spent ${travelled} on the network, and waited in nodes for ${waited}`;
  const keepers = findKeepers(hops, totalMs);
  if (keepers.length === 0) return `${division}.`;
  return `${division}: ${describeKeepers(keepers)}.`;
}

/** Returns the hops whose senders kept the value longest, the slowest first. */
function findKeepers(hops: Route["hops"], totalMs: number): Route["hops"] {
  // A delay below 1 ms could be printed as "0 ms".
  const leastMs = Math.max(1, totalMs * KEEPER_SHARE);
  return hops
    .filter(({ keptMs }) => keptMs >= leastMs)
    .sort((a, b) => b.keptMs - a.keptMs)
    .slice(0, MAX_KEEPERS);
}

/** Returns a text such as "n1 kept it for 90 ms and n4 for 40 ms". */
function describeKeepers(keepers: Route["hops"]): string {
  const phrases = keepers.map(({ src, keptMs }, i) => {
    const time = msText(keptMs);
    return i === 0 ? `${src} kept it for ${time}` : `${src} for ${time}`;
  });
  return joinWithAnd(phrases);
}

/** Compares the requests to services, and the messages between nodes, with those of the last run. */
export function serviceLines(
  current: TrafficFigures,
  last: TrafficFigures | undefined,
): string[] {
  const runs = last ? [current, last] : [current];
  const heading = ["per operation", "this run"];
  if (last) heading.push("last run");
  const labels = runs.flatMap(({ types }) => types)
    .filter(({ service }) => service).map(typeLabel);
  const rows = [...new Set(labels)].flatMap((label) =>
    requestRows(label, runs)
  );
  const betweenNodes = runs.map((run) =>
    formatAmount(run.betweenNodes, run.operations, 2)
  );
  const { name, thisRun, lastRun } = COLUMN_WIDTHS;
  return alignColumns(
    [heading, ...rows, ["messages between nodes", ...betweenNodes]],
    { ...FIGURE_LAYOUT, widths: [name, thisRun, lastRun] },
  );
}

/** Returns the row of one kind of request to a service. A `cas` gets a second one for its failures. */
function requestRows(
  label: string,
  runs: readonly TrafficFigures[],
): string[][] {
  const columns = runs.map(({ types, operations }) => ({
    stats: types.find((type) => type.service && typeLabel(type) === label),
    operations,
  }));
  const counts = columns.map(({ stats, operations }) =>
    formatAmount(stats?.count ?? 0, operations, 2)
  );
  const isCas = columns.some(({ stats }) => stats?.type === "cas");
  if (!isCas) return [[label, ...counts]];
  const failures = columns.map(({ stats }) =>
    stats ? formatPercent(stats.failed, stats.count) : "-"
  );
  return [[label, ...counts], ["  failed", ...failures]];
}

function typeLabel({ service, type }: MessageTypeStats): string {
  const name = plainText(service ? `${service} ${type}` : type);
  return excerpt(name, 0, MAX_LABEL_LENGTH);
}

/**
 * Formats a count per operation, or the plain count if there is no number of
 * operations, as in a short run. A mean that would round to zero becomes, for
 * example, "<0.1".
 */
function formatAmount(count: number, operations = 0, digits = 1): string {
  if (operations === 0) return String(count);
  const least = 10 ** -digits;
  const mean = count / operations;
  const roundsToZero = count > 0 && mean < least / 2;
  return roundsToZero ? `<${least}` : mean.toFixed(digits);
}

/** Formats a percentage. Only none is "0 %", and only all is "100 %". */
function formatPercent(part: number, whole: number): string {
  const share = whole === 0 ? 0 : Math.round(100 * part / whole);
  if (share === 0 && part > 0) return "<1 %";
  return share === 100 && part < whole ? ">99 %" : `${share} %`;
}

/** Formats a time in whole ms, such as "1,097 ms". */
export function msText(ms: number): string {
  return `${formatThousands(Math.round(ms))} ms`;
}
