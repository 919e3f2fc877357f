/** Rules that the manual doesn't demand give hints, and fail no simulation. */
import { assertEquals } from "@std/assert";
import { type AnyNode, kafka, txnRwRegister } from "../../../lib/mod.ts";
import {
  kafkaWorkload,
  Simulation,
  txnRwRegisterWorkload,
  type Workload,
} from "../../../lib/testing/sim/mod.ts";

type Txn = [string, number, number | null][];

async function verdictOn(setUp: (node: AnyNode) => void, workload: Workload) {
  const { outcome, hints } = await new Simulation({
    seed: 1,
    nodes: 1,
    operations: 60,
    setUp,
    workload,
  }).run();
  return [outcome, ...hints.map(({ check }) => check)];
}

/** Commits each transaction a second after its reply, which read committed allows. */
function commitsLate(node: AnyNode): void {
  const committed = new Map<number, number | null>();
  node.on<{ txn: Txn }>("txn", ({ body }) => {
    const writes = new Map<number, number | null>();
    const txn = body.txn.map(([f, key, value]) => {
      if (f === "w") writes.set(key, value);
      return [f, key, writes.get(key) ?? committed.get(key) ?? null];
    });
    node.sleep(1000).then(() =>
      writes.forEach((value, key) => committed.set(key, value))
    );
    return { txn };
  });
}

Deno.test("a transaction that misses an earlier write of its node gets a hint", async () => {
  assertEquals(await verdictOn(commitsLate, txnRwRegisterWorkload), [
    "pass",
    "own-writes",
  ]);
  assertEquals(await verdictOn(txnRwRegister, txnRwRegisterWorkload), ["pass"]);
});

Deno.test("a reply with a log that nobody asked for gets a hint", async () => {
  const withExtraLog: Workload = {
    ...kafkaWorkload,
    result(operation, reply) {
      const result = kafkaWorkload.result!(operation, reply);
      return operation.f === "committed"
        ? { ...result as object, other: 0 }
        : result;
    },
  };
  assertEquals(await verdictOn(kafka, withExtraLog), ["pass", "unrequested"]);
  assertEquals(await verdictOn(kafka, kafkaWorkload), ["pass"]);
});

Deno.test("a run that fails gets no hints from its workload", async () => {
  const failing = [{ check: "mine", outcome: "fail", text: "wrong" }] as const;
  const workload = { ...txnRwRegisterWorkload, check: () => [...failing] };
  assertEquals(await verdictOn(commitsLate, workload), ["fail"]);
});
