import { assert, assertEquals } from "@std/assert";
import {
  hasWipes,
  planAllFaults,
  planFaults,
} from "../../../../lib/testing/sim/cluster/fault_plan.ts";
import { partitionDrops } from "../../../../lib/testing/sim/cluster/partition_drops.ts";
import type {
  Fault,
  FaultKind,
  SimulationOptions,
} from "../../../../lib/testing/sim/mod.ts";
import { ScriptedRandom } from "./fakes.ts";

const NODES = ["n0", "n1", "n2", "n3", "n4"];

/** Plans a fault within 1 s for which every draw is the lowest, or the highest. */
function planExtreme(kind: FaultKind, draw: number): Fault | undefined {
  const random = new ScriptedRandom({ ints: Array(50).fill(draw) });
  return planFaults(random, [kind], NODES, 1000)[0];
}

/** Returns the nodes that crash in ten plans with one seed. */
function crashingNodes(
  kind: FaultKind,
  crashes: SimulationOptions["crashes"],
  nodes = NODES,
): Set<string> {
  const { faults } = planAllFaults(
    { seed: 1, faults: Array(10).fill(kind), crashes },
    nodes,
    1000,
    0,
  );
  return new Set(faults.map((fault) => "node" in fault ? fault.node : ""));
}

Deno.test("planFaults: the details of each kind span their ranges", () => {
  const ranges: [FaultKind, lowest: object, highest: object][] = [
    ["loss", { probability: 0.01 }, { probability: 0.5 }],
    [
      "slow",
      { src: "n0", dest: "n0", factor: 2 },
      { src: "n4", dest: "n4", factor: 101 },
    ],
    ["drift", { node: "n0", rate: 0.5 }, { node: "n4", rate: 2 }],
    ["wall-clock", { node: "n0", byMs: -1e9 }, { node: "n4", byMs: 1e9 - 1 }],
    [
      "busy",
      { node: "n0", messageMs: 0, callbackMs: 0 },
      { node: "n4", messageMs: 19, callbackMs: 3 },
    ],
  ];
  for (const [kind, lowest, highest] of ranges) {
    assertEquals<unknown>(planExtreme(kind, 0), {
      kind,
      at: 0,
      until: 1,
      ...lowest,
    });
    assertEquals<unknown>(planExtreme(kind, Infinity), {
      kind,
      at: 900,
      until: 1000,
      ...highest,
    });
  }
});

Deno.test("partitionDrops: in a ring of seven, a node hears the two after it and the one before it", () => {
  assertEquals(partitionDrops("majorities-ring", [..."abcdefg"])["a"], [
    "d",
    "e",
    "f",
  ]);
});

Deno.test("hasWipes: finds the kind, and a crash that wipes", () => {
  const crash = { kind: "crash", node: "n0", at: 0, until: 1 } as const;
  assert(hasWipes(["loss", "wipe"]) && hasWipes([{ ...crash, wipe: true }]));
  assert(
    !hasWipes() && !hasWipes(["crash"]) &&
      !hasWipes([crash, { ...crash, wipe: false }]),
  );
});

Deno.test("planAllFaults: wipes hit only a minority, and so do crashes if asked", () => {
  assertEquals(crashingNodes("crash", undefined).size, 5);
  assertEquals(crashingNodes("crash", "minority").size, 2);
  assertEquals(crashingNodes("wipe", "all").size, 2);
  assertEquals(crashingNodes("wipe", "all", ["n0", "n1"]).size, 0);
});

Deno.test("planAllFaults: with wipes, faults end after 65 % of the time", () => {
  const { faults } = planAllFaults(
    { seed: 1, faults: Array(10).fill("wipe") },
    NODES,
    1000,
    0,
  );
  assertEquals(Math.max(...faults.map(({ until }) => until)), 650);
});

Deno.test("planAllFaults: all but `needs` nodes are out of reach in the recovery period", () => {
  for (const kind of ["crash", "pause", "partition"] as const) {
    const { faults, healthy } = planAllFaults(
      { seed: 1, faults: [kind], needs: 4 },
      NODES,
      1000,
      500,
    );
    const node = NODES.find((id) => !healthy.includes(id))!;
    const drops = partitionDrops("single", [node, ...healthy.toSorted()]);
    const details = kind === "partition"
      ? { shape: "single", drops }
      : { node };
    assertEquals<unknown>(faults.filter(({ at }) => at === 1000), [{
      kind,
      at: 1000,
      until: 1500,
      ...details,
    }]);
  }
});

Deno.test("planAllFaults: given faults without a shape stay as they are", () => {
  const faults: Fault[] = [
    { kind: "partition", shape: "links", at: 0, until: 1 },
    { kind: "pause", node: "n0", at: 0, until: 1 },
  ];
  assertEquals(planAllFaults({ seed: 1, faults }, NODES, 1000, 500), {
    faults,
    healthy: NODES,
  });
});

Deno.test("planAllFaults: all nodes are healthy without a recovery period, or without a kind that stops nodes", () => {
  assertEquals(
    planAllFaults({ seed: 1, faults: ["crash"] }, NODES, 1000, 0).healthy,
    NODES,
  );
  assertEquals(
    planAllFaults({ seed: 1, faults: ["loss"] }, NODES, 1000, 500).healthy,
    NODES,
  );
});

Deno.test("planAllFaults: confining crashes moves neither other faults nor the minority's own crashes", () => {
  assertEquals(crashingNodes("pause", "minority").size, 5);
  const minority = crashingNodes("crash", "minority");
  const plan = (crashes: "all" | "minority") =>
    planAllFaults(
      { seed: 1, faults: Array(10).fill("crash"), crashes },
      NODES,
      1000,
      0,
    ).faults;
  const confined = plan("minority");
  for (const [i, fault] of plan("all").entries()) {
    if ("node" in fault && minority.has(fault.node)) {
      assertEquals(confined[i], fault);
    }
  }
});
