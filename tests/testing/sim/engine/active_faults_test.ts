import { assertEquals } from "@std/assert";
import type { Fault } from "../../../../lib/testing/sim/mod.ts";
import { idleRun, smallRun } from "../../../support/sim/small_run.ts";

Deno.test("faults: overlapping crashes or pauses last until the later one ends", async () => {
  for (
    const [kind, state] of [["crash", "down"], ["pause", "paused"]] as const
  ) {
    const { simulation } = await idleRun({
      faults: [
        { kind, node: "n0", at: 200, until: 250 },
        { kind, node: "n0", at: 220, until: 400 },
        { kind, node: "n1", at: 200, until: 900 },
        { kind: "drift", node: "n0", rate: 1, at: 200, until: 900 },
      ],
    });
    assertEquals(simulation.snapshot().nodes[0]?.state, state);
    await simulation.runUntil({ atMs: 400 });
    assertEquals(simulation.snapshot().nodes.map((node) => node.state), [
      "up",
      state,
    ]);
  }
});

Deno.test("faults: offsets of the wall clock add up, and the latest drift wins", async () => {
  const common = { node: "n0", at: 200, until: 400 };
  const { simulation } = await idleRun({
    faults: [
      { ...common, kind: "wall-clock", byMs: 5 },
      { ...common, kind: "wall-clock", byMs: 7 },
      { ...common, kind: "drift", rate: 2 },
      { ...common, kind: "drift", rate: 3 },
    ],
  });
  const clocks = simulation.snapshot().nodes.map((
    node,
  ) => [node.wallOffsetMs, node.clockRate]);
  assertEquals(clocks, [[12, 3], [0, 1]]);
});

Deno.test("faults: one of a node that doesn't exist has no effect", async () => {
  const faults = (["crash", "pause"] as const).map((kind): Fault => ({
    kind,
    node: "n9",
    at: 0,
    until: 400,
  }));
  assertEquals((await smallRun({ faults }).run()).outcome, "pass");
});

Deno.test("faults: one that an intervention has ended doesn't end again", async () => {
  const { simulation, events } = await idleRun({
    faults: [{ kind: "pause", node: "n0", at: 200, until: 400 }],
  });
  await simulation.intervene({ kind: "resume", node: "n0" });
  await simulation.run();
  assertEquals(events.filter(({ e }) => e === "heal"), [{
    t: 300,
    e: "heal",
    fault: 0,
  }]);
});

Deno.test("faults: those of interventions are numbered after the planned ones", async () => {
  const { simulation } = await idleRun({
    faults: [{ kind: "partition", shape: "links", at: 0, until: 400 }],
  });
  await simulation.intervene({ kind: "pause", node: "n0" });
  await simulation.intervene({ kind: "cut", src: "n0", dest: "n1" });
  assertEquals(simulation.snapshot().faults.map(({ number }) => number), [
    0,
    1,
    2,
  ]);
});

Deno.test("faults: callbacks throw and take time only while their faults last", async () => {
  const window = { at: 0, until: 400 };
  const { simulation, n0 } = await idleRun({
    faults: [
      { ...window, kind: "throw", probability: 1 },
      { ...window, kind: "busy", node: "n0", messageMs: 0, callbackMs: 1 },
    ],
  });
  n0.rpc("n1", { type: "echo" }, () => {});
  assertEquals(simulation.snapshot().nodes[0]?.state, "slow");
  await simulation.runUntil({ atMs: 400 });
  n0.rpc("n1", { type: "echo" }, () => {});
  assertEquals(simulation.snapshot().nodes[0]?.state, "up");
  assertEquals((await simulation.run()).sometimes["callback throws"], 1);
});
