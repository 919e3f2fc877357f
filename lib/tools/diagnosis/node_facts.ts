/**
 * Points out what a node failed to do during a whole run: sending any message,
 * or answering one type of request. These are observations, and don't claim to
 * be the cause of the failure.
 */
import { isFromCheck } from "../../testing/checkers/check_name.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { findMissingAddition } from "../../testing/causes/detectors/missing_value.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { formatType } from "../../testing/causes/phrases.ts";
import { type Case, isProven } from "./case.ts";
import type { Note } from "./words/note.ts";

/** Points out a node that never sent a message, or never answered one type of request. */
export function nodeNotes(run: Case): Note[] {
  const { main, operations: [failed], table } = run;
  // After a crash or wrong output there is no main cause, and a missing message proves nothing.
  if (run.isTruncated || !main || !failed) return [];
  const notes = [noteSilentNode(failed, run)];
  // A proven cause already explains the missing replies.
  if (!isProven(main)) notes.push(noteIgnoredType(failed, table));
  return notes.filter((note) => note !== undefined);
}

/**
 * Points out a node that sent no message at all, although another node's reply
 * contradicts one of its operations.
 */
function noteSilentNode(failed: HistoryEntry, run: Case): Note | undefined {
  // A problem lists the failed operation first, and then the one that it contradicts.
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
  const node = request.dest;
  const received = table.messages.filter((message) => {
    const hasReachedNode = message.dest === node && message.arrivals > 0;
    return hasReachedNode && table.operationOf(message) !== undefined;
  });
  const sameType = received.filter(({ body }) =>
    body.type === request.body.type
  );
  const keptWorking = received.some(({ m, reply }) => m > request.m && reply);
  const ignoredType = sameType.length > 1 &&
    !sameType.some(({ reply }) => reply);
  if (!keptWorking || !ignoredType) return undefined;
  const requests = `${sameType.length} ${formatType(request)} requests`;
  const text = `${node} answered other requests, but none of its ${requests}.`;
  return { label: "Seen", kind: "never-answered", text };
}
