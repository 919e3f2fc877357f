/** Describes a proof in the client's terms: what one reply said, and how another contradicts it. */
import { canonical } from "../../util/canonical.ts";
import { ErrorCode } from "../../util/errors.ts";
import type { ProofKind } from "./facts.ts";
import type { HistoryEntry } from "./history.ts";
import { valueAfter, valueBefore } from "./linearizability/register_model.ts";
import { completedOperations, listWrites } from "./txn/operations.ts";

/** A piece of a sentence. Times stay numbers, so that a page can turn them into links. */
type Part = string | { atMs: number };

/** A few operations that contradict each other. */
export interface ProvenConflict {
  proof: ProofKind;
  /** The operations, in the order that {@linkcode ProofKind} gives. */
  operations: readonly [wrong: HistoryEntry, ...contradicted: HistoryEntry[]];
  key: unknown;
  /** The value that the wrong operation found, or the element that it lacks. */
  value: unknown;
}

/**
 * Returns the sentence about a conflict, without a full stop. It has no times,
 * because a test moves the start of its clock after the checks.
 */
export function proofText(conflict: ProvenConflict): string {
  return buildSentence(conflict, (clause) => [clause]).join("");
}

/** Returns the parts of the sentence about a conflict, with the time of each reply. */
export function describeProof(conflict: ProvenConflict): Part[] {
  return buildSentence(
    conflict,
    (clause, { completedAt }) => [`${clause} at `, { atMs: completedAt }],
  );
}

function buildSentence(
  conflict: ProvenConflict,
  timed: (clause: string, entry: HistoryEntry) => Part[],
): Part[] {
  const { proof, operations: [wrong, other = wrong] } = conflict;
  const key = `key ${canonical(conflict.key)}`;
  const value = canonical(conflict.value);
  const contrast = (first: string, second: string) => [
    ...timed(first, other),
    ", but ",
    ...timed(second, wrong),
  ];
  switch (proof) {
    case "lost-value":
      return contrast(
        describeReply(other, key),
        `a later ${wrong.f} at ${wrong.node} found nothing`,
      );
    case "stale-value":
      return contrast(
        describeReply(other, key),
        describeUse(wrong, `a later ${wrong.f}`, `the older value ${value}`),
      );
    case "revived-value": {
      const sighting = findSighting(conflict.operations);
      const earlier = sighting === other
        ? []
        : [...timed(describeReply(sighting, key), sighting), ", and then "];
      return [
        ...earlier,
        ...contrast(
          describeReply(other, key),
          describeUse(wrong, `a later ${wrong.f}`, `${value} again`),
        ),
      ];
    }
    case "refused-cas":
      return contrast(
        describeReply(other, key),
        `${wrong.node} refused a later cas from ${value} with error ${ErrorCode.preconditionFailed}`,
      );
    case "refused-write":
      return contrast(
        describeReply(other, key),
        describeUse(wrong, `a ${wrong.f}`, value),
      );
    case "double-cas":
      return [
        ...timed(describeReply(other, key), other),
        ", and ",
        ...timed(describeUse(wrong, "another cas", value), wrong),
        `, although nothing wrote ${value} in between`,
      ];
    case "unwritten-value":
      return [
        ...timed(describeReply(wrong, key), wrong),
        `, but no client had written ${value} to that key`,
      ];
    case "impossible-error":
      return [
        ...timed(describeReply(wrong, key), wrong),
        `, but that error never applies to a ${wrong.f}`,
      ];
    case "lost-append": {
      const found = describeListWithout(wrong, conflict);
      return contrast(
        describeAppendWitness(other, conflict),
        `a later read at ${wrong.node} found ${found}`,
      );
    }
  }
}

/** Returns the operation that found a revived value before it was replaced. */
export function findSighting(
  [wrong, witness = wrong, _source, fourth]: ProvenConflict["operations"],
): HistoryEntry {
  const value = canonical(valueBefore(wrong));
  const hasFound = witness.f === "cas" &&
    canonical(valueBefore(witness)) === value;
  return hasFound ? witness : fourth ?? witness;
}

/** Example: "n1 acknowledged the write of 3 to key 7". */
function describeReply(entry: HistoryEntry, key: string): string {
  const { f, node, status, code } = entry;
  const before = canonical(valueBefore(entry));
  const after = canonical(valueAfter(entry));
  if (f === "read" && status === "ok") {
    return `a read of ${key} at ${node} found ${after}`;
  }
  let request = `a read of ${key}`;
  if (f === "write") request = `the write of ${after} to ${key}`;
  if (f === "cas") request = `the cas of ${key} from ${before} to ${after}`;
  if (status === "ok") return `${node} acknowledged ${request}`;
  const error = code === undefined ? "an error" : `error ${code}`;
  return `${node} refused ${request} with ${error}`;
}

/** Says that a successful read or `cas` has found a value. */
function describeUse(
  { f, node }: HistoryEntry,
  request: string,
  value: string,
): string {
  return f === "read"
    ? `${request} at ${node} found ${value}`
    : `${node} acknowledged ${request} from ${value}`;
}

function describeAppendWitness(
  witness: HistoryEntry,
  conflict: ProvenConflict,
): string {
  const [key, value] = [canonical(conflict.key), canonical(conflict.value)];
  const isWriter = listWrites(witness)
    .some((write) => write.key === key && write.value === value);
  return isWriter
    ? `${witness.node} acknowledged the append of ${value} to key ${key}`
    : `a read of key ${key} at ${witness.node} found ${value}`;
}

/** Describes the list that a transaction has read instead of one with the element. */
export function describeListWithout(
  reader: HistoryEntry,
  { key, value }: Pick<ProvenConflict, "key" | "value">,
): string {
  const isEmpty = completedOperations(reader).some(([f, readKey, list]) =>
    f === "r" && canonical(readKey) === canonical(key) &&
    [list ?? []].flat().length === 0
  );
  return isEmpty ? "nothing" : `a list without ${canonical(value)}`;
}
