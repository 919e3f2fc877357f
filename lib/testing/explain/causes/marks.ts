/** Creates marks, which tell a report to highlight a message of the run. */
import { findMissingAddition } from "../detectors/missing_value.ts";
import type { TracedMessage } from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { Label, Mark, Role } from "../pointers.ts";

/** The largest number of a cause's messages that are marked as evidence. */
export const MAX_EVIDENCE = 6;

interface MarkDetails extends Pick<Mark, "alike"> {
  label?: Label | undefined;
}

/**
 * Returns a list with the mark for a message, or an empty list if there is no
 * message. Callers can thus spread the result without a check.
 */
export function mark(
  message: TracedMessage | undefined,
  role: Role,
  { label, ...details }: MarkDetails = {},
): Mark[] {
  if (message === undefined) return [];
  const labels = label ? [label] : [];
  return [{ m: message.m, role, labels, ...details }];
}

/** Marks the replies to some operations. */
export function markReplies(
  { operations, table }: Pick<Subject, "operations" | "table">,
): Mark[] {
  return operations.flatMap((operation) =>
    mark(table.replyTo(operation), "reply")
  );
}

/** If a set lacks a value, marks the reply to the client that added it. */
export function markReceipt(subject: Subject): Mark[] {
  const addition = findMissingAddition(subject);
  return addition ? mark(subject.table.replyTo(addition), "receipt") : [];
}

/**
 * Returns the numbers of a message's request, the message itself, and its
 * reply. If it has no request or no reply, its own number takes that place: for
 * the request 4 with the reply 7, the result is `[4, 4, 7]`.
 */
export function listExchange({ m, request, reply }: TracedMessage): number[] {
  return [request ?? m, m, reply ?? m];
}
