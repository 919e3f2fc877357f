import { assertEquals, assertRejects } from "@std/assert";
import { idleRun, smallRun } from "../../support/sim/small_run.ts";

Deno.test("Simulation: `intervene` validates an action, and returns it with its time", async () => {
  const { simulation } = await idleRun();
  await assertRejects(
    () => simulation.intervene({ kind: "pause", node: "n9" }),
    RangeError,
    "'node' must be one of n0, n1",
  );
  const pause = { kind: "pause", node: "n0" } as const;
  assertEquals(await simulation.intervene(pause), {
    ...pause,
    step: simulation.steps,
    atMs: 300,
  });
});

Deno.test("Simulation: `verdicts` returns the result's findings, or checks another history", async () => {
  const simulation = smallRun();
  const { findings } = await simulation.run();
  assertEquals(simulation.verdicts(), findings);
  assertEquals(simulation.verdicts([]).at(-1)?.outcome, "unknown");
});

Deno.test("Simulation: an option that is undefined has its default", () => {
  assertEquals(
    smallRun({ nodes: undefined as never }).snapshot().nodes.length,
    3,
  );
});

Deno.test("run() can be retried after it was rejected during a step", async () => {
  const simulation = smallRun();
  const step = simulation.step();
  await assertRejects(() => simulation.run(), Error, "simulation is running");
  await step;
  assertEquals((await simulation.run()).outcome, "pass");
});
