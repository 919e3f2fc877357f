/** The workloads of transactions. */
import { assertEquals } from "@std/assert";
import { txnRwRegisterWorkload } from "../../../../lib/testing/maelstrom/workloads/txn_rw_register.ts";
import { r, txn, w } from "../../../support/checkers/txn_steps.ts";
import { create, draws } from "../../../support/maelstrom/workloads.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";

Deno.test("transaction workloads: values are unique in a simulation, and count per key in a test", () => {
  assertEquals(txnRwRegisterWorkload.generate(draws(0.25, 0, 0), 120, []), {
    f: "txn",
    value: [r(4, null), w(7, 481)],
  });
  assertEquals(create("txn-rw-register").generate(draws(0.5, 0, 0), 120, []), {
    f: "txn",
    value: [r(0, null), w(1, 1), w(1, 2)],
  });
});

Deno.test("transaction workloads: a simulation finally reads each key of the regular load", () => {
  const history = historyOf([
    txn([1, 2, 3, 4, 5, 1].map((key) => w(key, 1))),
    txn([r(9, null)], { probe: true }),
    { f: "other" },
  ]);
  assertEquals(txnRwRegisterWorkload.final?.(history), [
    { f: "txn", value: [1, 2, 3, 4].map((key) => r(key, null)) },
    { f: "txn", value: [r(5, null)] },
  ]);
});

Deno.test("transaction workloads: evidence needs rules, a write, and a read of it", () => {
  const missing = (...steps: Step[]) =>
    create("txn-rw-register").missingEvidence?.(historyOf(steps));
  assertEquals(
    create("txn-rw-register", { consistencyModels: [] }).missingEvidence?.([]),
    "no-rules",
  );
  assertEquals(
    missing(txn([r(7, null)]), txn([w(7, 1)], { status: "info" })),
    "no-write",
  );
  const update = txn([r(7, null), w(7, 1)]);
  assertEquals(missing(update), "no-read");
  assertEquals(missing(update, txn([r(7, 1)])), undefined);
});

Deno.test("transaction workloads: the summary names all models", () => {
  const test = create("txn-rw-register", {
    consistencyModels: ["read-atomic", "prefix"],
  });
  assertEquals(
    test.summary!(historyOf([txn([])])),
    "the history of 1 transaction is read-atomic, prefix",
  );
});
