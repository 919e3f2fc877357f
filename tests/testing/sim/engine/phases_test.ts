import { assert, assertEquals } from "@std/assert";
import { ErrorCode, RpcError } from "../../../../lib/util/errors.ts";
import { idleRun, smallRun } from "../small_run.ts";

Deno.test("the end: counts operations by status", async () => {
  const codes = [ErrorCode.abort, ErrorCode.crash, ErrorCode.crash];
  const { counts } = await smallRun({
    operations: 6,
    setUp: (node) =>
      node.on("echo", ({ body }) => {
        const code = codes.shift();
        if (code !== undefined) throw new RpcError(code, "no");
        return { echo: body.echo };
      }),
  }).run();
  assertEquals([counts.failed, counts.unknown, counts.ok], [1, 2, 3]);
});

Deno.test("the end: counts RPCs, late replies and rare events", async () => {
  const { simulation, n0 } = await idleRun();
  for (const timeoutMs of [5, 50]) {
    n0.rpc("n1", { type: "echo" }, () => {}, { timeoutMs });
  }
  const { counts: { rpcs, replied, reaped, late }, sometimes } =
    await simulation.run();
  assertEquals({ rpcs, replied, reaped, late }, {
    rpcs: 2,
    replied: 1,
    reaped: 1,
    late: 1,
  });
  assertEquals(sometimes["late reply"], 1);
});

Deno.test("the end: stops periodic work, and waits twenty times for endless retries", async () => {
  const { simulation, n0 } = await idleRun();
  let ticks = 0;
  n0.every(1000, () => ticks++);
  const retry = (): number =>
    n0.rpc("nobody", { type: "a" }, retry, { timeoutMs: 2000 });
  retry();
  const { outcome, counts } = await simulation.run();
  assertEquals([outcome, ticks], ["fail", 1]);
  assert(counts.reaped >= 20);
});

Deno.test("the end: reports a node that has not answered init", async () => {
  const { violations } = await smallRun({
    nodes: 1,
    setUp: (node) => node.on("init", () => new Promise(() => {})),
  }).run();
  assertEquals(violations.map(({ check, kind }) => [check, kind]), [[
    "set-up",
    "no-set-up",
  ], ["unfinished", undefined]]);
});

Deno.test("the end: later messages change neither the trace nor the counts", async () => {
  const { simulation, n0, events } = await idleRun();
  const result = await simulation.run();
  n0.rpc("n1", { type: "echo" }, () => {});
  await simulation.step();
  assert(simulation.result === result);
  assertEquals([events, result.counts.rpcs, simulation.snapshot().messages], [
    [],
    0,
    [],
  ]);
});
