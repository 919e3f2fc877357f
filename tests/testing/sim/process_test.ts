/** The environment that simulations and tests give to a node. */
import { assert, assertEquals } from "@std/assert";
import { echo, linKv } from "../../../lib/mod.ts";
import {
  echoWorkload,
  linKvWorkload,
  Simulation,
} from "../../../lib/testing/sim/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

Deno.test("linKv, a setUp function with options, runs in TestNode and Simulation", async () => {
  const test = new TestNode(linKv, { nodeIds: ["n1"] });
  await test.advance(5000); // n1 becomes the leader
  const write = { type: "write", key: "x", value: 7, msg_id: 1 };
  await test.deliver({ src: "c1", body: write });
  await test.advance(100);
  const read = { type: "read", key: "x", msg_id: 2 };
  await test.deliver({ src: "c1", body: read });
  await test.advance(100);
  const replies = test.sent().map(({ body: { type, value } }) => [type, value]);
  assertEquals(replies, [["write_ok", undefined], ["read_ok", 7]]);

  const options = { seed: 1, setUp: linKv, workload: linKvWorkload };
  assertEquals((await new Simulation(options).run()).outcome, "pass");
});

Deno.test("a simulated process drops replies that expire in its output", async () => {
  let dropped = 0;
  for (let seed = 0; seed < 8; seed++) {
    const simulation = new Simulation({
      seed,
      nodes: 1,
      setUp: echo,
      workload: echoWorkload,
      operations: 300,
      clients: 30,
      bytes: {},
      nodeOptions: { replyLimitMs: 20 },
    });
    await simulation.runUntil({ atMs: 9999 });
    dropped += simulation.snapshot().nodes[0]!.stats!.dropped_replies;
    assertEquals((await simulation.run()).violations, []);
  }
  assert(dropped > 0);
});
