/**
 * Collects the rules that apply to simulations, and uses rules to find and
 * describe the causes of a failure.
 */
import type { AnyCause, Cause } from "../detectors/cause.ts";
import type { Subject } from "../messages/subject.ts";
import { joinPhrases, type Phrase } from "../phrases.ts";
import { FLOOD_RULES } from "./floods.ts";
import { OPERATION_RULES } from "./operations.ts";
import type { Rule } from "./rule.ts";
import { STORE_RULES } from "./stores.ts";
import { VALUE_RULES } from "./values.ts";

/** The rule for each kind of cause, the most important first. */
export const RULES: Readonly<Record<Cause["kind"], Rule<Cause>>> = {
  ...FLOOD_RULES,
  ...STORE_RULES,
  ...VALUE_RULES,
  ...OPERATION_RULES,
};

/**
 * Runs the rules' detectors and returns the causes in rule order. Causes from
 * the same detector are ordered by time. Omits causes that another cause hides,
 * and redundant lists of operations. If a rule has a `remedy`, it is attached
 * to that rule's causes.
 */
export function findCauses<C extends AnyCause>(
  rules: Readonly<Record<C["kind"], Rule<C>>>,
  subject: Subject,
): C[] {
  const ruleFor = (cause: { kind: C["kind"] }) => rules[cause.kind];
  const found = runDetectors<C>(Object.values(rules), subject);
  for (const cause of found) {
    const { remedy } = ruleFor(cause);
    if (remedy) cause.remedy = remedy;
  }
  const hiddenKinds = found.flatMap((cause) => ruleFor(cause).hides);
  const causes = found.filter(({ kind }) => !hiddenKinds.includes(kind));
  // A cause without a label only lists operations, which adds nothing if an
  // earlier cause has operations of its own.
  const firstWithOperations = causes.find(({ operations }) =>
    operations !== undefined
  );
  const isRedundant = (cause: C) =>
    ruleFor(cause).label === undefined && cause !== firstWithOperations;
  return causes.filter((cause) => !isRedundant(cause));
}

/**
 * Runs each detector once, even if several rules share it. The causes from one
 * detector are ordered by time.
 */
function runDetectors<C extends AnyCause>(
  rules: readonly Rule<C>[],
  subject: Subject,
): C[] {
  const causes: C[] = [];
  const detectors = new Set(rules.map((rule) => rule.find));
  for (const find of detectors) {
    const found = find(subject);
    if (Array.isArray(found)) {
      causes.push(...found.toSorted((a, b) => a.atMs - b.atMs));
    } else if (found) {
      causes.push(found);
    }
  }
  return causes;
}

/**
 * Describes a cause in one sentence, without a full stop. The wording may
 * change.
 *
 * @param cause A result of {@linkcode explain}.
 */
export function describeCause(cause: Cause): string {
  return joinPhrases(describeCauseInPhrases(cause));
}

/**
 * Like {@linkcode describeCause}, but returns the parts of the sentence, so
 * that a web page can turn its times and messages into links.
 */
export function describeCauseInPhrases(cause: Cause): Phrase[] {
  return RULES[cause.kind].describe(cause);
}
