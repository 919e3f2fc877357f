import { assertEquals } from "@std/assert";
import { smallRun } from "../../../support/sim/small_run.ts";

Deno.test("operations: each starts in its own slot, also across batches", async () => {
  const onlyOperations = [999, 1000, 1001];
  const { history } = await smallRun({
    operations: 1002,
    durationMs: 10_020,
    onlyOperations,
  }).run();
  assertEquals(
    history.map(({ invokedAt }) => Math.floor(invokedAt / 10)),
    onlyOperations,
  );
});

Deno.test("operations: a burst starts within one millisecond, and no batch divides it", async () => {
  const onlyOperations = [999, 1000, 1001, 1002];
  const { history } = await smallRun({
    operations: 1003,
    durationMs: 10_030,
    burst: 3,
    onlyOperations,
  }).run();
  assertEquals(history.map(({ invokedAt }) => Math.floor(invokedAt)), [
    9990,
    9990,
    9990,
    10_020,
  ]);
});
