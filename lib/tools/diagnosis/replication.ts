/**
 * Tells the news from the routine in a run whose nodes replicate their writes,
 * as Raft's do. Most of their messages and most of their code have no part in
 * a failure.
 */
import {
  arrivedBeforeSending,
  isBetweenNodes,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import type { Subject } from "../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { REACTION_MS } from "../../testing/causes/messages/timing.ts";
import type { Mark } from "../../testing/causes/pointers.ts";
import { traitsOf } from "../../testing/checkers/traits.ts";
import type { TestResult } from "../runner/result.ts";

/** A run, and the copies of the write that its wrong reply contradicts. */
interface Replication {
  result: TestResult;
  copies: readonly Mark[];
}

/** Whether a run has forced elections, and its nodes had a leader. */
export function hasLeaders({ leadership }: TestResult): boolean {
  return leadership?.heartbeatType !== undefined;
}

/** Whether a failure shows leaders or the copies of a write, instead of a trail. */
export function isReplicated(
  { result, copies }: Replication,
): boolean {
  return copies.length > 0 || hasLeaders(result);
}

/** Whether replicating nodes gave replies that contradict each other. */
export function isReplicatedConflict(run: Replication & Subject): boolean {
  return traitsOf(run.problem).isContradiction === true && isReplicated(run);
}

/**
 * Whether a node heard from a peer between a request and this reply. The code
 * that sent the reply then only passed on what the nodes had agreed on.
 */
export function followsPeerInput(
  reply: TracedMessage,
  table: MessageTable,
): boolean {
  const request = table.requestAnsweredBy(reply);
  if (request === undefined) return false;
  return table.messages.slice(request.m, reply.m).some((input) =>
    input.dest === reply.src && isBetweenNodes(input) &&
    arrivedBeforeSending(input, reply)
  );
}

/**
 * Whether a message is a leader's heartbeat, or answers one. An answer may lack
 * `in_reply_to`, so a message that goes straight back to the leader counts, too.
 */
export function isHeartbeatOrAnswer(
  message: TracedMessage,
  { result, table }: Replication & Subject,
): boolean {
  if (!hasLeaders(result)) return false;
  const isHeartbeat = ({ body }: TracedMessage) =>
    body.type === result.leadership?.heartbeatType;
  if (isHeartbeat(message)) return true;
  const input = table.requestAnsweredBy(message) ??
    table.lastInputBefore(message);
  return input !== undefined && isHeartbeat(input) &&
    input.src === message.dest &&
    message.sentMs - input.arrivedMs <= REACTION_MS;
}
