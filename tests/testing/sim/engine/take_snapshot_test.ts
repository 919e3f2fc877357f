import { assertEquals } from "@std/assert";
import { idleRun } from "../../../support/sim/small_run.ts";

Deno.test("snapshots follow a request from its sending to its timeout", async () => {
  const { simulation } = await idleRun({ clientTimeoutMs: 50 });
  await simulation.intervene({ kind: "pause", node: "n1" });
  await simulation.intervene({
    kind: "ask",
    client: "c2",
    node: "n1",
    operation: { f: "echo" },
  });
  const sent = simulation.snapshot();
  assertEquals(sent.next, { atMs: 300, kind: "message", message: 4, copy: 0 });
  assertEquals(sent.clients, [
    { id: "c1" },
    { id: "c2", asks: simulation.history[0]! },
  ]);
  assertEquals(
    [sent.ready, sent.over, sent.counts.messages, sent.nodes[0]?.ready],
    [true, false, 5, true],
  );
  assertEquals(sent.services.toSorted(), [
    "lin-kv",
    "lin-tso",
    "lww-kv",
    "seq-kv",
  ]);
  await simulation.step();
  assertEquals(simulation.snapshot().next, {
    atMs: 350,
    kind: "client",
    client: "c2",
  });
  await simulation.step();
  assertEquals(simulation.snapshot().clients[1], { id: "c2", gaveUp: true });
  assertEquals(simulation.snapshot().next, { atMs: 1000, kind: "other" });
  await simulation.intervene({ kind: "resume", node: "n1" });
  assertEquals(simulation.snapshot().next, {
    atMs: 350,
    kind: "node",
    node: "n1",
  });
});

Deno.test("the snapshot of a finished simulation has no next event", async () => {
  const { simulation, n0 } = await idleRun();
  n0.every(5000, () => {});
  await simulation.run();
  const snapshot = simulation.snapshot();
  assertEquals([snapshot.over, "next" in snapshot], [true, false]);
});
