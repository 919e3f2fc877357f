import { assertEquals } from "@std/assert";
import { echoWorkload, Simulation } from "../../../lib/testing/sim/mod.ts";

Deno.test("simulation: forwarded replies to RPCs with `mayForward` are no violation", async () => {
  for (let seed = 0; seed < 10; seed++) {
    const { violations } = await new Simulation({
      seed,
      bytes: seed % 2 === 0 ? {} : undefined,
      setUp(node) {
        node.on("ping", () => ({}));
        node.on("echo", async ({ body }) => {
          const options = { mayForward: true, timeoutMs: 20 };
          await node.rpc("n0", { type: "ping" }, options).catch(() => {});
          return { echo: body["echo"] };
        });
      },
      workload: echoWorkload,
      network: { latency: { distribution: "exponential", meanMs: 10 } },
      faults: [{ kind: "stray", at: 0, until: 10_000, probability: 0.9 }],
    }).run();
    assertEquals(violations, []);
  }
});
