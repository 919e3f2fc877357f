/**
 * Checks that nodes remove the callbacks of answered and expired RPCs. A "fire"
 * operation asks a node to send an RPC to a target, which is part of the test. Every
 * operation returns the node's count of pending callbacks, which must agree with
 * the RPCs that the target received and answered.
 */
import { ErrorCode } from "../../util/errors.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import { checkCalls, type CountedNode } from "./callback_evidence.ts";
import {
  type CallbackCount,
  classifyCounts,
  CLEARLY_EARLY_MS,
  findNthPending,
  firstReplyAt,
  listRemoved,
  MAX_LIFETIME_MS,
  type Rpc,
  type SeenRpc,
  type SentRpcs,
  showsRemovalByReply,
} from "./callback_counts.ts";
import type { CallbackEvent } from "./callback_events.ts";
import { withMethods } from "./callback_methods.ts";
import { findWrongCount } from "./callback_mistakes.ts";
import { type Problem, problem, toFindings, undecided } from "./finding.ts";
import { type Finding, type HistoryEntry, requestTypeOf } from "./history.ts";

/**
 * RPCs by their `echo` field. A correct node sends the `index` of the "fire"
 * operation there, but a faulty node may send any value.
 */
type RpcsByEcho = ReadonlyMap<unknown, SeenRpc>;

/**
 * The cases that a short run may fail to exercise. Each key is the text to report,
 * and each predicate tells whether a node's counts cover the case.
 */
const COVERAGE_CASES: Readonly<
  Record<string, (node: NodeRecord) => boolean>
> = {
  "whether callbacks stay for 2 s": ({ counts, rpcs }) =>
    counts.some((count) => hasCallbackNearExpiry(count, rpcs)),
  // The final count follows a pause, in which even a slow node can catch up.
  "whether callbacks always go within 3 s": ({ counts }) =>
    counts.some(({ entry, expiredCount }) => !entry.final && expiredCount > 0),
  "whether a reply removes its callback": ({ counts }) =>
    counts.some(showsRemovalByReply),
  "late replies": (node) => listAnswered(node).some(wasAnsweredLate),
  "repeated replies": (node) => listAnswered(node).some(wasAnsweredRepeatedly),
};

/** Whether a count must include a callback that is almost old enough to expire. */
function hasCallbackNearExpiry(
  count: CallbackCount,
  rpcs: readonly Rpc[],
): boolean {
  const oldest = findNthPending(count, rpcs, 1);
  if (oldest === undefined) return false;
  // This tests the least possible age: the node sent the RPC by the end of its "fire"
  // operation, and counted no earlier than the request for the count.
  return count.entry.invokedAt > oldest.trigger.completedAt + CLEARLY_EARLY_MS;
}

/** Lists the answered RPCs that a node's last count must exclude. */
function listAnswered(node: NodeRecord): Rpc[] {
  const last = node.counts.at(-1);
  return last ? listRemoved(last, node).answered : [];
}

function wasAnsweredLate(rpc: Rpc): boolean {
  return firstReplyAt(rpc) > rpc.trigger.invokedAt + MAX_LIFETIME_MS;
}

function wasAnsweredRepeatedly(rpc: Rpc): boolean {
  return rpc.repliedAt.length > 1;
}

/** The record of one node. */
interface NodeRecord extends CountedNode, SentRpcs {
  entries: readonly HistoryEntry[];
  fires: readonly HistoryEntry[];
  counts: CallbackCount[];
}

/**
 * Reports at most one mistake per node, and then the cases that the run didn't cover.
 * A failed request takes precedence over a wrong RPC, that over a wrong count, and
 * that over a mistake inside a node.
 *
 * @param seenRpcs The RPCs that reached their target.
 * @param graceMs The extra time that a node gets to remove a callback.
 * @param events The events inside the nodes, if Gyre can see them.
 */
export function checkCallbacks(
  history: readonly HistoryEntry[],
  seenRpcs: RpcsByEcho,
  nodeIds: readonly string[],
  graceMs = 0,
  events: readonly CallbackEvent[] = [],
): Finding[] {
  const nodes = splitByNode(history, seenRpcs, graceMs);
  const problems = nodes.flatMap(({ entries, fires, rpcs, counts }) => {
    const mistake = findFailedRequest(entries) ?? findWrongRpc(fires, seenRpcs);
    if (mistake) return mistake;
    return isNonEmpty(counts)
      ? findWrongCount(counts, { rpcs, graceMs }) ?? []
      : [];
  }).map((mistake) => withMethods(mistake, events));
  const insideNodes = problems.length > 0
    ? []
    : nodes.flatMap((node) => checkCalls(node, events, graceMs));
  return [
    ...toFindings("callbacks", problems, `${seenRpcs.size} RPCs`),
    ...insideNodes,
    ...checkCoverage(nodes, nodeIds),
  ];
}

