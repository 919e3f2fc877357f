/** Seeds give the traces that they gave at commit 31faded. These runs have corrupted replies. */
import { assertEquals } from "@std/assert";
import { plan } from "../../lib/tools/search/nodes/plan.ts";
import { Simulation } from "../../lib/testing/sim/mod.ts";

const RUNS = [
  ["callbacks", 1, "6e3ea38b04dee2ce"],
  ["broadcast", 2, "09d2207f4c55a4b1"],
  ["lin-kv", 1, "f81d3fc9be767c73"],
] as const;

for (const [workload, seed, hash] of RUNS) {
  Deno.test(`released seeds: ${workload} has the same trace with seed ${seed}`, async () => {
    const { options } = await plan({
      seed,
      workload,
      nodes: 3,
      operations: 30,
      bytes: seed === 2,
    });
    assertEquals((await new Simulation(options).run()).hash, hash);
  });
}
