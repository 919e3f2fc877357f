/** Finds the writes about which the operations of a wrong result disagree. */
import { canonical } from "../../../../util/canonical.ts";
import { ErrorCode } from "../../../../util/errors.ts";
import type { HistoryEntry } from "../../../checkers/history.ts";
import {
  valueAfter,
  valueBefore,
} from "../../../checkers/linearizability/register_model.ts";
import {
  completedOperations,
  requestedOperations,
} from "../../../checkers/txn/operations.ts";
import { traitsOf } from "../../../checkers/traits.ts";
import type { Written } from "../../messages/has_write.ts";
import type { Subject } from "../../messages/subject.ts";

/** A write that one operation has made or seen, and that another has missed. */
export interface Dispute {
  write: Written;
  /** The operation that requested the write. */
  writer: HistoryEntry;
  /** The writer, or an operation that has seen the write. */
  witness: HistoryEntry;
  /** The operation whose result lacks the write. */
  victim: HistoryEntry;
}

type Miss = Omit<Dispute, "writer">;

/** Returns the disputes of a problem. There are none if no missed write can explain it. */
export function listDisputes(subject: Subject): Dispute[] {
  if (!traitsOf(subject.problem).isDispute) return [];
  const isTxn = subject.table.dataKind === "transactions";
  const misses = isTxn ? listTxnMisses(subject) : listRegisterMisses(subject);
  return misses.flatMap((miss) => {
    const { write, witness, victim } = miss;
    const isWriter = (operation: HistoryEntry) =>
      operation.status !== "fail" &&
      operation.invokedAt <=
        Math.min(witness.completedAt, victim.completedAt) &&
      (isTxn ? listTxnWrites(operation) : listRegisterWrites(operation))
        .some((other) => isSameWrite(other, write));
    const writer = [witness].find(isWriter) ??
      subject.history.findLast(isWriter);
    return writer ? [{ ...miss, writer }] : [];
  });
}

function listRegisterMisses({ problem, operations }: Subject): Miss[] {
  const [wrong, ...others] = operations;
  const [second] = others;
  if (problem.kind !== "not-linearizable" || !wrong || !second) return [];
  switch (problem.proof) {
    case undefined:
      return others.filter((other) => contradicts(wrong, valueAfter(other)))
        .map((other) => missOf(wrong, other, valueAfter(other)));
    case "lost-value":
    case "stale-value":
    case "refused-cas":
      return [missOf(wrong, second, valueAfter(second))];
    case "double-cas":
      return [
        missOf(wrong, second, valueAfter(second)),
        missOf(second, wrong, valueAfter(wrong)),
      ];
    case "refused-write":
      return listFalseRefusal(second, wrong);
    default:
      return [];
  }
}

/** A `cas` that one node has refused, and another has applied, has missed the value that it expects. */
function listFalseRefusal(refused: HistoryEntry, reader: HistoryEntry): Miss[] {
  const isAboutValue = refused.code === ErrorCode.preconditionFailed ||
    refused.code === ErrorCode.keyDoesNotExist;
  if (refused.f !== "cas" || !isAboutValue) return [];
  const [expected] = [refused.value].flat();
  return [missOf(refused, reader, expected)];
}

function missOf(
  victim: HistoryEntry,
  witness: HistoryEntry,
  value: unknown,
): Miss {
  return { write: { key: victim.key, value }, witness, victim };
}

/** Whether an operation's reply says that its register had another value. */
function contradicts(operation: HistoryEntry, value: unknown): boolean {
  const isExpected = canonical(valueBefore(operation)) === canonical(value);
  return isExpected === (operation.code === ErrorCode.preconditionFailed);
}

function listRegisterWrites(operation: HistoryEntry): Written[] {
  if (operation.f === "read") return [];
  return [{ key: operation.key, value: valueAfter(operation) }];
}

function listTxnMisses({ problem, operations }: Subject): Miss[] {
  const { proof, keys = [], values = [] } = problem;
  const [wrong, second] = operations;
  if (!wrong || !second) return [];
  if (proof === "lost-append") {
    const write = { key: keys[0], value: values[0] };
    return [{ write, witness: second, victim: wrong }];
  }
  const faultyKeys = new Set(keys.map((key) => canonical(key)));
  return operations.flatMap((victim) =>
    operations.filter((witness) => witness !== victim).flatMap((witness) =>
      listUnseen(victim, witness)
        .filter(({ key }) => faultyKeys.has(canonical(key)))
        .map((write) => ({ write, witness, victim }))
    )
  );
}

/** Returns the values that `witness` has written or read, and that the victim's reads of their keys lack. */
function listUnseen(victim: HistoryEntry, witness: HistoryEntry): Written[] {
  const seen = listTxnReads(victim);
  return [...listTxnWrites(witness), ...listTxnReads(witness)].filter((write) =>
    seen.some(({ key }) => canonical(key) === canonical(write.key)) &&
    !seen.some((other) => isSameWrite(other, write))
  );
}

function listTxnWrites(txn: HistoryEntry): Written[] {
  return requestedOperations(txn).filter(([f]) => f !== "r")
    .map(([, key, value]) => ({ key, value }));
}

/** Returns each value that a transaction has read, and `null` for each key, whose list may be empty. */
function listTxnReads(txn: HistoryEntry): Written[] {
  if (txn.status !== "ok") return [];
  return completedOperations(txn).filter(([f]) => f === "r")
    .flatMap(([, key, read]) =>
      [null, read].flat().map((value) => ({ key, value }))
    );
}

function isSameWrite(a: Written, b: Written): boolean {
  return canonical([a.key, a.value]) === canonical([b.key, b.value]);
}
