/** The parts that both workloads of transactions share. */
import { transactionReads } from "../../checkers/transaction_reads.ts";
import type { checkTransactions } from "../../checkers/transactions.ts";
import { plural } from "../../../util/plural.ts";
import type { ReplySchemas, Schema } from "../reply_schema.ts";
import type { Workload } from "../workload.ts";
import {
  acknowledged,
  type TestWorkload,
  type WorkloadOptions,
} from "../test_workload.ts";
import { Keys, type KeyUse, partsOf, pickKey, PROBED } from "./keys.ts";

/** The largest number of operations in a transaction, as in Maelstrom. */
const MAX_TXN_LENGTH = 4;

const TRANSACTIONAL: KeyUse = { atOnce: 4, operations: 30 };

/** The schema of a transaction whose reads return `read`, and whose writes are named `write`. */
function repliesOf(read: Schema, write: string): ReplySchemas {
  const operations: Schema[] = [
    { tuple: [{ literal: "r" }, "any", read] },
    { tuple: [{ literal: write }, "any", "any"] },
  ];
  return { txn: { txn: { listOf: { oneOf: operations } } } };
}

/** The differences between transactions over registers and over lists. */
interface Transactions {
  /** The name of the writing operation. */
  write: "w" | "append";
  /** The schema of the result of a read. */
  read: Schema;
  check: Workload["check"];
}

/** Creates a workload of transactions for simulated clients. */
export function transactions(
  { write, read, check }: Transactions,
): Workload {
  return {
    generate(random, index) {
      const length = 1 + random.int(MAX_TXN_LENGTH);
      const txn = Array.from({ length }, (_, i) => {
        const key = pickKey(random, index, TRANSACTIONAL);
        return random.chance(0.5)
          ? ["r", key, null]
          : [write, key, index * MAX_TXN_LENGTH + i];
      });
      return { f: "txn", value: txn };
    },
    request: ({ value }) => ({ type: "txn", txn: value }),
    replies: repliesOf(read, write),
    keepsClients: true,
    result: (_, reply) => reply["txn"],
    probe: (_, number) => {
      const key = PROBED + number;
      // Probes are repeated, so they must not write.
      return [{ f: "txn", value: [["r", key, null], ["r", key, null]] }];
    },
    final(history = []) {
      const txns = history.filter(({ f, probe }) => f === "txn" && !probe)
        .map(({ value }) => value as [f: string, key: unknown][]);
      const keys = new Set(txns.flatMap((txn) => txn.map(([, key]) => key)));
      const reads = [...keys].map((key) => ["r", key, null]);
      return partsOf(reads, MAX_TXN_LENGTH)
        .map((value) => ({ f: "txn", value }));
    },
    check: (history) => check(history),
  };
}

/** Generates and checks transactions. Maelstrom asks for nothing at the end. */
export function transactionsTest(
  workload: Workload,
  write: "w" | "append",
  options: WorkloadOptions,
  check: typeof checkTransactions,
): TestWorkload {
  const { consistencyModels, maxTxnLength } = options;
  const keys = new Keys(options);
  const { final: _, ...withoutFinal } = workload;
  return {
    ...withoutFinal,
    generate: (random) => ({
      f: "txn",
      value: Array.from({ length: 1 + random.int(maxTxnLength) }, () => {
        if (random.chance(0.5)) return ["r", keys.pick(random), null];
        const [key, value] = keys.write(random);
        return [write, key, value];
      }),
    }),
    check: (history) => check(history, { consistencyModels, likeElle: true }),
    checkMore: (history) => check(history, { consistencyModels }),
    keepsClient: () => true,
    withNewValues: ({ f, value }, newValue) => ({
      f,
      value: (value as unknown[][]).map((
        [f, key],
      ) => [f, key, f === write ? newValue() : null]),
    }),
    leakLoad: {
      first: (key) => ({ f: "txn", value: [[write, key, 1]] }),
      isIdempotent: write === "w",
      repeated: [{ f: "txn", value: [["r", 0, null]] }],
    },
    missingEvidence(history) {
      if (consistencyModels.length === 0) return "no-rules";
      const hasWritten = history.some(({ status, value }) =>
        status === "ok" && (value as unknown[][]).some(([f]) => f === write)
      );
      if (!hasWritten) return "no-write";
      const reads = transactionReads(history);
      return reads.some(({ writers }) => writers.length > 0)
        ? undefined
        : "no-read";
    },
    summary: (history) =>
      `the history of ${plural(acknowledged(history), "transaction")} is ${
        consistencyModels.join(", ")
      }`,
  };
}
