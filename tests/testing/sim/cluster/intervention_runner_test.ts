import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import type {
  InterventionAction,
  Simulation,
} from "../../../../lib/testing/sim/mod.ts";
import { idleRun, smallRun } from "../../../support/sim/small_run.ts";

const activeFaults = (simulation: Simulation) =>
  simulation.snapshot().faults.map(({ fault }) => fault);

Deno.test("interventions: each one without effect says why", async () => {
  const { simulation } = await idleRun();
  await simulation.intervene({ kind: "crash", node: "n0" });
  await simulation.intervene({ kind: "pause", node: "n1" });
  await simulation.intervene({
    kind: "cut",
    src: "n0",
    dest: "n1",
    oneWay: true,
  });
  const cases: [InterventionAction, string][] = [
    [{ kind: "crash", node: "n0" }, "n0 is down"],
    [{ kind: "pause", node: "n0" }, "n0 is down"],
    [{ kind: "resume", node: "n0" }, "n0 is not paused"],
    [{ kind: "pause", node: "n1" }, "n1 is already paused"],
    [{ kind: "restart", node: "n1" }, "n1 is not down"],
    [
      { kind: "cut", src: "n0", dest: "n1", oneWay: true },
      "n1 is already cut off from n0",
    ],
    [
      { kind: "mend", src: "n1", dest: "n0", oneWay: true },
      "the link from n1 to n0 is not cut",
    ],
    [
      { kind: "deliver", message: 3, copy: 1 },
      "message 3, copy 1, has arrived, or was lost",
    ],
    [{ kind: "delay", message: 4, ms: 1 }, "message 4 has not been sent yet"],
    [{ kind: "duplicate", message: 4 }, "message 4 has not been sent yet"],
  ];
  for (const [action, why] of cases) {
    await assertRejects(
      () => simulation.intervene(action),
      Error,
      `Cannot ${action.kind}: ${why}`,
    );
  }
});

Deno.test("interventions: a cut adds only open links, and mending leaves the other links cut", async () => {
  const { simulation } = await idleRun({ nodes: 3 });
  const cut = (
    drops: Record<string, string[]>,
  ) => ({
    kind: "partition",
    shape: "links",
    at: 300,
    until: 1000,
    drops,
  } as const);
  await simulation.intervene({
    kind: "cut",
    src: "n0",
    dest: "n1",
    oneWay: true,
  });
  await simulation.intervene({ kind: "cut", src: "n0", dest: "n1" });
  assertEquals(activeFaults(simulation), [
    cut({ n1: ["n0"] }),
    cut({ n0: ["n1"] }),
  ]);
  await simulation.intervene({
    kind: "mend",
    src: "n1",
    dest: "n0",
    oneWay: true,
  });
  assertEquals(simulation.snapshot().faults.map(({ number }) => number), [0]);
  await simulation.intervene({ kind: "mend", src: "n1", dest: "n0" });
  await simulation.intervene({ kind: "partition", groups: [["n0"]] });
  await simulation.intervene({ kind: "mend", src: "n0", dest: "n1" });
  assertEquals(activeFaults(simulation), [cut({ n0: ["n2"], n2: ["n0"] })]);
});

Deno.test("interventions: a new speed or clock replaces the old, and normal values are no fault", async () => {
  const { simulation } = await idleRun();
  const kindsAfter = async (action: InterventionAction) => {
    await simulation.intervene(action);
    return activeFaults(simulation).map(({ kind }) => kind);
  };
  const node = "n0";
  assertEquals(await kindsAfter({ kind: "slow", node, messageMs: 1 }), [
    "busy",
  ]);
  assertEquals(
    await kindsAfter({ kind: "slow", node, messageMs: 0, callbackMs: 1 }),
    ["busy"],
  );
  assertEquals(await kindsAfter({ kind: "partition", groups: [] }), ["busy"]);
  assertEquals(await kindsAfter({ kind: "slow", node, messageMs: 0 }), []);
  assertEquals(await kindsAfter({ kind: "clock", node, rate: 2 }), ["drift"]);
  assertEquals(await kindsAfter({ kind: "clock", node, wallOffsetMs: 5 }), [
    "drift",
    "wall-clock",
  ]);
  assertEquals(
    await kindsAfter({ kind: "clock", node, rate: 1, wallOffsetMs: 0 }),
    [],
  );
});

Deno.test("interventions: sent messages get ids far from those of clients, and appear in the trace", async () => {
  const { simulation, events } = await idleRun();
  const send = {
    kind: "send",
    src: "c7",
    dest: "n0",
    body: { type: "echo" },
  } as const;
  await simulation.intervene(send);
  await simulation.intervene(send);
  assertEquals(events[0], { t: 300, e: "intervene", number: 0, ...send });
  assertEquals(simulation.snapshot().messages.map(({ body }) => body.msg_id), [
    1e9,
    1e9 + 1,
  ]);
});

Deno.test("interventions: a new plan replaces only those to come", async () => {
  const pause = { kind: "pause", node: "n0", atMs: 200 } as const;
  const crash = { kind: "crash", node: "n0", atMs: 500 } as const;
  const simulation = smallRun({
    interventions: [pause, { ...pause, atMs: 400 }],
  });
  await simulation.runUntil({ atMs: 300 });
  assertThrows(
    () => simulation.planInterventions([{ ...crash, node: "n9" }]),
    RangeError,
  );
  simulation.planInterventions([crash, crash]);
  assertEquals(simulation.snapshot().interventions, [
    { intervention: pause, outcome: "done" },
    { intervention: crash, outcome: "to come" },
  ]);
});

Deno.test("interventions: a message can be delayed, duplicated and delivered at once", async () => {
  const { simulation } = await idleRun();
  await simulation.intervene({
    kind: "send",
    src: "c1",
    dest: "n0",
    body: { type: "a" },
  });
  await simulation.intervene({ kind: "delay", message: 4, ms: 5 });
  await simulation.intervene({ kind: "duplicate", message: 4, ms: 1 });
  await simulation.intervene({ kind: "deliver", message: 4, copy: 1 });
  const { messages, counts } = simulation.snapshot();
  assertEquals(messages.map(({ arrivesAtMs }) => arrivesAtMs), [305, 300]);
  assertEquals(counts.duplicated, 1);
});

Deno.test("interventions: have no effect from `durationMs` on", async () => {
  const simulation = smallRun({
    interventions: [{ kind: "pause", node: "n0", atMs: 1000 }],
  });
  await simulation.runUntil({ atMs: 1000 });
  assertEquals(
    simulation.interventions[0]?.why,
    "all faults have ended at 1000 ms. Use a longer 'durationMs'",
  );
});
