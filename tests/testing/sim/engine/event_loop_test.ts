import { assertEquals } from "@std/assert";
import type { InterventionTime } from "../../../../lib/testing/sim/mod.ts";
import { smallRun } from "../../../support/sim/small_run.ts";

Deno.test("event loop: `maxEvents` allows exactly that many steps", async () => {
  const simulation = smallRun();
  await simulation.run();
  assertEquals(
    (await smallRun({ maxEvents: simulation.steps }).run()).reasons,
    [],
  );
  const maxEvents = simulation.steps - 1;
  assertEquals((await smallRun({ maxEvents }).run()).reasons, [
    `limit: more than 'maxEvents' events: ${maxEvents}`,
  ]);
});

Deno.test("event loop: an intervention follows the events of its time, unless its step has come", async () => {
  const resumeAt = async (time: InterventionTime) => {
    const simulation = smallRun({
      faults: [{ kind: "pause", node: "n0", at: 500, until: 600 }],
      interventions: [{ kind: "resume", node: "n0", ...time }],
    });
    await simulation.runUntil({ atMs: 500 });
    return simulation.interventions[0]?.outcome;
  };
  assertEquals(await resumeAt({ atMs: 500 }), "done");
  assertEquals(await resumeAt({ atMs: 500, step: 999 }), "done");
  assertEquals(await resumeAt({ atMs: 500, step: 0 }), "without effect");
  assertEquals(await resumeAt({ atMs: 501, step: 0 }), "to come");
  assertEquals(await resumeAt({ step: 999 }), "to come");
  assertEquals(await resumeAt({}), "without effect");
});

Deno.test("event loop: a condition that holds at once keeps the time that was reached", async () => {
  const simulation = smallRun();
  await simulation.runUntil({ atMs: 300 });
  await simulation.runUntil({ when: () => simulation.nowMs < 300 });
  assertEquals(simulation.nowMs, 300);
});
