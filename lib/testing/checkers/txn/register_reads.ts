/**
 * Checks each read of a register against its own transaction, and against the
 * write that it returned. Anomalies are named as in Elle, Maelstrom's checker:
 * - `internal`: the read contradicts its own transaction.
 * - `G1a`: it returned a value written by a failed transaction.
 * - `G1b`: it returned a value that its writer overwrote before committing.
 * - `G1c`: it is part of a cycle of reads and writes.
 *
 * A further check, `unwritten`, finds reads of values that nobody had written yet.
 */
import { canonical } from "../../../util/canonical.ts";
import type { Anomaly } from "../consistency.ts";
import type { FindingKind } from "../facts.ts";
import { keyProblem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import type { Readers } from "./accesses.ts";
import type { Checklist } from "./checklist.ts";
import { completedOperations, versionId, type Write } from "./operations.ts";

/** The indexes and options needed to check reads. */
export interface ReadContext {
  /** All writes, even failed and intermediate writes, by {@linkcode versionId}. */
  writes: ReadonlyMap<string, Write>;
  readers: Readers;
  prohibited: ReadonlySet<Anomaly>;
  /** Whether to report only what Elle, the checker that Maelstrom uses, would find. */
  likeElle: boolean;
}

/** A transaction's view of a key, based on its operations so far. */
interface KeyView {
  /** The value that the transaction last read or wrote. */
  value: unknown;
  hasWritten: boolean;
}

interface Read {
  reader: HistoryEntry;
  key: unknown;
  value: unknown;
  /** The view before the read, or `undefined` if the transaction hadn't used the key. */
  view: KeyView | undefined;
}

/** The name of a check that a read can fail. */
type ReadCheck = Anomaly | "unwritten";

/** The reason why a read is invalid. */
interface Violation {
  check: ReadCheck;
  kind: FindingKind;
  /** The rest of a sentence such as "operation 3 (n1) read 1 of key 7, …". */
  clause: string;
  /** For a dirty read, the transaction that wrote the value. */
  writer?: HistoryEntry;
  /** For an internal anomaly, the view that the read contradicts. */
  contradictedView?: KeyView;
}

/** Adds the invalid reads of a committed transaction to the checklist. */
export function checkReads(
  reader: HistoryEntry,
  context: ReadContext,
  checklist: Checklist,
): void {
  const viewsByKey = new Map<string, KeyView>();
  for (const [action, key, value] of completedOperations(reader)) {
    const keyJson = canonical(key);
    const view = viewsByKey.get(keyJson);
    const hasWritten = action === "w" || view?.hasWritten === true;
    viewsByKey.set(keyJson, { value, hasWritten });
    if (action !== "w") {
      checkRead({ reader, key, value, view }, context, checklist);
    }
  }
}

function checkRead(
  read: Read,
  context: ReadContext,
  checklist: Checklist,
): void {
  const { view, value } = read;
  if (view) {
    // The value is the transaction's own write, or was checked at an earlier read.
    if (canonical(view.value) === canonical(value)) return;
    const violation = findInternalViolation(view, context);
    if (violation) {
      recordViolation(read, violation, checklist);
      // Normally, report only one violation per read. Elle ignores `internal`
      // anomalies under weak consistency models, so `likeElle` must check the writer
      // as well.
      if (!context.likeElle) return;
    }
  }
  if (value === null) return; // the initial value has no writer
  const violation = findWriterViolation(read, context);
  if (violation) recordViolation(read, violation, checklist);
}

/**
 * Checks a read that differs from its transaction's view. The difference is a
 * violation if the transaction has written the key, or if reads must be repeatable.
 */
function findInternalViolation(
  view: KeyView,
  { prohibited, likeElle }: ReadContext,
): Violation | undefined {
  // Elle doesn't compare a read with a preceding read of `null`.
  const isIgnoredNull = likeElle && view.value === null;
  const mustBeRepeatable = prohibited.has("non-repeatable-read") &&
    !isIgnoredNull;
  if (!view.hasWritten && !mustBeRepeatable) return undefined;
  const verb = view.hasWritten ? "written" : "read";
  const clause = `after it had ${verb} ${canonical(view.value)} itself`;
  return {
    check: "internal",
    kind: "wrong-value",
    clause,
    contradictedView: view,
  };
}

/** Checks that the value read comes from a write that the reader was allowed to see. */
function findWriterViolation(
  read: Read,
  context: ReadContext,
): Violation | undefined {
  const { reader, key, value } = read;
  const { writes, likeElle } = context;
  const version = versionId(canonical(key), canonical(value));
  const write = writes.get(version);
  if (write === undefined) {
    return unsentValueViolation("unwritten", "which nobody wrote");
  }
  const { writer, isLast } = write;
  // Elle doesn't compare the times of a read and its write.
  const wasWrittenAfterRead = writer.invokedAt > reader.completedAt;
  if (wasWrittenAfterRead && !likeElle) {
    return unsentValueViolation("unwritten", "which nobody wrote before");
  }
  if (writer === reader) return findFutureRead(read, write, context);
  if (writer.status === "fail") {
    const clause = `which operation ${writer.index} wrote, and that failed`;
    return { check: "G1a", kind: "dirty-read", clause, writer };
  }
  if (!isLast) {
    const clause = `which operation ${writer.index} replaced itself`;
    return { check: "G1b", kind: "dirty-read", clause, writer };
  }
  return undefined;
}

/**
 * Classifies a read of a value that the same transaction writes later. With
 * `likeElle`, the value may instead be an earlier write that the transaction has
 * overwritten. Such a read is not a first use, so it isn't reported again here.
 */
function findFutureRead(
  { reader, view }: Read,
  { key, value, isLast: isLastWrite }: Write,
  { readers, likeElle }: ReadContext,
): Violation | undefined {
  const clause = "which it wrote only after that";
  if (!likeElle) return unsentValueViolation("internal", clause);
  // Elle reports this as a transaction that depends on itself. It does so only if
  // the read is the transaction's first operation on the key, the write is its last
  // write to the key, and another transaction also read the value.
  const reads = readers.get(versionId(key, value));
  const hasOtherReader = reads?.some(({ entry }) => entry !== reader);
  const isFirstUse = view === undefined;
  const isCycle = isFirstUse && isLastWrite && hasOtherReader;
  return isCycle ? unsentValueViolation("G1c", clause) : undefined;
}

function unsentValueViolation(
  check: ReadCheck,
  clause: string,
): Violation {
  return { check, kind: "unsent-value", clause };
}

function recordViolation(
  { reader, key, value }: Read,
  { check, kind, clause, writer, contradictedView }: Violation,
  checklist: Checklist,
): void {
  const versionText = `${canonical(value)} of key ${canonical(key)}`;
  const text =
    `operation ${reader.index} (${reader.node}) read ${versionText}, ${clause}`;
  const entries = writer ? [reader, writer] : [reader];
  const values = contradictedView ? [value, contradictedView.value] : [value];
  checklist.add(check, keyProblem(kind, entries, text, key, values));
}
