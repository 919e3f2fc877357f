/** The fault "wipe": a node loses its disk, and isn't told that it has restarted. */
import { assert, assertEquals } from "@std/assert";
import { linKv, type Node } from "../../../lib/mod.ts";
import {
  linKvWorkload,
  raftChecks,
  type SimulatedProcess,
  Simulation,
} from "../../../lib/testing/sim/mod.ts";
import { WIPE_FAULTS } from "../../harness/mutants/raft_faults.ts";

Deno.test("wipe: the disk is empty, and init doesn't tell; a crash keeps the disk", async () => {
  const seen: [number, boolean, boolean][] = [];
  await new Simulation({
    seed: 1,
    nodes: 1,
    setUp: (node, { journal }) =>
      node.on("init", () => {
        const { isRestarted, startsIndependently } = node;
        seen.push([journal.read().length, isRestarted, startsIndependently]);
        journal.append("line");
      }),
    faults: [
      { kind: "crash", node: "n0", at: 1000, until: 1100, wipe: true },
      { kind: "crash", node: "n0", at: 2000, until: 2100 },
    ],
  }).run();
  assertEquals(seen, [[0, false, true], [0, false, true], [1, false, true]]);
});

Deno.test("wipe: replicas survive it, unless they believe init", async () => {
  const outcomes = async () => {
    const found = [];
    for (let seed = 0; seed < 3; seed++) {
      const { outcome } = await new Simulation({
        seed,
        setUp: (node: Node, { journal }: SimulatedProcess) =>
          linKv(node, { journal }),
        workload: linKvWorkload,
        faults: ["wipe", "crash"],
        checks: raftChecks,
        quietMs: 2000,
      }).run();
      found.push(outcome);
    }
    return found;
  };
  assertEquals(await outcomes(), ["pass", "pass", "pass"]);
  const repair =
    WIPE_FAULTS["a server believes its launcher that it is new"]!();
  assert((await outcomes().finally(repair)).includes("fail"));
});
