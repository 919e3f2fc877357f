/**
 * Checks that a node calls each callback exactly once: with the reply, or after its
 * deadline with an error or `None`. If a reply comes close to the deadline, both are
 * correct.
 */
import { groupBy } from "../../util/group_by.ts";
import {
  type CallbackCount,
  firstReplyAt,
  formatAge,
  MIN_LIFETIME_MS,
  type Rpc,
} from "./callback_counts.ts";
import type {
  Argument,
  Call,
  CallbackEvent,
  Registration,
} from "./callback_events.ts";
import type { CallbackMistake, SourceLine } from "./facts.ts";
import { type Problem, problem } from "./finding.ts";

/**
 * The time that a node gets to call a callback after it has removed it. It may
 * leave that to another thread.
 */
const CALL_DELAY_MS = 1000;

/** An RPC whose callback Gyre has watched. */
export interface WatchedRpc extends Rpc {
  calls: readonly Call[];
  oldestId: Registration["oldestId"];
}

/** Joins RPCs with their events. Leaves out those that weren't watched or acknowledged. */
export function joinEvents(
  rpcs: readonly Rpc[],
  events: readonly CallbackEvent[],
): WatchedRpc[] {
  const registrations = groupBy<Registration, number>(
    events.filter((event) => event.kind === "rpc"),
    operationOf,
  );
  const calls = groupBy<Call, number>(
    events.filter((event) => event.kind === "call"),
    operationOf,
  );
  return rpcs.flatMap((rpc) => {
    const { index, status } = rpc.trigger;
    const [registration] = registrations.get(index) ?? [];
    if (status !== "ok" || registration === undefined) return [];
    const { oldestId } = registration;
    return { ...rpc, calls: calls.get(index) ?? [], oldestId };
  });
}

function operationOf({ operation }: Registration | Call): number {
  return operation;
}

/** Finds the first callback that was called twice, too early, or with a wrong argument. */
export function findWrongCall(
  rpcs: readonly WatchedRpc[],
): Problem | undefined {
  for (const rpc of rpcs) {
    const [call, second] = rpc.calls;
    if (call === undefined) continue;
    const mistake = second
      ? explainRepeatedCall(rpc, call, second)
      : explainOnlyCall(rpc, call);
    if (mistake) return mistake;
  }
  return undefined;
}

function explainRepeatedCall(
  rpc: WatchedRpc,
  first: Call,
  second: Call,
): Problem {
  const { length } = rpc.calls;
  const times = length === 2 ? "twice" : `${length} times`;
  const [age, nextAge] = [first, second].map(({ ageMs }) => formatAge(ageMs));
  const text = `${
    describeCall(rpc)
  } ${times}: after ${age}, and again after ${nextAge}`;
  return callProblem(rpc, "called-twice", text, [second.place, first.place]);
}

/** Checks the time and the arguments of a callback's only call. */
function explainOnlyCall(rpc: WatchedRpc, call: Call): Problem | undefined {
  const blame = (mistake: CallbackMistake, detail: string) =>
    callProblem(rpc, mistake, `${describeCall(rpc)} ${detail}`, [call.place]);
  const hasReply = rpc.repliedAt.length > 0;
  const age = formatAge(call.ageMs);
  const isEarly = call.ageMs < MIN_LIFETIME_MS;
  const success = call.arguments.find(isSuccess);

  if (isEarly && !hasReply) {
    return blame(
      "called-early",
      `after ${age}, although it had no reply and had not expired`,
    );
  }
  if (success && (!hasReply || rpc.isRefused)) {
    return blame(
      "wrong-argument",
      `with "${success.type}", although the RPC got no such reply`,
    );
  }
  if (typeof success?.echo === "number" && success.echo !== rpc.trigger.index) {
    return blame("wrong-argument", "with the reply to another RPC");
  }
  // A node may turn a refusal into any kind of error.
  if (isEarly && !rpc.isRefused && call.arguments.every(isTimeout)) {
    return blame(
      "wrong-argument",
      `after ${age}, but without the reply, although it had not expired`,
    );
  }
  return undefined;
}

function isSuccess(argument: Argument): argument is NonNullable<Argument> {
  return argument?.type?.endsWith("_ok") ?? false;
}

