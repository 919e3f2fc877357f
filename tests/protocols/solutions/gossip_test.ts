/** The updates that the solutions without Raft send on. */
import { assertEquals } from "@std/assert";
import type { AnyNode } from "../../../lib/core/node/node.ts";
import { gSet, kafka, pnCounter, txnRwRegister } from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

/** Delivers updates from n2 to the hub n1, and returns those that n1 then sends to n3. */
async function relay(
  setUp: (node: AnyNode) => void,
  ...updates: unknown[]
): Promise<unknown[]> {
  const test = new TestNode(setUp);
  const relayed = new Map<unknown, unknown>(); // by batch, to leave out retries
  for (const [batch, delta] of updates.entries()) {
    await test.deliver({
      src: "n2",
      body: { type: "gossip", epoch: 7, batch, delta },
    });
    await test.advance(300);
    for (const { dest, body } of test.sent()) {
      if (dest === "n3" && body["delta"]) {
        relayed.set(body["batch"], body["delta"]);
      }
    }
  }
  return [...relayed.values()];
}

Deno.test("g-set: only new elements are sent on", async () => {
  assertEquals(await relay(gSet, [1], [1], [1, 2]), [[1], [2]]);
});

Deno.test("pn-counter: only sums that have grown are sent on", async () => {
  assertEquals(
    await relay(pnCounter, { a: [1, 1] }, { a: [1, 1] }, { a: [1, 2] }),
    [{ a: [1, 1] }, { a: [1, 2] }],
  );
});

Deno.test("txn-rw-register: only winning writes are sent on", async () => {
  const write = ["key", "value", 2, "n2"];
  assertEquals(
    await relay(txnRwRegister, [write], [write], [["key", "older", 1, "n3"]]),
    [[write]],
  );
});

Deno.test("kafka: only committed offsets that have grown are sent on", async () => {
  const commit = (k: number) => ({ segments: [], committed: { k } });
  assertEquals(await relay(kafka, commit(1), commit(1), commit(0)), [
    commit(1),
  ]);
});

Deno.test("kafka: a segment is sent on once, with the node's own promise up to its end", async () => {
  const segment = { node: "n2", key: "k", from: 0, to: 2, entries: [[1, "a"]] };
  const update = { segments: [segment], committed: {} };
  assertEquals(await relay(kafka, update, update), [{
    segments: [{ ...segment, node: "n1", entries: [] }, segment],
    committed: {},
  }]);
});
