/** The invariants in a run with more replies than a node remembers. */
import { assertEquals } from "@std/assert";
import { callbacks } from "../../../lib/mod.ts";
import { callbacksWorkload, Simulation } from "../../../lib/testing/sim/mod.ts";

Deno.test("late duplicates of replies that the node no longer remembers are no violation", async () => {
  const { violations } = await new Simulation({
    seed: 1,
    setUp: callbacks,
    workload: callbacksWorkload,
    nodes: 1,
    clients: 50,
    operations: 14_000,
    faults: ["duplication"],
    network: { latency: { distribution: "exponential", meanMs: 2000 } },
  }).run();
  assertEquals(violations, []);
});
