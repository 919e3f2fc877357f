/**
 * Checks that a node calls each callback exactly once: with the reply, or after its
 * deadline with an error or `None`. If a reply comes close to the deadline, both are
 * correct. Each rule compares totals, and names an RPC only if that is certain.
 */
import { plural } from "../../util/plural.ts";
import {
  type CallbackCount,
  findFirstOverdue,
  firstReplyAt,
  formatAge,
  listRemoved,
  MIN_LIFETIME_MS,
  type Rpc,
  type SentRpcs,
} from "./callback_counts.ts";
import {
  type CallGroup,
  isSuccess,
  type SeenCall,
  type WatchedRpc,
} from "./callback_groups.ts";
import type { CallbackMistake, SourceLine } from "./facts.ts";
import { type Problem, problem } from "./finding.ts";
import type { HistoryEntry } from "./history.ts";

/**
 * The time that a node gets to call a callback after it has removed it. It may
 * leave that to another thread.
 */
export const CALL_DELAY_MS = 1000;

/** A kind of call, which needs an RPC in a certain state. */
interface CallRule {
  mistake: CallbackMistake;
  appliesTo(call: SeenCall): boolean;
  /** Returns the age from which an RPC explains such a call. */
  minAgeMs(rpc: Rpc): number;
  /** Describes the call of a known RPC. */
  detail(age: string): string;
  /** Describes the call if several RPCs share the callback. */
  sharedDetail: string;
}

const CALL_RULES: readonly CallRule[] = [{
  mistake: "called-early",
  appliesTo: () => true,
  minAgeMs: (rpc) => hasReply(rpc) ? 0 : MIN_LIFETIME_MS,
  detail: (age) => `after ${age}, although it had no reply and had not expired`,
  sharedDetail: "before its RPC had a reply or had expired",
}, {
  mistake: "wrong-argument",
  appliesTo: (call) => call.arguments.some(isSuccess),
  minAgeMs: (rpc) => hasReply(rpc) && !rpc.isRefused ? 0 : Infinity,
  detail: () => `with "echo_ok", although the RPC got no such reply`,
  sharedDetail: `with "echo_ok", although its RPC got no such reply`,
}, {
  mistake: "wrong-argument",
  appliesTo: isTimeout,
  // A node may turn a refusal into any kind of error.
  minAgeMs: (rpc) => hasReply(rpc) && rpc.isRefused ? 0 : MIN_LIFETIME_MS,
  detail: (age) =>
    `after ${age}, but without the reply, although it had not expired`,
  sharedDetail: "without the reply, although it had not expired",
}];

function hasReply({ repliedAt }: Rpc): boolean {
  return repliedAt.length > 0;
}

/** Whether a call certainly carries no success. Any unknown object may hold one. */
function isTimeout(call: SeenCall): boolean {
  return call.arguments.every((one) => one === null || one.type === "error");
}

/**
 * Finds a callback that was called twice, too early, or with a wrong argument.
 *
 * Promise: A node calls a callback only once, with its reply, or after 2 s with
 * an error or `None`.
 * Source: docs/solutions/callback-exercise.md#whether-callbacks-are-called
 */
export function findWrongCall(
  group: CallGroup,
  node: string,
): Problem | undefined {
  const { rpcs, calls } = group;
  if (calls.length > rpcs.length) return explainSurplus(group, node);
  const rpc = onlyRpcOf(group);
  const blame = (mistake: CallbackMistake, detail: string, call: SeenCall) => {
    const text = `${describeCall(node, rpc)} ${detail}`;
    return callProblem(node, rpc, mistake, text, [call.place]);
  };
  for (const rule of CALL_RULES) {
    // The nth call of a kind needs n RPCs that can explain it by then.
    const earliest = sorted(rpcs.map((rpc) => rpc.atMs + rule.minAgeMs(rpc)));
    const call = calls.filter(rule.appliesTo)
      .find(({ atMs }, index) => atMs < earliest[index]!);
    if (call === undefined) continue;
    const detail = rpc ? rule.detail(ageOf(rpc, call)) : rule.sharedDetail;
    return blame(rule.mistake, detail, call);
  }
  const foreign = calls.find((call) => {
    const echo = call.arguments.find(isSuccess)?.echo;
    return typeof echo === "number" && echo !== rpc?.trigger.index;
  });
  return foreign &&
    blame("wrong-argument", "with the reply to another RPC", foreign);
}

function explainSurplus(group: CallGroup, node: string): Problem {
  const { calls, totals } = group;
  const rpc = onlyRpcOf(group);
  const places = calls.map(({ place }) => place).reverse();
  if (rpc === undefined || group.isRest) {
    const text = `${describeSharedCalls(node, group)} ${totals.calls} times`;
    return callProblem(node, undefined, "called-twice", text, places);
  }
  const times = calls.length === 2 ? "twice" : `${calls.length} times`;
  const [age, nextAge] = calls.map((call) => ageOf(rpc, call));
  const text = `${
    describeCall(node, rpc)
  } ${times}: after ${age}, and again after ${nextAge}`;
  return callProblem(node, rpc, "called-twice", text, places);
}

/**
 * Returns the operations whose callbacks must have been called by a time: a count has
 * shown that they were removed, and the node has had time for the calls since then.
 *
 * @param counts All counts of the node, in order. They must be correct.
 */
export function listDue(
  counts: readonly CallbackCount[],
  timeMs: number,
  sent: SentRpcs,
): Set<HistoryEntry> {
  const proof = counts.findLast(({ entry }) =>
    entry.completedAt + CALL_DELAY_MS + sent.graceMs < timeMs
  );
  if (proof === undefined) return new Set();
  const { expired, answered } = listRemoved(proof, sent);
  return new Set([...expired, ...answered].map(({ trigger }) => trigger));
}