/** Whether an argument is certainly no reply. Any unknown object may hold one. */
function isTimeout(argument: Argument): boolean {
  return argument === null || argument.type === "error";
}

/**
 * Returns the RPCs whose callbacks must have been called: a count has shown that
 * they were removed, and the node has had time for the calls since then.
 *
 * @param counts All counts of the node, in order. They must be correct.
 * @param graceMs The extra time that the node gets.
 */
export function listDueRpcs(
  rpcs: readonly WatchedRpc[],
  counts: readonly CallbackCount[],
  graceMs: number,
): WatchedRpc[] {
  const lastCountMs = counts.at(-1)?.entry.invokedAt ?? -Infinity;
  const proof = counts.findLast(({ entry }) =>
    entry.completedAt + CALL_DELAY_MS + graceMs < lastCountMs
  );
  if (proof === undefined) return [];
  const removed = new Set(
    [...proof.expired, ...proof.answered].map(({ trigger }) => trigger),
  );
  return rpcs.filter(({ trigger }) => removed.has(trigger));
}

/**
 * Finds a callback that was called long after a count that it should have left. Among
 * many pending RPCs, the counts alone can hide that.
 *
 * @param counts All counts of the node, in order.
 */
export function findLateCall(
  rpcs: readonly WatchedRpc[],
  counts: readonly CallbackCount[],
  graceMs: number,
): Problem | undefined {
  // A node may reap only when it gets input.
  const firstChances = new Map<Rpc["trigger"], CallbackCount>();
  for (const count of counts) {
    for (const { trigger } of count.expired) {
      if (!firstChances.has(trigger)) firstChances.set(trigger, count);
    }
  }
  for (const rpc of rpcs) {
    const { trigger, calls: [call] } = rpc;
    const chance = firstChances.get(trigger);
    if (call === undefined || chance === undefined) continue;
    const dueMs = chance.entry.completedAt + CALL_DELAY_MS + graceMs;
    if (trigger.invokedAt + call.ageMs <= dueMs) continue;
    const text = `${describeCall(rpc)} only after ${formatAge(call.ageMs)}`;
    return callProblem(rpc, "called-late", text);
  }
  return undefined;
}

/** Whether a reply certainly came before an RPC's deadline. */
export function wasAnsweredInTime(rpc: Rpc): boolean {
  return firstReplyAt(rpc) < rpc.trigger.invokedAt + MIN_LIFETIME_MS;
}

/** Finds a callback that is due, but was never called. One that has no reply comes first. */
export function findMissingCall(
  dueRpcs: readonly WatchedRpc[],
): Problem | undefined {
  const uncalled = dueRpcs.filter(({ calls }) => calls.length === 0);
  const rpc = uncalled.find(({ repliedAt }) => repliedAt.length === 0) ??
    uncalled.find(wasAnsweredInTime) ?? uncalled[0];
  if (rpc === undefined) return undefined;
  const text = `${describeRemoval(rpc)}, but never called it`;
  return callProblem(rpc, nameMissingCall(rpc), text);
}

function nameMissingCall(rpc: Rpc): CallbackMistake {
  if (rpc.repliedAt.length === 0) return "uncalled-on-timeout";
  return wasAnsweredInTime(rpc)
    ? "uncalled-on-reply"
    : "uncalled-on-late-reply";
}

/** Returns the start of a sentence about a call. */
function describeCall(rpc: Rpc): string {
  return `${rpc.trigger.node} called ${nameCallback(rpc)}`;
}

/** Returns the start of a sentence about a callback that is no longer pending. */
export function describeRemoval(rpc: Rpc): string {
  return `${rpc.trigger.node} removed ${nameCallback(rpc)}`;
}

function nameCallback({ msgId }: Rpc): string {
  return `the callback of the RPC with the 'msg_id' ${msgId}`;
}

/** Creates a problem that blames no operation, because all replies were correct. */
export function callProblem(
  { trigger, msgId }: Rpc,
  mistake: CallbackMistake,
  text: string,
  places: readonly (SourceLine | null)[] = [],
): Problem {
  return problem("mishandled-callback", [], text, {
    nodes: [trigger.node],
    keys: [msgId],
    mistake,
    places: places.filter((place) => place !== null),
  });
}
