/**
 * Checks each read of a register against its own transaction, and against the
 * write that it returned. Anomalies are named as in Elle, Maelstrom's checker:
 * - `internal`: the read contradicts its own transaction.
 * - `G1a`: it returned a value of a failed transaction.
 * - `G1b`: it returned a value that its writer replaced before committing.
 * - `G1c`: it is part of a cycle of reads and writes.
 */
import { canonical } from "../../../util/canonical.ts";
import type { Anomaly } from "../consistency.ts";
import type { FindingKind } from "../facts.ts";
import { keyProblem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import type { Readers } from "./accesses.ts";
import type { Checklist } from "./checklist.ts";
import { completedOperations, versionId, type Write } from "./operations.ts";

/** The facts and options by which reads are judged. */
export interface ReadRules {
  /** All writes, including failed and replaced ones, by {@linkcode versionId}. */
  writes: ReadonlyMap<string, Write>;
  readers: Readers;
  prohibited: ReadonlySet<Anomaly>;
  /** Whether to report only what Elle, the checker that Maelstrom uses, would find. */
  likeElle: boolean;
}

/** The value that a transaction last read from a key or wrote to it. */
interface Known {
  value: unknown;
  hasWritten: boolean;
}

interface Read {
  reader: HistoryEntry;
  key: unknown;
  value: unknown;
  /** `undefined` if this is the transaction's first operation on the key. */
  known: Known | undefined;
}

/** The reason why a read is wrong. */
interface Flaw {
  check: Anomaly | "unwritten";
  kind: FindingKind;
  /** The rest of a sentence such as "operation 3 (n1) read 1 of key 7, …". */
  clause: string;
  /** The other transaction that is involved. */
  writer?: HistoryEntry;
  /** The value that the read should have returned. */
  expected?: Known;
}

/** Adds the wrong reads of a committed transaction to the checklist. */
export function checkReads(
  reader: HistoryEntry,
  rules: ReadRules,
  checklist: Checklist,
): void {
  const knownByKey = new Map<string, Known>();
  for (const [f, key, value] of completedOperations(reader)) {
    const keyJson = canonical(key);
    const known = knownByKey.get(keyJson);
    const hasWritten = f === "w" || known?.hasWritten === true;
    knownByKey.set(keyJson, { value, hasWritten });
    if (f !== "w") checkRead({ reader, key, value, known }, rules, checklist);
  }
}

function checkRead(read: Read, rules: ReadRules, checklist: Checklist): void {
  const { known, value } = read;
  if (known) {
    if (canonical(known.value) === canonical(value)) return;
    const flaw = judgeChange(known, rules);
    if (flaw) {
      report(read, flaw, checklist);
      // One flaw per read is enough. But Elle ignores this one under weak consistency
      // models, and still checks where the value came from.
      if (!rules.likeElle) return;
    }
  }
  if (value === null) return; // the initial value has no writer
  const flaw = judgeSource(read, rules);
  if (flaw) report(read, flaw, checklist);
}

/** Judges a read that differs from the value that its transaction knew. */
function judgeChange(
  known: Known,
  { prohibited, likeElle }: ReadRules,
): Flaw | undefined {
  // Elle treats a read of `null` as if the transaction knew nothing of the key.
  const isForgotten = likeElle && known.value === null;
  const mustRepeat = prohibited.has("non-repeatable-read") && !isForgotten;
  if (!known.hasWritten && !mustRepeat) return undefined;
  const verb = known.hasWritten ? "written" : "read";
  const clause = `after it had ${verb} ${canonical(known.value)} itself`;
  return { check: "internal", kind: "wrong-value", clause, expected: known };
}

/** Judges the write whose value a read has returned. */
function judgeSource(read: Read, rules: ReadRules): Flaw | undefined {
  const { reader, key, value } = read;
  const { writes, likeElle } = rules;
  const version = versionId(canonical(key), canonical(value));
  const write = writes.get(version);
  if (write === undefined) {
    return unsentValueFlaw("unwritten", "which nobody wrote");
  }
  const { writer, isLast } = write;
  if (writer.invokedAt > reader.completedAt && !likeElle) {
    return unsentValueFlaw("unwritten", "which nobody wrote before");
  }
  if (writer === reader) return judgeOwnWrite(read, write, rules);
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

/** Judges a read of a value that its own transaction wrote only later. */
function judgeOwnWrite(
  { reader, known }: Read,
  { key, value, isLast }: Write,
  { readers, likeElle }: ReadRules,
): Flaw | undefined {
  const clause = "which it wrote only after that";
  if (!likeElle) return unsentValueFlaw("internal", clause);
  // Elle sees a cycle of one transaction here, but only between a first read and
  // a last write, and only if the value has another reader.
  const reads = readers.get(versionId(key, value));
  const hasOtherReader = reads?.some(({ entry }) => entry !== reader);
  const isCycle = known === undefined && isLast && hasOtherReader;
  return isCycle ? unsentValueFlaw("G1c", clause) : undefined;
}

function unsentValueFlaw(check: Flaw["check"], clause: string): Flaw {
  return { check, kind: "unsent-value", clause };
}

function report(
  { reader, key, value }: Read,
  { check, kind, clause, writer, expected }: Flaw,
  checklist: Checklist,
): void {
  const version = `${canonical(value)} of key ${canonical(key)}`;
  const text =
    `operation ${reader.index} (${reader.node}) read ${version}, ${clause}`;
  const entries = writer ? [reader, writer] : [reader];
  const values = expected ? [value, expected.value] : [value];
  checklist.add(check, keyProblem(kind, entries, text, key, values));
}