function splitByNode(
  history: readonly HistoryEntry[],
  seenRpcs: RpcsByEcho,
  graceMs: number,
): NodeRecord[] {
  return [...groupBy(history, ({ node }) => node)].map(([node, entries]) => {
    const fires = entries.filter(({ f }) => f === "fire");
    const rpcs = matchRpcs(fires, seenRpcs);
    const counting = entries.filter(({ status }) => status === "ok");
    const counts = classifyCounts(counting, { rpcs, graceMs });
    return { node, entries, fires, rpcs, graceMs, counts };
  });
}

/**
 * Pairs each "fire" operation with its RPC. Skips RPCs that never reached the
 * target.
 */
function matchRpcs(
  fires: readonly HistoryEntry[],
  seenRpcs: RpcsByEcho,
): Rpc[] {
  const rpcs: Rpc[] = [];
  for (const fire of fires) {
    const rpc = seenRpcs.get(fire.index);
    if (rpc) rpcs.push({ ...rpc, trigger: fire });
  }
  return rpcs;
}

/**
 * Reports gaps in the run's coverage. The outcome is "unknown" unless every node
 * reported its final count after at least one of its RPCs had expired. Any other
 * gap yields a passing finding that names the untested case.
 */
function checkCoverage(
  nodes: readonly NodeRecord[],
  nodeIds: readonly string[],
): Finding[] {
  const check = "proof";
  const conclusive = nodes.filter(({ counts }) =>
    counts.some(({ entry, expiredCount }) => entry.final && expiredCount > 0)
  );
  const tested = new Set(conclusive.map(({ node }) => node));
  const untested = nodeIds.find((node) => !tested.has(node));
  if (untested !== undefined) {
    return [undecided(
      check,
      `${untested} lost no RPC, so its reaper was not tested. It needs more requests: raise --time-limit, --rate or --concurrency`,
    )];
  }
  const gaps: Finding[] = [];
  for (const [text, coversCase] of Object.entries(COVERAGE_CASES)) {
    if (nodes.some(coversCase)) continue;
    gaps.push({ check, outcome: "pass", kind: "unchecked", text });
  }
  return gaps;
}

/** Whether a request timed out or got an unexpected error. */
function hasFailed({ f, unanswered, code }: HistoryEntry): boolean {
  if (unanswered) return true;
  // A node may limit the number of its pending RPCs.
  const isAtLimit = f === "fire" && code === ErrorCode.temporarilyUnavailable;
  return code !== undefined && !isAtLimit;
}

/**
 * Finds a request without a proper reply.
 *
 * Promise: A node answers each request.
 * Source: docs/solutions/callback-exercise.md#the-callback-exercise
 */
function findFailedRequest(
  entries: readonly HistoryEntry[],
): Problem | undefined {
  const failed = entries.find(hasFailed);
  if (failed === undefined) return undefined;
  const { node, index, unanswered, error } = failed;
  const name = `"${requestTypeOf(failed)}" in operation ${index}`;
  const text = unanswered
    ? `${node} did not answer ${name} in time`
    : `${node} answered ${name} with error ${error}`;
  return problem(unanswered ? "no-progress" : "unavailable", [failed], text);
}

/**
 * Finds an RPC that was never sent, or whose `msg_id` is missing or reused.
 *
 * Promise: Each RPC reaches its target with a new `msg_id`.
 * Source: docs/solutions/callback-exercise.md#the-callback-exercise
 */
function findWrongRpc(
  fires: readonly HistoryEntry[],
  seenRpcs: RpcsByEcho,
): Problem | undefined {
  const usedMsgIds = new Set<number>();
  for (const fire of fires.filter(({ status }) => status === "ok")) {
    const rpc = seenRpcs.get(fire.index);
    if (rpc === undefined) {
      const text =
        `${fire.node} acknowledged send_fire_forget, but never sent the payload to its target`;
      return problem("missing-values", [fire], text, { mistake: "unsent" });
    }
    if (rpc.msgId === undefined || usedMsgIds.has(rpc.msgId)) {
      const text =
        `${fire.node} sent an RPC without a msg_id of its own, so no reply can find its callback`;
      return problem("wrong-value", [fire], text, { mistake: "no-msg-id" });
    }
    usedMsgIds.add(rpc.msgId);
  }
  return undefined;
}
