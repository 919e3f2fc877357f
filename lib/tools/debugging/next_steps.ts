/** Turns a diagnosis into the arguments of `gyre show` and `gyre replay`. */
import type { Conditions } from "../../testing/causes/pointers.ts";
import { isNonEmpty, lastItem, type NonEmpty } from "../../util/non_empty.ts";
import type { Diagnosis } from "../diagnosis/diagnose.ts";
import { storedEvents } from "../report/store/messages_file.ts";
import { TimedLogs } from "../report/store/timed_logs.ts";
import type { NextSteps } from "../report/terminal/command_result.ts";
import type { SentMessage } from "../runner/network.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";
import { Filter } from "./filter.ts";
import { Listing } from "./listing.ts";

/**
 * The number of lines that the suggested `gyre show` should print at most:
 * about two screens.
 */
const MAX_LINES = 70;

/**
 * Returns the arguments to suggest for `gyre show` and `gyre replay` after a
 * run that didn't pass.
 */
export function nextStepsOf(
  result: TestResult,
  { nodeIds, named: program }: TestOptions,
  { blame, filter: suggested }: Pick<Diagnosis, "blame" | "filter">,
  logs: TimedLogs = new TimedLogs(),
): NextSteps {
  const centreMs = blame?.atMs ?? 0;
  const atBlamedNode = { ends: blame ? [blame.node] : [] };
  // The suggested conditions may match nothing, because the end of a very long
  // run isn't stored. Then fall back to the blamed node's events, or to all.
  const conditions = narrow(suggested, centreMs, result, logs) ??
    narrow(atBlamedNode, centreMs, result, logs) ??
    narrow({}, centreMs, result, logs);
  // A replay needs a program that the user has named, and can't reproduce a
  // race between threads.
  const canReplay = blame && program && !blame.isRace &&
    nodeIds.includes(blame.node) && hasInput(blame.node, result);
  return {
    show: conditions && toFlags(conditions),
    replay: canReplay ? blame.node : undefined,
  };
}

function hasInput(
  node: string,
  { setUp = [], messages }: TestResult,
): boolean {
  const isInput = ({ dest, arrivedUs }: SentMessage) =>
    dest === node && arrivedUs !== undefined;
  return setUp.some(isInput) || messages.some(isInput);
}

/**
 * Narrows the time range of the conditions to the `MAX_LINES` lines around
 * `centreMs`. Returns `undefined` if no event meets the conditions.
 */
function narrow(
  conditions: Conditions,
  centreMs: number,
  result: TestResult,
  logs: TimedLogs,
): Conditions | undefined {
  const times = listLineTimes(conditions, centreMs, result, logs);
  if (!isNonEmpty(times)) return undefined;
  const nearest = selectNearest(times, centreMs);
  if (nearest === undefined) return conditions; // all lines fit
  const [fromMs] = nearest;
  const toMs = lastItem(nearest);
  // `--from` is only needed if it cuts off some lines.
  return fromMs > times[0]
    ? { ...conditions, fromMs, toMs }
    : { ...conditions, toMs };
}

/** Returns the times of the lines that `gyre show` would print, until enough of them follow `centreMs`. */
function listLineTimes(
  conditions: Conditions,
  centreMs: number,
  result: TestResult,
  logs: TimedLogs,
): number[] {
  const filter = new Filter(conditions, tableOf(result));
  const times: number[] = [];
  let laterCount = 0;
  const listing = new Listing(filter, (_line, t) => {
    if (t === undefined) return;
    times.push(t);
    if (t > centreMs) laterCount++;
  });
  const events = storedEvents(result, logs, conditions.fromMs ?? -Infinity);
  for (const event of events) {
    const hasEnough = times.length > MAX_LINES && laterCount >= MAX_LINES;
    if (hasEnough || filter.isOver(event.t)) break;
    listing.add(event);
  }
  listing.flush(Infinity);
  return times;
}

/**
 * Returns the times of the `MAX_LINES` or so lines that are nearest to
 * `centreMs`, or `undefined` if there are no more lines than that.
 */
function selectNearest(
  times: readonly number[],
  centreMs: number,
): NonEmpty<number> | undefined {
  const distanceOf = (t: number) => Math.abs(t - centreMs);
  const distances = times.map(distanceOf).sort((a, b) => a - b);
  const firstTooFar = distances[MAX_LINES];
  if (firstTooFar === undefined) return undefined;
  // The suggested --from and --to are rounded to whole ms, and a stack dump can
  // put thousands of lines into one ms. So stop 1 ms short of the first line
  // that doesn't fit, but always keep the nearest line.
  const [shortest] = distances;
  const fits = (distance: number) =>
    distance <= firstTooFar - 1 || distance === shortest;
  const nearest = times.filter((t) => fits(distanceOf(t)));
  return isNonEmpty(nearest) ? nearest : undefined;
}

/** Converts conditions to arguments. The time range is widened to whole ms, and given in seconds. */
function toFlags(
  { ends, operations, types, value, key, fromMs, toMs }: Conditions,
): string[] {
  const flags = {
    node: ends?.join(),
    operation: operations?.join(),
    type: types?.join(),
    value,
    key,
    from: fromMs === undefined ? undefined : String(Math.floor(fromMs) / 1000),
    to: toMs === undefined ? undefined : String(Math.ceil(toMs) / 1000),
  };
  return Object.entries(flags).flatMap(([name, text]) =>
    text ? [`--${name}`, text] : []
  );
}
