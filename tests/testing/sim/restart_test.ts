/** The initialization of nodes that are paused while they start. */
import { assertEquals } from "@std/assert";
import { Simulation, uniqueIdsWorkload } from "../../../lib/testing/sim/mod.ts";
import { uniqueIds } from "../../../lib/protocols/solutions/unique_ids.ts";

const options = {
  seed: 1,
  nodes: 2,
  setUp: uniqueIds,
  workload: uniqueIdsWorkload,
  faults: [],
  operations: 20,
  durationMs: 30_000,
};

// A paused node's reply to its first init would come after the timeout, so it sends none.
Deno.test("a node that is paused while it restarts is initialized after the pause", async () => {
  const simulation = new Simulation(options);
  await simulation.runUntil({ atMs: 1000 });
  await simulation.intervene({ kind: "crash", node: "n1" });
  await simulation.intervene({ kind: "restart", node: "n1" });
  await simulation.intervene({ kind: "pause", node: "n1" });
  await simulation.runUntil({ atMs: 13_000 });
  await simulation.intervene({ kind: "resume", node: "n1" });
  const { outcome, reasons } = await simulation.run();
  assertEquals([outcome, reasons], ["pass", []]);
});

Deno.test("a node that is paused during its first start is initialized after the pause", async () => {
  const simulation = new Simulation(options);
  await simulation.runUntil({ step: 1 });
  await simulation.intervene({ kind: "pause", node: "n0" });
  await simulation.runUntil({ atMs: 13_000 });
  await simulation.intervene({ kind: "resume", node: "n0" });
  const { outcome, reasons } = await simulation.run();
  assertEquals([outcome, reasons], ["pass", []]);
});

Deno.test("a node that replies to init too late is not asked again", async () => {
  let requests = 0;
  const { violations } = await new Simulation({
    ...options,
    setUp: (node) => {
      uniqueIds(node);
      const { promise, resolve } = Promise.withResolvers<void>();
      node.on("init", () => {
        node.after(11_000, resolve);
        return promise;
      });
    },
    onTrace: (line) => {
      if (/"e":"send".*"type":"init"/.test(line)) requests++;
    },
  }).run();
  assertEquals(requests, options.nodes);
  assertEquals(violations[0]?.check, "set-up");
});
