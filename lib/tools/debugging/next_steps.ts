/** Turns a diagnosis into the arguments of `gyre show` and `gyre replay`. */
import type { Conditions } from "../../testing/explain/pointers.ts";
import { storedEvents } from "../report/store/messages_file.ts";
import { TimedLogs } from "../report/store/timed_logs.ts";
import type { NextSteps } from "../report/terminal/command_result.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";
import { Filter } from "./filter.ts";
import { Listing } from "./listing.ts";
import type { Diagnosis } from "../diagnosis/diagnose.ts";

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
  { nodeIds, named }: TestOptions,
  { blame, filter }: Pick<Diagnosis, "blame" | "filter">,
  logs: TimedLogs = new TimedLogs(),
): NextSteps {
  const centreMs = blame?.atMs ?? 0;
  const ofNode = { ends: blame ? [blame.node] : [] };
  // The excerpt may be empty, because the end of a very long run isn't stored.
  // Then fall back to the blamed node's events.
  const conditions = narrowed(filter, centreMs, result, logs) ??
    narrowed(ofNode, centreMs, result, logs) ?? {};
  const canReplay = blame && named && !blame.isRace &&
    nodeIds.includes(blame.node);
  return {
    show: flagsOf(conditions),
    replay: canReplay ? blame.node : undefined,
  };
}

/**
 * Narrows an excerpt's time range to the `MAX_LINES` lines around `centreMs`.
 * Returns `undefined` if nothing matches the excerpt.
 */
function narrowed(
  conditions: Conditions,
  centreMs: number,
  result: TestResult,
  logs: TimedLogs,
): Conditions | undefined {
  const filter = new Filter(conditions, tableOf(result));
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
