/** The declaration of a cause. */
import type { Blame, Conditions, Label, Mark, Role } from "../pointers.ts";
import type { AnyCause, Remedy } from "../detectors/cause.ts";
import { missingAddition } from "../detectors/missing_value.ts";
import type { TracedMessage } from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { Phrase } from "../phrases.ts";

/** The largest number of a cause's messages that are marked as evidence. */
export const MAX_EVIDENCE = 6;

/** All that Gyre knows about one kind of cause. */
export interface Rule<C = AnyCause> {
  /** The condition. Several kinds may share one function, which then runs once. */
  find(subject: Subject): AnyCause | AnyCause[] | undefined;
  /** The kinds that are left out if this one is found, as they may only be its effects. */
  hides: readonly AnyCause["kind"][];
  /** A "Cause" is proven, "Seen" states a fact, and a "Hint" need not concern the problem. Without a label, only the evidence is shown. */
  label: "Cause" | "Seen" | "Hint" | undefined;
  /** Adjusts the cause to the whole run, or drops it. A short run `hasRatio` only if its number of messages per request means something. */
  weigh?(cause: C, subject: Subject, hasRatio: boolean): AnyCause | undefined;
  /** Whether it is the main cause only if there is no other. */
  comesLast?: true;
  /** An uncaught error is blamed first, unless the cause is independent of it: always, or if it blames another node. */
  outranksError?: "always" | "elsewhere";
  /** The pitfall of a language that may explain it. */
  pitfall?: "rounding";
  /** Whether a report draws its operations on a time axis. */
  drawsOperations?: true;
  /** The fix, if it needs no further condition. Otherwise `find` supplies it. */
  remedy?: Remedy;
  /** One sentence, without a full stop. */
  words(cause: C): Phrase[];
  /** The messages that have a role or a label, by importance. The cause's other messages are marked as plain evidence. */
  marks(cause: C, subject: Subject): Mark[];
  /** The place at which to start debugging. By default, it has the cause's node and time. */
  blame(cause: C, subject: Subject): RuleBlame;
  /**
   * The code to show: the lines that sent the marked messages; also the code that never ran;
   * also the place at which a silent node is stuck; or the lines that sent the most messages.
   */
  code: "senders" | "unused" | "stuck" | "frequent";
  /** Whether it proves a mistake even on a busy machine. */
  proves: "always" | "after-recovery" | "never";
}

export type Rules<C extends AnyCause, Kind extends C["kind"] = C["kind"]> = {
  readonly [One in Kind]: Rule<C & { kind: One }>;
};

export interface RuleBlame extends Partial<Blame> {
  /** The default selects the failed operations. */
  filter?: Conditions;
}

interface MarkDetails extends Pick<Mark, "alike"> {
  label?: Label | undefined;
}

/** Marks a message, if there is one. */
export function mark(
  message: TracedMessage | undefined,
  role: Role,
  { label, ...details }: MarkDetails = {},
): Mark[] {
  const labels = label ? [label] : [];
  return message ? [{ m: message.m, role, labels, ...details }] : [];
}

/** Marks the replies to the failed operations. */
export function operationMarks({ operations, table }: Subject): Mark[] {
  return operations.flatMap((entry) => mark(table.replyTo(entry), "reply"));
}

/** Marks the reply to the client that added a missing value. */
export function receiptMark(subject: Subject): Mark[] {
  const add = missingAddition(subject);
  return mark(add && subject.table.replyTo(add), "receipt");
}

/** Returns the numbers of a message, its request and its reply. */
export function exchangeOf({ m, request, reply }: TracedMessage): number[] {
  return [request ?? m, m, reply ?? m];
}