/**
 * Finds a callback that is due, but was never called. One that has no reply comes first.
 *
 * Promise: A node calls the callback of each RPC that has ended.
 * Source: the exercise, "Removes expired callbacks and invokes them with a timeout
 * error"
 *
 * @param due The result of {@linkcode listDue}.
 * @param dueAtMs The time at which they were due, on the clock of the calls.
 */
export function findMissingCall(
  groups: readonly CallGroup[],
  node: string,
  due: ReadonlySet<HistoryEntry>,
  dueAtMs: number,
): Problem | undefined {
  const dueRpcsOf = ({ rpcs }: CallGroup) =>
    rpcs.filter(({ trigger }) => due.has(trigger));
  const lacking = groups.filter((group) => {
    const { rpcs, calls } = group;
    // A later call may belong to a later RPC.
    const inTime = calls.filter(({ atMs }) => atMs < dueAtMs);
    return calls.length < rpcs.length &&
      inTime.length < dueRpcsOf(group).length;
  });
  const uncalled = lacking.flatMap((group) => {
    if (group.calls.length === 0) return dueRpcsOf(group);
    // A timeout is not the call of an RPC that has succeeded in time.
    return group.calls.every(isTimeout)
      ? dueRpcsOf(group).filter((rpc) =>
        wasAnsweredInTime(rpc) && !rpc.isRefused
      )
      : [];
  });
  const rpc = uncalled.find((rpc) => !hasReply(rpc)) ??
    uncalled.find(wasAnsweredInTime) ?? uncalled[0];
  if (rpc) {
    const text = `${node} removed ${nameCallback(rpc)}, but never called it`;
    return callProblem(node, rpc, nameMissingCall(rpc), text);
  }
  const [group] = lacking;
  if (group === undefined) return undefined;
  const times = plural(group.totals.calls, "time");
  const text = `${describeSharedCalls(node, group)} only ${times}`;
  // As after a late reply, either the reaper or the reply may have removed it.
  return callProblem(node, undefined, "uncalled-on-late-reply", text);
}

function nameMissingCall(rpc: Rpc): CallbackMistake {
  if (!hasReply(rpc)) return "uncalled-on-timeout";
  return wasAnsweredInTime(rpc)
    ? "uncalled-on-reply"
    : "uncalled-on-late-reply";
}

/** Whether a reply certainly came before an RPC's deadline. */
export function wasAnsweredInTime(rpc: Rpc): boolean {
  return firstReplyAt(rpc) < rpc.trigger.invokedAt + MIN_LIFETIME_MS;
}

/**
 * Finds a callback that was called long after a count that it should have left. Among
 * many pending RPCs, the counts alone can hide that.
 *
 * Promise: A node calls an expired callback when it removes it, which is within
 * 3 s.
 * Source: docs/solutions/callback-exercise.md#whether-callbacks-are-called
 *
 * @param counts All counts of the node, in order.
 */
export function findLateCall(
  groups: readonly CallGroup[],
  node: string,
  counts: readonly CallbackCount[],
  graceMs: number,
): Problem | undefined {
  const deadlineOf = (rpc: WatchedRpc) => {
    const { trigger, atMs } = rpc;
    // A node may reap only when it gets input.
    const firstChance = findFirstOverdue(rpc, counts, graceMs);
    const chanceMs = firstChance?.entry.completedAt ?? Infinity;
    return atMs + chanceMs - trigger.invokedAt + CALL_DELAY_MS + graceMs;
  };
  for (const group of groups) {
    const deadlines = sorted(group.rpcs.map(deadlineOf));
    const call = group.calls.find(({ atMs }, index) =>
      atMs > (deadlines[index] ?? Infinity)
    );
    // If a call is missing, later calls of a shared callback only seem to be late.
    if (call === undefined || group.calls.length < group.rpcs.length) continue;
    const rpc = onlyRpcOf(group);
    const age = rpc ? ageOf(rpc, call) : "more than 4 s";
    const text = `${describeCall(node, rpc)} only after ${age}`;
    return callProblem(node, rpc, "called-late", text);
  }
  return undefined;
}

function sorted(times: readonly number[]): number[] {
  return times.toSorted((a, b) => a < b ? -1 : Number(a > b));
}

function onlyRpcOf({ rpcs }: CallGroup): WatchedRpc | undefined {
  return rpcs.length === 1 ? rpcs[0] : undefined;
}

function ageOf(rpc: WatchedRpc, call: SeenCall): string {
  return formatAge(call.atMs - rpc.atMs);
}

/** Returns the start of a sentence about a call. */
function describeCall(node: string, rpc: Rpc | undefined): string {
  return `${node} called ${rpc ? nameCallback(rpc) : "a callback"}`;
}

function describeSharedCalls(node: string, { totals }: CallGroup): string {
  return `${node} called the callbacks of ${totals.rpcs} RPCs`;
}

function nameCallback({ msgId }: Rpc): string {
  return `the callback of the RPC with the 'msg_id' ${msgId}`;
}

/** Creates a problem that blames no operation, because all replies were correct. */
export function callProblem(
  node: string,
  rpc: Rpc | undefined,
  mistake: CallbackMistake,
  text: string,
  places: readonly (SourceLine | null)[] = [],
): Problem {
  return problem("mishandled-callback", [], text, {
    nodes: [node],
    keys: rpc ? [rpc.msgId] : [],
    mistake,
    places: distinctPlaces(places),
  });
}

/** Returns each known source line once. */
export function distinctPlaces(
  places: readonly (SourceLine | null)[],
): SourceLine[] {
  const byLine = new Map(
    places.filter((place) => place !== null)
      .map((place) => [`${place.file}:${place.line}`, place]),
  );
  return [...byLine.values()];
}
