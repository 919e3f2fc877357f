/** The checks of sets and counters forgive no loss if the crashed nodes had journals. */
import { assertEquals } from "@std/assert";
import type { Journal } from "../../../../lib/protocols/raft/journal.ts";
import type { Fault } from "../../../../lib/testing/sim/mod.ts";
import { SCENARIOS } from "../../../../lib/testing/sim/scenarios/scenarios.ts";
import { smallRun } from "../../../support/sim/small_run.ts";

const CRASH = { kind: "crash", node: "n0", at: 400, until: 500 } as const;

/** n0 acknowledges an addition, keeps it only in memory, and crashes. */
async function judgeLoss(
  use: (journal: Journal) => unknown,
  name = "g-set",
  fault: Fault = CRASH,
) {
  const { setUp, workload } = SCENARIOS[name]!;
  const { outcome } = await smallRun({
    setUp(node, process) {
      use(process.journal);
      setUp(node, process);
    },
    workload,
    nodes: 1,
    operations: 0,
    quietMs: 2000,
    faults: [fault],
    interventions: [{
      kind: "ask",
      atMs: 200,
      client: "c1",
      node: "n0",
      operation: { f: "add", value: 5 },
    }],
  }).run();
  return outcome;
}

const read = (journal: Journal) => journal.read();

Deno.test("journals: sets and counters must keep their data if the node uses its journal", async () => {
  for (const name of ["g-set", "broadcast", "g-counter", "pn-counter"]) {
    assertEquals(await judgeLoss(read, name), "fail", name);
    assertEquals(await judgeLoss(() => {}, name), "pass", name);
  }
});

Deno.test("journals: writing one counts as using it", async () => {
  assertEquals(await judgeLoss((journal) => journal.append("a")), "fail");
  assertEquals(await judgeLoss((journal) => journal.replace("a")), "fail");
});

Deno.test("journals: a loss is forgiven if a fault has wiped the journal", async () => {
  assertEquals(
    await judgeLoss(read, "g-set", { ...CRASH, wipe: true }),
    "pass",
  );
});

Deno.test("journals: the stricter check needs a crash, and a journal on each crashed node", async () => {
  const checksAfter = async (crashed: string[]) => {
    const checks: string[] = [];
    const checker = (name: string) => () => {
      checks.push(name);
      return [];
    };
    await smallRun({
      setUp: (node, { journal }) =>
        node.on("init", () => void (node.nodeId === "n0" && journal.read())),
      workload: {
        ...SCENARIOS["echo"]!.workload,
        check: checker("usual"),
        checkStored: checker("stricter"),
      },
      operations: 0,
      faults: crashed.map((node) => ({ ...CRASH, node })),
    }).run();
    return checks;
  };
  assertEquals(await checksAfter([]), ["usual"]);
  assertEquals(await checksAfter(["n0"]), ["stricter", "usual"]);
  assertEquals(await checksAfter(["n0", "n1"]), ["usual"]);
});
