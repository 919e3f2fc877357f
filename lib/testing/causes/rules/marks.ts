/** Creates marks, which tell a report to highlight a message of the run. */
import { findMissingAddition } from "../detectors/missing_value.ts";
import type { TracedMessage } from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { Label, Mark, Role } from "../pointers.ts";

/** The maximum number of messages to mark as evidence for one cause. */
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

/** Marks the reply that the client received for each operation. */
export function markReplies(
  { operations, table }: Pick<Subject, "operations" | "table">,
): Mark[] {
  return operations.flatMap((operation) =>
    mark(table.replyTo(operation), "reply")
  );
}

/**
 * If the problem is a value missing from a set, marks the value's receipt: the
 * reply to the client that added the value.
 */
export function markReceipt(subject: Subject): Mark[] {
  const addition = findMissingAddition(subject);
  return addition ? mark(subject.table.replyTo(addition), "receipt") : [];
}

/**
 * Returns three indexes into the trace: the request that a message answers, the
 * message itself, and its reply. The message's own index stands in for a
 * missing request or reply. For example, request 4 with reply 7 yields
 * `[4, 4, 7]`.
 */
export function listExchange({ m, request, reply }: TracedMessage): number[] {
  return [request ?? m, m, reply ?? m];
}
