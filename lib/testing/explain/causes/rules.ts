/** The causes that both engines have, and the search for them. */
import type { AnyCause, Cause } from "../detectors/cause.ts";
import type { Subject } from "../messages/subject.ts";
import { type Phrase, textOf } from "../phrases.ts";
import { FLOOD_RULES } from "./floods.ts";
import { OPERATION_RULES } from "./operations.ts";
import type { Rule } from "./rule.ts";
import { STORE_RULES } from "./stores.ts";
import { VALUE_RULES } from "./values.ts";

/** The order is that of importance. */
export const RULES: Readonly<Record<Cause["kind"], Rule>> = {
  ...FLOOD_RULES,
  ...STORE_RULES,
  ...VALUE_RULES,
  ...OPERATION_RULES,
};

/** Returns the causes whose conditions hold, in the order of their rules. */
export function findCauses(
  rules: Readonly<Record<string, Rule>>,
  subject: Subject,
): AnyCause[] {
  const conditions = new Set(Object.values(rules).map(({ find }) => find));
  const found = [...conditions].flatMap((find) =>
    [find(subject) ?? []].flat().sort((a, b) => a.atMs - b.atMs)
  );
  for (const cause of found) {
    const { remedy } = rules[cause.kind]!;
    if (remedy) cause.remedy = remedy;
  }
  const hidden = found.flatMap(({ kind }) => rules[kind]!.hides);
  const causes = found.filter(({ kind }) => !hidden.includes(kind));
  // Bare operations add nothing to a cause that has its own.
  const first = causes.find(({ operations }) => operations);
  return causes.filter((one) => rules[one.kind]!.label || one === first);
}

/**
 * Describes a cause in one sentence, without a full stop. The wording may change.
 *
 * @param cause A result of {@linkcode explain}.
 */
export function describeCause(cause: Cause): string {
  return textOf(phrasesOf(cause));
}

/** Describes a cause in one sentence, without a full stop. */
export function phrasesOf(cause: Cause): Phrase[] {
  return RULES[cause.kind].words(cause);
}
