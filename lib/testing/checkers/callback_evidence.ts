/**
 * Decides what the evidence on a node's calls proves. It has two sources: the lines
 * that the callbacks log, and Gyre's watch of a Python program. Either may be
 * incomplete, so a mistake fails a run only if no gap in the evidence explains it.
 */
import { formatCallLine } from "../../util/call_line.ts";
import {
  distinctPlaces,
  findLateCall,
  findMissingCall,
  findWrongCall,
  listDue,
  wasAnsweredInTime,
} from "./callback_calls.ts";
import type { CallbackCount, Rpc } from "./callback_counts.ts";
import type { CallbackEvent, LoggedCall } from "./callback_events.ts";
import {
  type CallGroup,
  groupLoggedCalls,
  groupWatchedCalls,
} from "./callback_groups.ts";
import { withMethods } from "./callback_methods.ts";
import { findKeptTimestamp } from "./callback_timestamps.ts";
import type { CheckName } from "./check_name.ts";
import { type Problem, toFailures } from "./finding.ts";
import type { Finding } from "./history.ts";

/**
 * A logger may drop lines. So missing lines prove a mistake only if all RPCs of one
 * outcome lack them, and at least this many.
 */
export const MIN_UNLOGGED = 3;

/** A node whose counts are right. */
export interface CountedNode {
  node: string;
  rpcs: readonly Rpc[];
  counts: readonly CallbackCount[];
}

/**
 * Checks the calls and the timestamps of a node. The check of a passing finding says
 * how far the calls are proven:
 *
 * - `calls`: the node has made one call for each of its RPCs.
 * - `unlogged-calls`: its log lacks some lines. `keys` has the `msg_id` of one such
 *   RPC, unless a buffer may still hold the lines.
 * - `repeated-calls`: its log has each line several times, as with two log handlers.
 * - `awaited-calls`: a call is still missing, and further RPCs may show why.
 * - `surplus-calls`: a function that may have other uses has got more calls than it has
 *   RPCs. `values` has the numbers of its RPCs and its calls, and `places` the callers.
 * - `unseen-calls`: Gyre can't see all calls, or can't tell them from other calls.
 */
export function checkCalls(
  counted: CountedNode,
  events: readonly CallbackEvent[],
  graceMs: number,
): Finding[] {
  const rpcs = counted.rpcs.filter(({ trigger }) => trigger.status === "ok");
  if (rpcs.length === 0) return [];
  const lines = events.filter((event) => event.kind === "logged-call")
    .filter(({ node }) => node === counted.node);
  const acknowledged = { ...counted, rpcs };
  const watched = judgeWatch(acknowledged, events, graceMs);
  // Lines name their RPC, so they show more than a watch that has found no mistake.
  const result = "text" in watched || lines.length === 0
    ? watched
    : judgeLog(acknowledged, lines, graceMs);
  if ("text" in result) {
    return toFailures("calls", [withMethods(result, events)]);
  }
  const text = `${rpcs.length} callbacks`;
  return [{ ...result, outcome: "pass", text, nodes: [counted.node] }];
}

/** The result for a node whose calls show no mistake. */
interface Pass extends Pick<Finding, "keys" | "values" | "places"> {
  check: CheckName;
}

/**
 * Judges the lines of a log. They may come late, so their times prove no late call.
 * But they come in order, so a line shows that the log is complete up to its RPC.
 */
