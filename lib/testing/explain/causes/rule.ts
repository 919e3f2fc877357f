/**
 * A rule declares how one kind of cause is found, described and shown in a
 * report.
 */
import type { AnyCause, Remedy } from "../detectors/cause.ts";
import type { Subject } from "../messages/subject.ts";
import type { Phrase } from "../phrases.ts";
import type { Blame, Conditions, Mark } from "../pointers.ts";

/**
 * Everything that Gyre knows about one kind of cause.
 *
 * @typeParam C The causes of this kind.
 * @typeParam Found The results of its detector, which may include other kinds.
 */
export interface Rule<C = AnyCause, Found = C> {
  /**
   * The detector. If several rules share the same function, it runs only once.
   */
  find(subject: Subject): Found | Found[] | undefined;
  /**
   * The kinds of causes that a report omits if this cause is found, because
   * they may be mere effects of it.
   */
  hides: readonly AnyCause["kind"][];
  /**
   * The word before the description in a report. A "Cause" is proven, "Seen"
   * states a fact, and a "Hint" need not concern the problem. Without a label,
   * the report shows only the evidence.
   */
  label: "Cause" | "Seen" | "Hint" | undefined;
  /**
   * Judges whether the cause concerns the failure. Returns `undefined` to drop
   * it.
   */
  weigh?(
    cause: C,
    subject: Subject,
    options: WeighOptions,
  ): AnyCause | undefined;
  /** Set if this is the main cause only when there is no other. */
  comesLast?: true;
  /**
   * By default, a report blames a node's uncaught error rather than a cause.
   * With "always", it blames this cause instead. With "elsewhere", it does so
   * only if the cause blames another node than the one with the error.
   */
  outranksError?: "always" | "elsewhere";
  /** A pitfall of programming languages for which the report adds advice. */
  pitfall?: "rounding";
  /** Set if a report draws the cause's operations on a time axis. */
  drawsOperations?: true;
  /**
   * The fix for all causes of this kind. If it depends on the run, `find`
   * supplies it.
   */
  remedy?: Remedy;
  /** Describes the cause in one sentence, without a full stop. */
  words(cause: C): Phrase[];
  /**
   * Returns the messages to highlight, the most important first. The cause's
   * other messages are marked as plain evidence.
   */
  marks(cause: C, subject: Subject): Mark[];
  /** Returns the place at which to start debugging. */
  blame(cause: C, subject: Subject): RuleBlame;
  /**
   * The user's source code that a report shows:
   * - "senders": the lines that sent the marked messages.
   * - "unused": those lines, and the code that never ran.
   * - "stuck": all that, and the place at which a silent node is stuck.
   * - "frequent": the lines that sent the most messages.
   */
  code: "senders" | "unused" | "stuck" | "frequent";
  /**
   * Whether the cause proves a bug even if a busy machine delayed the nodes.
   * "after-recovery" means that it does if they had time to catch up.
   */
  proves: "always" | "after-recovery" | "never";
}

/** A rule for each kind in a union of causes. */
export type Rules<C extends AnyCause> = {
  readonly [Kind in C["kind"]]: Rule<C & { kind: Kind }, C>;
};

/** Returns the kinds of causes that a table has rules for. */
export function listKinds<Kind extends string>(
  rules: Readonly<Record<Kind, unknown>>,
): Kind[] {
  const kinds: Kind[] = [];
  for (const kind in rules) kinds.push(kind);
  return kinds;
}

/** Options of {@linkcode Rule.weigh}. */
export interface WeighOptions {
  /**
   * Whether the number of messages per request is meaningful. It is inflated in
   * a run that was reduced to the few requests that reproduce a failure,
   * because the nodes still send all their background messages.
   */
  isRatioMeaningful: boolean;
}

/** Overrides for the default blame, which has the cause's own node and time. */
export interface RuleBlame extends Partial<Blame> {
  /**
   * The filter for `gyre show`. By default, it selects the failed operations.
   */
  filter?: Conditions;
}
