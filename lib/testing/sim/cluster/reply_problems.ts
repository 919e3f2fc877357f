/** Describes the replies that Maelstrom's clients would not accept. */
import type { Body } from "../../../core/rpc/message.ts";
import { checkReplySchema } from "../../maelstrom/reply_schema.ts";
import type { Facts } from "../../checkers/facts.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import type { Workload } from "../../maelstrom/workload.ts";

/** A client's request to which a node has replied. */
export interface AnsweredRequest {
  /** The operation in the history. */
  readonly entry: HistoryEntry;
  /** The type of the request's message. */
  readonly type: string;
}

/** A rule that a reply has broken. */
export interface ReplyProblem {
  /** The name of the failed check. */
  check: string;
  /** The problem as a sentence. */
  text: string;
  /** The problem as data. */
  facts: Facts;
}

/**
 * Describes a reply that took longer than the client's timeout.
 *
 * Promise: No overdue reply is sent.
 * Source: docs/nodes/testing.md#checks
 */
export function describeLateReply(
  { entry: { node, index }, type }: AnsweredRequest,
  elapsedMs: number,
  timeoutMs: number,
): ReplyProblem {
  // Round up, so that a late reply is never reported as 0 ms late.
  const lateMs = Math.ceil(elapsedMs - timeoutMs);
  const text = `${node} replied to operation ${index}, "${type}", ` +
    `after ${Math.round(elapsedMs)} ms, ` +
    `which is ${lateMs} ms after the client's timeout: ` +
    `Maelstrom then ignores all further output of ${node}; ` +
    `send no reply later than ${timeoutMs} ms after the request`;
  const facts: Facts = { kind: "overdue-reply", operations: [index], type };
  return { check: "late-reply", text, facts };
}

/**
 * Describes a second reply to the same request.
 *
 * Promise: No request gets two replies.
 * Source: docs/nodes/testing.md#checks
 */
export function describeRepeatedReply(
  { entry: { node, index }, type }: AnsweredRequest,
): ReplyProblem {
  return {
    check: "answered-once",
    text: `${node} replied to operation ${index} more than once`,
    facts: { kind: "repeated-reply", operations: [index], type },
  };
}

/**
 * Checks the type and fields of a non-error reply. Returns `undefined` if the
 * reply is well-formed.
 *
 * Promise: Replies have the type and fields that Maelstrom accepts.
 * Source: docs/nodes/testing.md#checks
 */
export function findFormatProblem(
  { entry: { node, index }, type }: AnsweredRequest,
  reply: Body,
  workload: Workload,
): ReplyProblem | undefined {
  if (reply.type !== `${type}_ok`) {
    const detail = `'type' must be "${type}_ok", got "${reply.type}"`;
    return {
      check: "reply-type",
      text:
        `${node} replied to operation ${index}, "${type}", with "${reply.type}" instead of "${type}_ok"`,
      facts: { kind: "malformed-reply", operations: [index], type, detail },
    };
  }
  const facts = checkReplySchema(reply, type, workload.replies);
  if (facts === undefined) return undefined;
  return {
    check: "malformed-reply",
    text:
      `${node}'s reply to operation ${index}, "${type}", is malformed: ${facts.detail}`,
    facts: { ...facts, operations: [index] },
  };
}
