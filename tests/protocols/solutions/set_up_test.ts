/** Workloads with options can be passed to `TestNode` and `Simulation`, which pass a second argument. */
import { assertEquals } from "@std/assert";
import { linKv, replicatedKafka, txnListAppend } from "../../../lib/mod.ts";
import { linKvWorkload, Simulation } from "../../../lib/testing/sim/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

Deno.test("TestNode accepts a replicated workload as setUp", async () => {
  for (const setUp of [replicatedKafka, txnListAppend]) new TestNode(setUp);
  const test = new TestNode(linKv, { nodeIds: ["n1"] });
  await test.advance(2000); // until the node has elected itself
  const write = { type: "write", msg_id: 1, key: "x", value: 7 };
  await test.deliver({ src: "c1", body: write });
  await test.advance(100);
  assertEquals(test.sent().map(({ body }) => body.type), ["write_ok"]);
});

Deno.test("Simulation accepts a replicated workload as setUp", async () => {
  const { violations, counts } = await new Simulation({
    seed: 1,
    setUp: linKv,
    workload: linKvWorkload,
    faults: ["crash"],
  }).run();
  assertEquals(violations, []);
  assertEquals(counts.ok > 0, true);
});
