/** Chooses the filters of `gyre show`, and the node to replay, from the cause of a failure. */
import type { ValueCause } from "../diagnosis/detectors/cause.ts";
import { isCollection } from "../diagnosis/messages/relevance.ts";
import { labelOf, type TracedMessage } from "../diagnosis/messages/table.ts";
import { CLIENT_TIMEOUT_MS } from "../node/options.ts";
import {
  type Blame,
  blameOf,
  mainCauseOf,
  STORE_CAUSES,
} from "../diagnosis/blame.ts";
import type { Lead } from "../report/terminal/command_result.ts";
import { storedEvents } from "../report/store/messages_file.ts";
import type { Summary } from "../diagnosis/summary.ts";
import { TimedLogs } from "../report/store/timed_logs.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { canonical } from "../util/canonical.ts";
import { type Conditions, Filter } from "./filter.ts";
import { Listing } from "./listing.ts";

/**
 * The number of lines that the suggested `gyre show` should print at most:
 * about two screens.
 */
const MAX_LINES = 70;
const MAX_OPERATIONS = 4;

/**
 * A filter for the events that show a cause. If too many match, those nearest
 * to `centreMs` are kept.
 */
interface Excerpt extends Conditions {
  centreMs: number;
}

/**
 * Returns the arguments to suggest for `gyre show` and `gyre replay` after a
 * run that didn't pass.
 */
export function leadOf(
  result: TestResult,
  { nodeIds, named }: TestOptions,
  summary: Summary,
  logs: TimedLogs = new TimedLogs(),
): Lead {
  const blame = blameOf(result, summary.strict);
  const excerpt = blame ? ofFailure(blame, result) : ofLimits(summary);
  // The excerpt may be empty, because the end of a very long run isn't stored.
  // Then fall back to the blamed node's events.
  const { centreMs } = excerpt;
  const conditions = narrowed(excerpt, result, logs) ??
    narrowed({ centreMs, ends: blame ? [blame.node] : [] }, result, logs) ?? {};
  const canReplay = blame && named && !blame.isRace &&
    nodeIds.includes(blame.node);
  return {
    show: flagsOf(conditions),
    replay: canReplay ? blame.node : undefined,
  };
}

/**
 * Chooses the excerpt for a missed limit: the path of the slowest value for a
 * latency limit, and otherwise the most frequent type of message.
 */
function ofLimits({ limits, traffic }: Summary): Excerpt {
  const missed = limits.filter(({ met }) => !met);
  const { slowest, typical, types: [frequent] = [] } = traffic ?? {};
  if (
    slowest && missed.some(({ figure }) => figure !== "messagesPerOperation")
  ) {
    const { value, startMs, totalMs } = slowest;
    return { value: String(value), toMs: startMs + totalMs, centreMs: startMs };
  }
  if (missed.length === 0 || frequent === undefined) return { centreMs: 0 };
  const fromMs = typical?.startMs ?? 0;
  return {
    types: [frequent.type],
    value: typical?.value.toString(),
    fromMs,
    centreMs: fromMs,
  };
}

function ofFailure(blame: Blame, result: TestResult): Excerpt {
  const { node, atMs: centreMs } = blame;
  const ofNode = { ends: [node], centreMs };
  if (centreMs === result.threadError?.atMs) return ofNode;
  const cause = mainCauseOf(result);
  if (cause && "value" in cause) return { ...ofValue(cause, node), centreMs };
  const { kind, messages = [] } = cause ?? {};
  const [first] = messages;
  if (first && STORE_CAUSES.includes(kind!)) {
    const { key } = first.body;
    const text = typeof key === "string" ? key : canonical(key);
    return { key: text, ...periodOf(messages, result), centreMs };
  }
  if (first && (kind === "circle" || kind === "storm")) {
    const { body, sentMs } = first;
    return { types: [labelOf(body)], fromMs: sentMs, centreMs: sentMs };
  }
  const operations = blame.operations.slice(0, MAX_OPERATIONS).sort((a, b) =>
    a - b
  );
  const entries = result.history.filter(({ index }) =>
    operations.includes(index)
  );
  if (entries.length === 0) return ofNode;
  // `--operation` prints events until the reply. If there was none, stop at the
  // client's timeout.
  const isOpen = entries.some(({ unanswered }) => unanswered) &&
    result.faults.length === 0;
  const toMs = isOpen
    ? entries.at(-1)!.invokedAt + CLIENT_TIMEOUT_MS
    : undefined;
  return { operations, toMs, centreMs };
}

function ofValue(
  { kind, value, messages, operations = [] }: ValueCause,
  node: string,
): Conditions {
  const times = [
    ...operations.flatMap((
      { invokedAt, completedAt },
    ) => [invokedAt, completedAt]),
    ...messages.slice(-1).flatMap((
      { sentMs, arrivedMs },
    ) => [sentMs, arrivedMs]),
  ];
  return {
    // If the value got stuck on its way, show all nodes, since any of them may
    // have held it up.
    ends: kind === "value-not-sent" || kind === "value-spreading" ? [] : [node],
    value: isCollection(value) ? undefined : String(value),
    toMs: Math.max(...times.filter(Number.isFinite)),
  };
}

/**
 * Returns the time range that covers some messages, including their requests
 * and replies.
 */
function periodOf(
  messages: readonly TracedMessage[],
  result: TestResult,
): Conditions {
  const times = messages.flatMap((
    { m, request = m, reply = m },
  ) => [request, reply])
    .map((m) => result.messages[m]!.sentUs / 1000);
  return { fromMs: Math.min(...times), toMs: Math.max(...times) };
}

/**
 * Narrows an excerpt's time range to about `MAX_LINES` lines. Returns
 * `undefined` if nothing matches the excerpt.
 */
function narrowed(
  { centreMs, ...conditions }: Excerpt,
  result: TestResult,
  logs: TimedLogs,
): Conditions | undefined {
  const filter = new Filter(conditions);
  const times: number[] = [];
  const listing = new Listing(
    filter,
    (_, t) => t !== undefined && times.push(t),
  );
  for (
    const event of storedEvents(result, logs, conditions.fromMs ?? -Infinity)
  ) {
    const hasEnough = times.length > MAX_LINES &&
      times.at(-MAX_LINES)! > centreMs;
    if (hasEnough || filter.isOver(event.t)) break;
    listing.add(event);
  }
  listing.flush(Infinity);
  if (times.length === 0) return undefined;
  if (times.length <= MAX_LINES) return conditions;
  // The suggested --from and --to are rounded to whole ms, and a stack dump can
  // put thousands of lines into one ms. So stop 1 ms short of the first line
  // that doesn't fit, but always keep the nearest line.
  const distanceOf = (t: number) => Math.abs(t - centreMs);
  const distances = times.map(distanceOf).sort((a, b) => a - b);
  const radius = Math.max(distances[0]!, distances[MAX_LINES]! - 1);
  const nearest = times.filter((t) => distanceOf(t) <= radius);
  const [fromMs, toMs] = [nearest[0]!, nearest.at(-1)!];
  return { ...conditions, ...times[0]! < fromMs && { fromMs }, toMs };
}

function flagsOf(
  { ends, operations, types, value, key, fromMs, toMs }: Conditions,
): string[] {
  const flags = {
    node: ends?.join(),
    operation: operations?.join(),
    type: types?.join(),
    value,
    key,
    from: fromMs === undefined ? "" : String(Math.floor(fromMs) / 1000),
    to: toMs === undefined ? "" : String(Math.ceil(toMs) / 1000),
  };
  return Object.entries(flags).flatMap(([name, text]) =>
    text ? [`--${name}`, text] : []
  );
}
