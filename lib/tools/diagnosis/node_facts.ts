/**
 * Points out what a node failed to do during a whole run, such as sending any
 * message, or replying after a call. These are observations, and don't claim to
 * be the cause of the failure.
 */
import { isFromCheck } from "../../testing/checkers/check_name.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { mark } from "../../testing/explain/causes/marks.ts";
import {
  explainMissingReply,
  findUnansweredRequest,
} from "../../testing/explain/detectors/missing_reply.ts";
import { findMissingAddition } from "../../testing/explain/detectors/missing_value.ts";
import type { MessageTable } from "../../testing/explain/messages/table.ts";
import { isSentDuring } from "../../testing/explain/messages/timing.ts";
import { formatType } from "../../testing/explain/phrases.ts";
import type { Mark } from "../../testing/explain/pointers.ts";
import { type Case, isProven } from "./case.ts";
import type { Note } from "./words/note.ts";

/** Points out a node that never sent a message, or never answered one type of request. */
export function nodeNotes(run: Case): Note[] {
  const { main, operations: [failed], table } = run;
  // After a crash or wrong output there is no main cause, and a missing message proves nothing.
  if (run.isTruncated || !main || !failed) return [];
  const notes = [noteSilentNode(failed, run)];
  if (!isProven(main)) notes.push(noteIgnoredType(failed, table));
  return notes.filter((note) => note !== undefined);
}

/**
 * Points out a node that sent no message at all, although another node's reply
 * contradicts one of its operations.
 */
function noteSilentNode(failed: HistoryEntry, run: Case): Note | undefined {
  const contradicted = findMissingAddition(run) ?? run.operations[1];
  if (contradicted === undefined) return undefined;
  const { node } = contradicted;
  const isReplyOfOtherNode = failed.status === "ok" && failed.node !== node;
  if (!isReplyOfOtherNode) return undefined;
  // Nodes can generate unique ids without any communication.
  if (isFromCheck(run.problem, "unique-ids")) return undefined;
  const hasSent = run.table.internal.some(({ src }) => src === node);
  if (hasSent) return undefined;
  const text =
    `${node} sent nothing to any node or service during the whole run.`;
  return { label: "Seen", kind: "never-sent", text };
}

/**
 * Points out a node that kept working, but answered none of several requests of
 * the failed operation's type.
 */
function noteIgnoredType(
  failed: HistoryEntry,
  table: MessageTable,
): Note | undefined {
  const request = table.requestOf(failed);
  if (request === undefined) return undefined;
  const received = table.messages.filter((message) =>
    message.dest === request.dest && message.arrivals > 0 &&
    table.operationOf(message)
  );
  const sameType = received.filter(({ body }) =>
    body.type === request.body.type
  );
  const keptWorking = received.some(({ m, reply }) => m > request.m && reply);
  const ignoredType = sameType.length > 1 &&
    !sameType.some(({ reply }) => reply);
  if (!keptWorking || !ignoredType) return undefined;
  const requests = `${sameType.length} ${formatType(request)} requests`;
  const text =
    `${request.dest} answered other requests, but none of its ${requests}.`;
  return { label: "Seen", kind: "never-answered", text };
}

/**
 * Marks the calls that may explain why a client got no reply: the node's first
 * call after the request. If that call succeeded, it also marks the last call
 * that failed while the client waited.
 */
export function waitingMarks(run: Case): Mark[] {
  const { table, main, operations: [failed] } = run;
  if (run.problem.kind === "no-set-up") return setUpMarks(run);
  if (!failed?.unanswered || !main || isProven(main)) return [];
  // The first message is the client's request.
  const firstCall = explainMissingReply(run)?.messages[1];
  const failedCall = table.internal.findLast((call) =>
    isSentDuring(call, failed) && call.sentMs < failed.completedAt &&
    table.errorOf(call)
  );
  const isStuckAtFirstCall = firstCall &&
    (!firstCall.reply || table.errorOf(firstCall));
  const calls = isStuckAtFirstCall ? [firstCall] : [failedCall, firstCall];
  return calls.flatMap((call) => mark(call, "last"));
}

/** Marks an unanswered request of the set-up, and the last call that its node made instead of replying. */
function setUpMarks(run: Case): Mark[] {
  const request = findUnansweredRequest(run);
  if (!request || request.reply !== undefined) return [];
  const last = run.table.internal.findLast(({ m, src }) =>
    src === request.dest && m > request.m
  );
  return last ? [...mark(request, "context"), ...mark(last, "last")] : [];
}
