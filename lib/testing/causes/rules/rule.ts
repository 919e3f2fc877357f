/**
 * A rule declares how one kind of cause is found, described and shown in a
 * report.
 */
import type { AnyCause, Remedy } from "../detectors/cause.ts";
import type { Subject } from "../messages/subject.ts";
import type { Phrase } from "../phrases.ts";
import type { Blame, Conditions, Mark } from "../pointers.ts";

/**
 * Defines how to detect and report one kind of cause.
 *
 * @typeParam C The type of cause that the rule handles.
 * @typeParam Found The type that `find` returns. It is wider than `C` if the
 * detector also finds other kinds of causes.
 */
export interface Rule<C = AnyCause, Found = C> {
  /**
   * Searches a run for the cause. A detector function that several rules share
   * is called only once.
   */
  find(subject: Subject): Found | Found[] | undefined;
  /**
   * The kinds of causes to omit from the report when this cause is found,
   * because they may only be its symptoms.
   */
  hides: readonly AnyCause["kind"][];
  /**
   * The prefix of the description in a report. "Cause" introduces a proven
   * cause, "Seen" an observation, and "Hint" a risk that may be unrelated to
   * the failure. Without a label, the report shows only the evidence.
   */
  label: "Cause" | "Seen" | "Hint" | undefined;
  /**
   * Assesses whether the cause is relevant to the failure. The result replaces
   * the cause in the report, and may, for example, be flagged as unrelated or
   * lack the remedy. Returning `undefined` drops the cause.
   */
  weigh?(
    cause: C,
    subject: Subject,
    options: WeighOptions,
  ): AnyCause | undefined;
  /** If set, any other relevant cause is preferred as the main cause. */
  isLastResort?: true;
  /**
   * By default, a node's uncaught error takes precedence when a report assigns
   * blame. With "always", this cause takes precedence instead. With
   * "elsewhere", it does so only if the blamed node is not the node that threw.
   */
  outranksError?: "always" | "elsewhere";
  /** Selects language-specific advice to add to the report. */
  pitfall?: "rounding";
  /** Set if a report draws the cause's operations on a time axis. */
  drawsOperations?: true;
  /** Set if the cause is a broken rule of Raft. */
  breaksRaft?: true;
  /** The kind of cause that the same bug may have in a smaller run. Shrinking treats both as one. */
  shrinksTo?: AnyCause["kind"];
  /** Set if the node did reply, but took too long. */
  showsSlowReply?: true;
  /**
   * The fix for every cause of this kind. Omit it if the fix depends on the
   * run, and have `find` set the cause's `remedy` instead.
   */
  remedy?: Remedy;
  /** Describes the cause in one sentence, without a full stop. */
  describe(cause: C): Phrase[];
  /** Whether the description is the problem's own text, which a headline already has. */
  repeatsProblem?(cause: C): boolean;
  /**
   * Returns the messages to highlight, the most important first. The cause's
   * other messages are marked as plain evidence.
   */
  marks(cause: C, subject: Subject): Mark[];
  /** Returns the place at which to start debugging. */
  blame(cause: C, subject: Subject): RuleBlame;
  /**
   * Selects the parts of the user's source code that a report shows:
   * - "senders": the lines that sent the marked messages.
   * - "omission": like "senders", plus the code that should have sent a
   *   missing message.
   * - "stuck": like "omission", plus the line where an unresponsive node is
   *   stuck.
   * - "frequent": the lines that sent the most messages.
   */
  sourceToShow: "senders" | "omission" | "stuck" | "frequent";
  /**
   * Whether the cause still proves a bug when an overloaded machine has delayed
   * the nodes. With "after-recovery", it proves a bug only if the nodes had
   * time to catch up.
   */
  holdsDespiteDelays: "always" | "after-recovery" | "never";
}

/** A rule for each kind in a union of causes. */
export type Rules<C extends AnyCause> = {
  readonly [Kind in C["kind"]]: Rule<C & { kind: Kind }, C>;
};

/** Returns the kinds of causes that a table has rules for. */
export function listKinds<Kind extends string>(
  rules: Readonly<Record<Kind, unknown>>,
): Kind[] {
  // Unlike `Object.keys`, `for...in` preserves the type of the keys.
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

/**
 * Overrides for the default blame, which points to the cause's node and time.
 */
export interface RuleBlame extends Partial<Blame> {
  /**
   * The filter for `gyre show`. By default, it selects the failed operations.
   */
  filter?: Conditions;
}
