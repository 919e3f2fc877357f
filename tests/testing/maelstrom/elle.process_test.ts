/**
 * Compares the verdicts of `gyre test` with those of Elle 0.2.2, which got
 * Maelstrom's options. The histories come from a simulated store without isolation.
 *
 * The first line of `elle_verdicts.jsonl` lists the consistency models. Each other
 * line has a workload, a mark for each model ("x" if Elle finds an anomaly), and
 * the transactions.
 */
import { assertEquals } from "@std/assert";
import type { ConsistencyModel } from "../../../lib/testing/checkers/consistency.ts";
import type { OperationStatus } from "../../../lib/testing/checkers/history.ts";
import { createWorkload } from "../../../lib/testing/maelstrom/workloads.ts";
import { historyOf } from "../../support/checkers/history.ts";
import { test } from "../../support/permissions.ts";

type Transaction = [
  process: string,
  invokedAt: number,
  completedAt: number | null,
  status: OperationStatus,
  operations: [f: string, key: number, value: unknown][],
];
type Case = [workload: string, marks: string, ...Transaction[]];

test("transactions get Elle's verdict under each consistency model", () => {
  const [models, ...cases] = Deno
    .readTextFileSync(new URL("elle_verdicts.jsonl", import.meta.url))
    .trim().split("\n").map((line) => JSON.parse(line)) as [
      ConsistencyModel[],
      ...Case[],
    ];

  for (const [i, [name, marks, ...transactions]] of cases.entries()) {
    const history = historyOf(
      transactions.map(([process, invokedAt, end, status, operations]) => ({
        f: "txn",
        process,
        invokedAt,
        completedAt: end ?? Infinity,
        status,
        value: operations.map(([f, key, v]) => [f, key, f === "r" ? null : v]),
        ...status === "ok" && { result: operations },
      })),
    );
    const fails = (model: ConsistencyModel) =>
      createWorkload(name, {
        nodeIds: ["n0"],
        concurrency: 4,
        seed: 1,
        consistencyModels: [model],
        keyCount: 3,
        maxTxnLength: 4,
        maxWritesPerKey: 16,
      }).check(history).some(({ outcome }) => outcome === "fail");
    assertEquals(
      models.filter(fails),
      models.filter((_, at) => marks[at] === "x"),
      `line ${i + 2}`,
    );
  }
});