function judgeLog(
  { node, rpcs, counts }: CountedNode,
  lines: readonly LoggedCall[],
  graceMs: number,
): Problem | Pass {
  const groups = groupLoggedCalls(rpcs, lines);
  // The final RPCs only serve as evidence on the others.
  const judged = groups.filter((group) => !rpcOf(group).trigger.final);
  if (judged.length > 0 && judged.every(({ calls }) => calls.length > 1)) {
    return { check: "repeated-calls" };
  }
  // While lines are missing, a surplus one may be a damaged line, or have a wrong id.
  if (!judged.some(lacksCall)) {
    const wrong = findAnyWrongCall(groups, node);
    if (wrong === undefined) return { check: "calls" };
    return { ...wrong, text: `${wrong.text}, according to its log` };
  }
  const logged = groups.filter((group) => !lacksCall(group));
  const due = listDue(counts, lastRequestMsOf(logged), { rpcs, graceMs });
  const missing = findMissingCall(groups, node, due, Infinity);
  if (missing === undefined) return { check: "unlogged-calls" };
  const dueGroups = groups.filter((group) => due.has(rpcOf(group).trigger));
  const lost = dueGroups.filter((group) => isLost(rpcOf(group)));
  const answered = dueGroups.filter((group) => wasAnsweredInTime(rpcOf(group)));
  const { keys = [] } = missing;
  if (!lacksOnly(lost, answered) && !lacksOnly(answered, lost)) {
    return { check: "unlogged-calls", keys };
  }
  const line = formatCallLine(String(keys[0]));
  return { ...missing, text: `${missing.text}: its log has no "${line}"` };
}

/** Returns the RPC of a group of logged calls, which has only one. */
function rpcOf({ rpcs }: CallGroup): Rpc {
  return rpcs[0]!;
}

function isLost({ repliedAt }: Rpc): boolean {
  return repliedAt.length === 0;
}

/** Whether the lines of one outcome are all missing, and none of the other. */
function lacksOnly(
  groups: readonly CallGroup[],
  others: readonly CallGroup[],
): boolean {
  return groups.length >= MIN_UNLOGGED && groups.every(lacksCall) &&
    !others.some(lacksCall);
}

/** Judges the calls that Gyre has watched. They are complete up to the last registration. */
function judgeWatch(
  { node, rpcs, counts }: CountedNode,
  events: readonly CallbackEvent[],
  graceMs: number,
): Problem | Pass {
  const groups = groupWatchedCalls(rpcs, events);
  const watched = groups.flatMap((group) => group.rpcs);
  // The callback of an unwatched RPC may be the same function.
  const isComplete = watched.length === rpcs.length;
  const exclusive = groups.filter((group) => isComplete && group.isExclusive);
  const due = listDue(counts, lastRequestMsOf(groups), { rpcs, graceMs });
  const dueAtMs = latest(watched.map(({ atMs }) => atMs));
  const mistake = findAnyWrongCall(exclusive, node) ??
    findMissingCall(groups, node, due, dueAtMs) ??
    findLateCall(exclusive, node, counts, graceMs) ??
    findKeptTimestamp(groups, counts, graceMs);
  if (mistake) return mistake;
  // Without any reply, a node that skips only its timeouts has logged nothing yet.
  const mayYetLog = watched.length === 0 && rpcs.every(isLost);
  if (mayYetLog || groups.some(lacksCall)) return { check: "awaited-calls" };
  const surplus = isComplete ? groups.find(hasSurplus) : undefined;
  if (surplus) {
    const { totals, calls } = surplus;
    const places = distinctPlaces(calls.map(({ place }) => place));
    const values = [totals.rpcs, totals.calls];
    return { check: "surplus-calls", values, places };
  }
  const isProven = isComplete && !findAnyWrongCall(groups, node) &&
    !findLateCall(groups, node, counts, graceMs);
  return { check: isProven ? "calls" : "unseen-calls" };
}

function findAnyWrongCall(
  groups: readonly CallGroup[],
  node: string,
): Problem | undefined {
  for (const group of groups) {
    const mistake = findWrongCall(group, node);
    if (mistake) return mistake;
  }
  return undefined;
}

function lacksCall({ rpcs, calls }: CallGroup): boolean {
  return calls.length < rpcs.length;
}

function hasSurplus({ rpcs, calls }: CallGroup): boolean {
  return calls.length > rpcs.length;
}

/** Returns the time at which the last of the groups' RPCs was requested. */
function lastRequestMsOf(groups: readonly CallGroup[]): number {
  const rpcs = groups.flatMap((group) => group.rpcs);
  return latest(rpcs.map(({ trigger }) => trigger.invokedAt));
}

function latest(timesMs: readonly number[]): number {
  return timesMs.reduce((a, b) => Math.max(a, b), -Infinity);
}
