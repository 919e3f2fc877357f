/**
 * Suggests a fix for the mistakes that are evident from the failure itself,
 * such as a node's crash message or an error code.
 */
import { isAddition } from "../../../testing/checkers/data_kind.ts";
import type { Remedy } from "../../../testing/causes/detectors/cause.ts";
import { isNonZeroId } from "../../../testing/causes/messages/linker.ts";
import {
  clientOf,
  isBetweenNodes,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../../testing/causes/messages/table.ts";
import { ErrorCode } from "../../../util/errors.ts";
import type { TestResult } from "../../runner/result.ts";
import { remedyMissingEntry } from "./missing_entry.ts";
import { findExit } from "./node_error.ts";

/**
 * Matches an error of Maelstrom's library for Go, and captures the reply's type,
 * as in `No handler for {"body":{"type":"broadcast_ok"}}`.
 */
const UNHANDLED_REPLY = /No handler for .*"type": ?"(\w+_ok)"/;

/** Matches the name of error 20, as in "key does not exist" or "KeyDoesNotExist". */
const MISSING_KEY = /key ?does ?not ?exist/i;

/** Returns the remedy that a node's crash, a late reply or an error code suggests. */
export function findRemedy(
  run: Subject & { result: TestResult },
): Remedy | undefined {
  const { result, table } = run;
  const exit = findExit(result);
  if (exit) {
    if (MISSING_KEY.test(exit.text)) return remedyMissingKey(table, exit.node);
    const [, replyType] = UNHANDLED_REPLY.exec(exit.text) ?? [];
    if (replyType) return remedyUnhandledReply(table, exit.node, replyType);
  }
  // After an error, the reaper's logic may be right, and only its thread gone.
  const { mistake } = run.problem;
  if (mistake && !exit && !result.threadError) {
    return { kind: "mend-reaper", mistake };
  }
  if (waitedForPeer(result, table)) return { kind: "reply-first" };
  return remedyMissingEntry(result) ?? remedyErrorReply(run);
}

/** Chooses a remedy for a node that passed a store's "key does not exist" on to its client. */
function remedyErrorReply(
  { table, operations: [failed] }: Subject,
): Remedy | undefined {
  if (failed?.code !== ErrorCode.keyDoesNotExist) return undefined;
  // Only the clients of a register accept this error.
  if (table.dataKind === "registers") return undefined;
  return remedyMissingKey(table, failed.node, failed.completedAt);
}

/**
 * Chooses a remedy for a node that crashed because it had no handler for a
 * reply. Maelstrom's library looks for a handler only if a reply has no
 * `in_reply_to`. So either the request lacked a `msg_id`, or the peer didn't
 * copy that id into the reply.
 */
function remedyUnhandledReply(
  table: MessageTable,
  node: string,
  type: string,
): Remedy | undefined {
  const replies = table.internal.filter(({ dest, body }) =>
    dest === node && body.type === type
  );
  const requests = table.internal.filter(({ src, body }) =>
    src === node && `${body.type}_ok` === type
  );
  const isFromPeers = replies.length > 0 && replies.every(isBetweenNodes);
  if (!isFromPeers || requests.length === 0) return undefined;
  // Go's library reads an id of 0 as a missing one.
  const hasInReplyTo = replies.some(({ body }) =>
    isNonZeroId(body.in_reply_to)
  );
  if (hasInReplyTo) return undefined;
  const withId = requests.filter(({ body }) => isNonZeroId(body.msg_id));
  if (withId.length === 0) return { kind: "handle-reply", type };
  // If only some requests have an id, either mistake is possible.
  const allHaveIds = withId.length === requests.length;
  return allHaveIds ? { kind: "add-in-reply-to", type } : undefined;
}

/**
 * Whether a node answered an addition too late, after its message to a peer was
 * lost. Other requests can't be answered early, because they need their result.
 */
function waitedForPeer(result: TestResult, table: MessageTable): boolean {
  const [rejection] = result.rejections;
  // Only a reply that came after its client's timeout has a `goneClient`.
  if (rejection?.goneClient === undefined) return false;
  const { goneClient, atUs: repliedUs } = rejection;
  if (repliedUs === undefined) return false;
  const addition = result.history.findLast((entry) =>
    clientOf(entry) === goneClient
  );
  if (!addition?.unanswered || !isAddition(addition, table.dataKind)) {
    return false;
  }
  const endMs = Math.min(repliedUs / 1000, addition.completedAt);
  const isLostToPeer = (message: TracedMessage) =>
    message.src === addition.node && message.lost && isBetweenNodes(message);
  const isWhileClientWaited = ({ sentMs }: TracedMessage) =>
    addition.invokedAt <= sentMs && sentMs < endMs;
  return table.messages.some((message) =>
    isLostToPeer(message) && isWhileClientWaited(message) &&
    table.carries(message, addition.value)
  );
}

/**
 * Chooses a remedy for the last "key does not exist" error that a node got from
 * a store until `untilMs`. The remedy depends on whether the request was a cas.
 */
function remedyMissingKey(
  table: MessageTable,
  node: string,
  untilMs = Infinity,
): Remedy | undefined {
  const hasArrived = ({ dest, arrivedMs }: TracedMessage) =>
    dest === node && Number.isFinite(arrivedMs) && arrivedMs <= untilMs;
  const isMissingKeyError = ({ src, body }: TracedMessage) =>
    table.roleOf(src) === "service" &&
    body["code"] === ErrorCode.keyDoesNotExist;
  const error = table.messages.findLast((message) =>
    hasArrived(message) && isMissingKeyError(message)
  );
  const request = table.at(error?.request);
  if (request === undefined) return undefined;
  return { kind: request.body.type === "cas" ? "create-key" : "start-empty" };
}
