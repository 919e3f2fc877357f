/**
 * Decides whether an overwrite or a stale read explains a failed check.
 *
 * A version is a value that a store's key held at some point. Missing the
 * latest version is often harmless, so it is reported only if the version
 * matches the keys and values that the checker complained about.
 */
import type { TracedMessage } from "../../messages/message.ts";
import {
  contains,
  guessKeyName,
  isCollection,
} from "../../messages/relevance.ts";
import { listInvolvedValues, type Subject } from "../../messages/subject.ts";
import {
  areEqual,
  decode,
  extractNumbers,
  haveSameFields,
  holdsEntries,
  stripMetadata,
} from "./versions.ts";

/** A request to a store that missed the latest version of its key. */
export interface MissedVersion {
  request: TracedMessage;
  /** The latest version, which the request overwrote or failed to read. */
  missed: unknown;
  /** The version that the request read or stored instead. */
  actual: unknown;
}

/**
 * Whether a missed version can explain a problem with a set, a log, a register
 * or an id.
 */
export function explainsProblem(
  miss: MissedVersion,
  subject: Subject,
): boolean {
  const { request, missed, actual } = miss;
  const { problem: { kind, keys = [] }, operations } = subject;
  const keyName = guessKeyName(request);
  const isProblemKey = keys.some((key) => `${key}` === keyName);
  const isOtherKey = keyName !== undefined && keys.length > 0 && !isProblemKey;
  if (isOtherKey) return false;

  // The key holds a log or a set. This comes before the test for duplicates,
  // which would mistake the entries for counters.
  if (holdsEntries(missed)) return dropsInvolvedValue(miss, subject);

  // Equal results suggest a duplicate id or offset. The problem's `kind` doesn't
  // settle this, because two sends with one offset count as a "disagreement".
  const [result, otherResult] = operations.map((entry) => entry.result);
  const hasResult = result !== undefined && result !== null;
  const isDuplicate = hasResult && result === otherResult;
  if (isDuplicate) return mayExplainDuplicate(miss, result);

  // The key holds a flat object, such as `{ offset: 3 }`.
  const isRecord = isCollection(decode(missed));
  if (isRecord) {
    // New values in the same fields are an update, as of a counter, whose old
    // number can equal a missing value by chance.
    if (kind === "missing-values" && haveSameFields(missed, actual)) {
      return false;
    }
    return dropsInvolvedValue(miss, subject);
  }

  // A plain value can match by chance, so the key must match, too.
  if (!isProblemKey) return false;
  // The request found or left the key empty, so it dropped the whole version.
  if (actual === undefined) return dropsInvolvedValue(miss, subject);
  // One plain value in place of another can explain a wrong value, but not a
  // missing one.
  if (kind === "missing-values") return false;
  // The wrong version matters if the node passed it on to its client.
  return contains(result, decode(actual));
}

/**
 * Whether a value involved in the problem occurs in `missed` but not in
 * `actual`.
 */
function dropsInvolvedValue(
  { missed, actual }: MissedVersion,
  subject: Subject,
): boolean {
  const missedEntries = stripMetadata(missed);
  const actualEntries = stripMetadata(actual);
  return listInvolvedValues(subject).some((value) =>
    contains(missedEntries, value) && !contains(actualEntries, value)
  );
}

/**
 * Whether the key may be a counter from which two operations took the same id
 * or offset. Both versions must then have a number within 1 of that duplicate.
 * The tolerance allows for counters that store either the last or the next id.
 */
function mayExplainDuplicate(
  { missed, actual }: MissedVersion,
  result: unknown,
): boolean {
  // An id may be a string, such as "7". Text that is no number is near nothing.
  const duplicate = Number(result);
  const missedNumbers = extractNumbers(missed);
  const actualNumbers = extractNumbers(actual);
  // The versions can be equal: two nodes both read 4, and both store 5.
  const versionsDiffer = !areEqual(missedNumbers, actualNumbers);
  const isNear = (number: number) => Math.abs(number - duplicate) <= 1;
  return missedNumbers.some((missedNumber, i) => {
    const actualNumber = actualNumbers[i];
    // A field that stays the same while another changes is not the counter.
    if (versionsDiffer && missedNumber === actualNumber) return false;
    // A counter that doesn't exist yet is treated as 0.
    return isNear(missedNumber) && isNear(actualNumber ?? 0);
  });
}
