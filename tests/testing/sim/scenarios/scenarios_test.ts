import { assert, assertEquals } from "@std/assert";
import { FAULT_KINDS } from "../../../../lib/testing/sim/mod.ts";
import { SCENARIOS } from "../../../../lib/testing/sim/scenarios/scenarios.ts";
import { smallRun } from "../../../support/sim/small_run.ts";

Deno.test("scenarios: exclude only the faults that their nodes don't tolerate", () => {
  const excluded: Record<string, string[]> = {
    "lin-kv-proxy": ["duplication"],
    "txn-list-append-proxy": ["duplication"],
    "g-counter": ["duplication"],
    "pn-counter": ["duplication"],
    "txn-rw-register": ["duplication", "crash"],
    kafka: ["duplication", "crash"],
  };
  for (const [name, { faults }] of Object.entries(SCENARIOS)) {
    assertEquals<string[]>(
      FAULT_KINDS.filter((kind) => !faults.includes(kind)),
      excluded[name] ?? [],
      name,
    );
  }
  assertEquals(SCENARIOS["lin-kv"]?.crashes, "minority");
});

Deno.test("scenarios: sets and counters show their state, and may lose it in a crash unless it is stored", async () => {
  for (
    const [name, shown] of Object.entries({
      "g-set": "1 value",
      "g-counter": "counter 5",
    })
  ) {
    const { setUp, workload } = SCENARIOS[name]!;
    const simulation = smallRun({
      setUp,
      workload,
      nodes: 1,
      operations: 0,
      quietMs: 2000,
      faults: [{ kind: "crash", node: "n0", at: 400, until: 500 }],
      interventions: [{
        kind: "ask",
        atMs: 200,
        client: "c1",
        node: "n0",
        operation: { f: "add", value: 5 },
      }],
    });
    await simulation.runUntil({ atMs: 300 });
    assertEquals(simulation.snapshot().nodes[0]?.shown, shown);
    const { violations, history } = await simulation.run();
    assertEquals(violations, []);
    assert(
      workload.checkStored?.(history).some(({ outcome }) => outcome === "fail"),
    );
  }
});

Deno.test("scenarios: replicas handle a duplicated request once", async () => {
  const { setUp, workload } = SCENARIOS["lin-kv"]!;
  let replies = 0;
  const { history } = await smallRun({
    setUp,
    workload,
    nodes: 1,
    faults: [{ kind: "duplication", at: 0, until: 1000, probability: 1 }],
    onTrace: (line) => {
      if (JSON.parse(line).dest === "c1") replies++;
    },
  }).run();
  assertEquals(replies, history.length);
});
