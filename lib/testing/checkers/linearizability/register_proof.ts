/**
 * Finds a few operations that prove a register's history wrong, whatever
 * the other operations did. An operation with an unknown outcome may have taken
 * effect at any time after its request, until a reply shows its value.
 */
import { ErrorCode } from "../../../util/errors.ts";
import type { ProofKind } from "../facts.ts";
import type { HistoryEntry } from "../history.ts";
import {
  accepts,
  type Access,
  entriesOf,
  makesClaim,
  mayHaveWritten,
  needsWrite,
  NOTHING,
  toAccesses,
} from "./register_access.ts";

/** Each attempt reads the whole history, so only this many operations are tried. */
const MAX_ATTEMPTS = 200;

/** The operations that prove a history wrong, in the order that {@linkcode ProofKind} gives. */
export interface Proof {
  kind: ProofKind;
  operations: readonly [wrong: HistoryEntry, ...contradicted: HistoryEntry[]];
}

/**
 * Returns the proof whose wrong operation ended first, if there is any proof.
 *
 * @param stuckEntry The operation that the search could not get past. No
 *   operation that ended earlier can be proven wrong.
 * @param entries All operations on the register.
 * @param checkRefusals Whether errors and reads of `null` can be wrong.
 */
export function findProof(
  stuckEntry: HistoryEntry,
  entries: readonly HistoryEntry[],
  checkRefusals: boolean,
): Proof | undefined {
  const accesses = toAccesses(entries);
  const suspects = accesses
    .filter(({ endMs }) => endMs >= stuckEntry.completedAt)
    .filter((access) => makesClaim(access, checkRefusals))
    .sort((a, b) => a.endMs - b.endMs);
  for (const suspect of suspects.slice(0, MAX_ATTEMPTS)) {
    const others = accesses.filter((access) => access !== suspect);
    const proof = disprove(suspect, others);
    if (proof) return proof;
  }
  return undefined;
}

/** @param others The other operations, in the order of their requests. */
function disprove(
  suspect: Access,
  others: readonly Access[],
): Proof | undefined {
  const { entry } = suspect;
  if (hasImpossibleError(entry)) {
    return { kind: "impossible-error", operations: [entry] };
  }
  const begun = others.filter((other) =>
    other.entry.invokedAt <= suspect.endMs
  );
  const sources = begun.filter((other) =>
    mayHaveWritten(other) && accepts(suspect, other.after)
  );
  if (needsWrite(suspect) && sources.length === 0) {
    return proveUnwritten(suspect, begun);
  }
  return proveOutdated(suspect, sources, begun) ??
    proveDoubleCas(suspect, sources, begun) ??
    proveRevived(suspect, sources, begun);
}

/** A write can't miss its key, and only a `cas` has a precondition. */
function hasImpossibleError({ f, code }: HistoryEntry): boolean {
  if (code === ErrorCode.keyDoesNotExist) return f === "write";
  return code === ErrorCode.preconditionFailed && f !== "cas";
}

/** Proves an operation wrong whose value no successful or open request has written. */
function proveUnwritten(suspect: Access, begun: readonly Access[]): Proof {
  const refused = begun.findLast(({ entry, after }) =>
    entry.f !== "read" && entry.status === "fail" && accepts(suspect, after)
  );
  if (refused) {
    return {
      kind: "refused-write",
      operations: [suspect.entry, refused.entry],
    };
  }
  const latest = listWitnesses(suspect, begun).slice(-1);
  return {
    kind: "unwritten-value",
    operations: [suspect.entry, ...entriesOf(latest)],
  };
}

/** Lists the operations that had confirmed a value which the suspect contradicts, before it began. */
function listWitnesses(suspect: Access, begun: readonly Access[]): Access[] {
  return begun.filter(({ entry, after, endMs }) =>
    entry.status === "ok" && endMs < suspect.entry.invokedAt &&
    after !== NOTHING && !accepts(suspect, after)
  );
}

/**
 * Looks for a witness that began after all of the suspect's sources had ended.
 * Nothing can then have restored a value that explains the suspect's reply.
 */
