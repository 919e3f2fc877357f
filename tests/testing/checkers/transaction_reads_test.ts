/** The links from transactions' reads to their writers. */
import { assertEquals } from "@std/assert";
import { transactionReads } from "../../../lib/testing/checkers/transaction_reads.ts";
import { append, r, txn, w } from "../../support/checkers/txn_steps.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";

/** Returns the reads, with indexes in place of transactions. */
const link = (...steps: Step[]) =>
  transactionReads(historyOf(steps)).map((
    { reader, writers, latestWriter },
  ) => ({
    reader: reader.index,
    writers: writers.map(({ index }) => index),
    latestWriter: latestWriter?.index,
  }));

Deno.test("transactionReads finds the writers, and the latest write acknowledged before the read", () => {
  assertEquals(
    link(
      txn([w(7, 1)]),
      txn([w(7, 2)]),
      txn([w(7, 3)], { completedAt: 6 }),
      txn([r(7, 1)]),
    ),
    [{ reader: 3, writers: [0], latestWriter: 1 }],
  );
  assertEquals(
    link(
      txn([append(7, 1)], { status: "info" }),
      txn([r(7, [1, 2, 3]), append(7, 2)]),
    ),
    [{ reader: 1, writers: [0], latestWriter: undefined }],
  );
});

Deno.test("transactionReads ignores reads after an own write, and anything but a transaction's result", () => {
  assertEquals(
    link(
      { f: "read" },
      txn([w(7, 1), r(7, 1)]),
      txn([r(7, 1)], { result: null }),
    ),
    [],
  );
});
