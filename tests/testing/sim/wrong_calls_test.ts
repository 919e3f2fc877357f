// deno-lint-ignore-file no-explicit-any -- the playground checks no types
import { assert, assertEquals, assertThrows } from "@std/assert";
import { echoWorkload, Simulation } from "../../../lib/testing/sim/mod.ts";

Deno.test("a simulated node repairs and reports wrong calls, as a real one does", async () => {
  const warnings: string[] = [];
  const counts = { sent: 0, calledBack: 0 };
  function setUp(node: any): void {
    assertThrows(() => node.on("ping"), TypeError, "use node.on(");
    node.every(100, () => {}, "extra");
    node.after(100, () => {}, "extra");
    node.on("echo", (request: any) => {
      counts.sent++;
      const body = { type: "read", key: 1 };
      node.rpc("lin-kv", body, { timeoutMs: 100 }, () => counts.calledBack++);
      node.reply(request, { echo: request.body.echo }, "extra");
    });
  }
  const { outcome, reasons } = await new Simulation({
    seed: 1,
    nodes: 1,
    setUp,
    workload: echoWorkload,
    operations: 10,
    faults: [],
    onLog: ({ kind, text }) => kind === "mistake" && warnings.push(text),
  }).run();
  assertEquals(outcome, "pass", reasons.join("; "));
  assert(counts.sent >= 10);
  assertEquals(counts.calledBack, counts.sent);
  assertEquals(warnings.map((text) => /use node\.(\w+)/.exec(text)?.[1]), [
    "every",
    "after",
    "rpc",
    "reply",
  ]);
});