function proveOutdated(
  suspect: Access,
  sources: readonly Access[],
  begun: readonly Access[],
): Proof | undefined {
  const sourcesEndMs = latestEndOf(sources);
  const witnesses = listWitnesses(suspect, begun)
    .filter(({ entry }) => sourcesEndMs < entry.invokedAt);
  const witness = chooseWitness(witnesses);
  if (witness === undefined) return undefined;

  const pair = [suspect.entry, witness.entry] as const;
  if (suspect.entry.code === ErrorCode.preconditionFailed) {
    return { kind: "refused-cas", operations: pair };
  }
  if (suspect.before !== NOTHING) {
    const oldWrite = entriesOf(sources.slice(-1));
    return { kind: "stale-value", operations: [...pair, ...oldWrite] };
  }
  const seenWrite = mayHaveWritten(witness)
    ? []
    : begun.filter((other) =>
      mayHaveWritten(other) && other.after === witness.after &&
      other.entry.invokedAt <= witness.endMs
    ).slice(-1);
  return { kind: "lost-value", operations: [...pair, ...entriesOf(seenWrite)] };
}

/** Looks for another `cas` that replaced the same value, although nothing can have restored it between them. */
function proveDoubleCas(
  suspect: Access,
  sources: readonly Access[],
  begun: readonly Access[],
): Proof | undefined {
  const replacesValue = ({ entry, before, after }: Access) =>
    entry.f === "cas" && entry.status === "ok" && before === suspect.before &&
    after !== before;
  if (!replacesValue(suspect)) return undefined;
  const sourcesEndMs = latestEndOf(sources);
  const rival = begun.findLast((other) =>
    replacesValue(other) && other.endMs <= suspect.endMs &&
    sourcesEndMs < Math.min(other.entry.invokedAt, suspect.entry.invokedAt)
  );
  if (rival === undefined) return undefined;
  return {
    kind: "double-cas",
    operations: [suspect.entry, rival.entry, ...entriesOf(sources.slice(-1))],
  };
}

/**
 * Looks for a sighting of the suspect's value, and for a witness after it. The
 * last source may still be open, but the sighting shows that it had taken effect.
 */
function proveRevived(
  suspect: Access,
  sources: readonly Access[],
  begun: readonly Access[],
): Proof | undefined {
  if (!needsWrite(suspect)) return undefined;
  // Two sources without an end give `NaN`, which `sort` treats as a tie.
  const [source, ...older] = sources.toSorted((a, b) => b.endMs - a.endMs);
  const witnesses = listWitnesses(suspect, begun);
  // An older source could explain the sighting, unless its value was gone by then.
  const olderEndMs = latestEndOf(older);
  const replacer = older.length > 0
    ? firstToEnd(witnesses.filter(({ entry }) => olderEndMs < entry.invokedAt))
    : undefined;
  if (!source || (older.length > 0 && !replacer)) return undefined;
  const goneMs = replacer?.endMs ?? -Infinity;
  const sighting = firstToEnd(
    begun.filter((other) =>
      other !== source && other.entry.status === "ok" && needsWrite(other) &&
      other.before === suspect.before && goneMs < other.entry.invokedAt
    ),
  );
  if (sighting === undefined) return undefined;
  // A `cas` finds a value and replaces it, so it can be its own witness.
  const witness = chooseWitness(
    witnesses.filter((other) =>
      other === sighting || sighting.endMs < other.entry.invokedAt
    ),
  );
  if (witness === undefined) return undefined;
  const others = new Set([witness, source]);
  if (witness.before !== suspect.before) others.add(sighting);
  if (replacer) others.add(replacer);
  return {
    kind: "revived-value",
    operations: [suspect.entry, ...entriesOf([...others])],
  };
}

/** Prefers an acknowledged write, which is easier to follow than a read that saw it. */
function chooseWitness(witnesses: readonly Access[]): Access | undefined {
  return witnesses.findLast(mayHaveWritten) ?? witnesses.at(-1);
}

function firstToEnd(accesses: readonly Access[]): Access | undefined {
  return accesses.toSorted((a, b) => a.endMs - b.endMs)[0];
}

function latestEndOf(accesses: readonly Access[]): number {
  return accesses.reduce((most, { endMs }) => Math.max(most, endMs), -Infinity);
}
