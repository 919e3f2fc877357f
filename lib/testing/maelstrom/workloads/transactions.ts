/** Code shared by the `txn-rw-register` and `txn-list-append` workloads. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { transactionReads } from "../../checkers/transaction_reads.ts";
import type { checkTransactions } from "../../checkers/transactions.ts";
import {
  requestedOperations,
  type TxnOperation,
} from "../../checkers/txn/operations.ts";
import type { Random } from "../../../util/random.ts";
import { plural } from "../../../util/plural.ts";
import type { ReplySchemas, Schema } from "../reply_schema.ts";
import type { Workload } from "../workload.ts";
import {
  countAcknowledged,
  type MissingEvidence,
  type WorkloadOptions,
} from "../built_in.ts";
import {
  FIRST_PROBE_KEY,
  KeyPool,
  type KeyRotation,
  pickKey,
  splitIntoChunks,
} from "./keys.ts";

/**
 * The largest number of operations in a simulation's transaction. This is
 * Maelstrom's default.
 */
const MAX_TXN_LENGTH = 4;
/** The share of a transaction's operations that are reads. */
const READ_SHARE = 0.5;

const KEY_ROTATION: KeyRotation = { activeKeyCount: 4, operationsPerKey: 30 };

/** The name of the write operation: "w" for registers, "append" for lists. */
type WriteType = "w" | "append";

/**
 * Builds the schema of a `txn` reply, which lists the transaction's reads and
 * writes.
 */
function buildReplySchemas(
  readSchema: Schema,
  writeType: WriteType,
): ReplySchemas {
  const operations: Schema[] = [
    { tuple: [{ literal: "r" }, "any", readSchema] },
    { tuple: [{ literal: writeType }, "any", "any"] },
  ];
  // The outer `txn` is the request's type, and the inner one is the reply's field.
  return { txn: { txn: { listOf: { oneOf: operations } } } };
}

/** The differences between transactions over registers and over lists. */
export interface TransactionKind {
  writeType: WriteType;
  /** The schema of the result of a read. */
  readSchema: Schema;
  check: typeof checkTransactions;
}

/** Creates a workload of transactions for simulated clients. */
export function transactionsWorkload(
  { writeType, readSchema, check }: TransactionKind,
): Workload {
  return {
    dataKind: "transactions",
    generate(random, index) {
      const length = 1 + random.int(MAX_TXN_LENGTH);
      const txn = Array.from({ length }, (_, i): TxnOperation => {
        const key = pickKey(random, index, KEY_ROTATION);
        const uniqueValue = index * MAX_TXN_LENGTH + i;
        return random.chance(READ_SHARE)
          ? ["r", key, null]
          : [writeType, key, uniqueValue];
      });
      return { f: "txn", value: txn };
    },
    request: ({ value }) => ({ type: "txn", txn: value }),
    replies: buildReplySchemas(readSchema, writeType),
    keepsClients: true,
    result: (_, reply) => reply["txn"],
    probe(_node, probeNumber) {
      const key = FIRST_PROBE_KEY + probeNumber;
      // Probes are repeated, so they must not write.
      return [{ f: "txn", value: [["r", key, null], ["r", key, null]] }];
    },
    final(history = []) {
      const txns = history.filter(({ f, probe }) => f === "txn" && !probe);
      const operations = txns.flatMap(requestedOperations);
      const keys = new Set(operations.map(([, key]) => key));
      const reads = [...keys].map((key) => ["r", key, null]);
      return splitIntoChunks(reads, MAX_TXN_LENGTH)
        .map((value) => ({ f: "txn", value }));
    },
    check: (history) => check(history),
  };
}

/**
 * Creates a workload of transactions for `gyre test`. Like Maelstrom, it sends no
 * final reads.
 */
export function transactionsTest(
  kind: TransactionKind,
  options: WorkloadOptions,
): Workload {
  const { writeType, check } = kind;
  const { consistencyModels, maxTxnLength } = options;
  const keys = new KeyPool(options);
  const { final: _, ...withoutFinal } = transactionsWorkload(kind);
  function generateOperation(random: Random): TxnOperation {
    if (random.chance(READ_SHARE)) return ["r", keys.pick(random), null];
    const { key, value } = keys.pickWrite(random);
    return [writeType, key, value];
  }
  return {
    ...withoutFinal,
    generate(random) {
      const length = 1 + random.int(maxTxnLength);
      const value = Array.from({ length }, () => generateOperation(random));
      return { f: "txn", value };
    },
    check: (history) => check(history, { consistencyModels, likeElle: true }),
    checkForHints: (history) => check(history, { consistencyModels }),
    withNewValues(txn, newValue) {
      const withNewValue = ([type, key]: TxnOperation): TxnOperation => {
        const value = type === writeType ? newValue() : null;
        return [type, key, value];
      };
      return { f: txn.f, value: requestedOperations(txn).map(withNewValue) };
    },
    leakLoad: {
      createUpdate: (key) => ({ f: "txn", value: [[writeType, key, 1]] }),
      isIdempotent: writeType === "w",
      repeated: [{ f: "txn", value: [["r", 0, null]] }],
    },
    missingEvidence(history) {
      if (consistencyModels.length === 0) return "no-rules";
      return findMissingEvidence(history);
    },
    summary(history, _checks, hints = []) {
      const count = plural(countAcknowledged(history), "transaction");
      return hints.length > 0
        ? `Maelstrom's checker accepts the history of ${count}`
        : `the history of ${count} is ${consistencyModels.join(", ")}`;
    },
  };
}

function hasCommittedWrite(txn: HistoryEntry): boolean {
  if (txn.status !== "ok") return false;
  return requestedOperations(txn).some(([type]) => type !== "r");
}

/**
 * A history shows nothing about isolation unless a transaction has read another
 * transaction's write.
 */
function findMissingEvidence(
  history: readonly HistoryEntry[],
): MissingEvidence | undefined {
  if (!history.some(hasCommittedWrite)) return "no-write";
  const reads = transactionReads(history);
  const hasSeenOtherWrite = reads.some(({ writers }) => writers.length > 0);
  return hasSeenOtherWrite ? undefined : "no-read";
}
