/** The code with which the editor starts, for each workload. */
import "../../support/without_env.ts";
import { assert, assertEquals } from "@std/assert";
import * as gyre from "../../../lib/mod.ts";
import {
  Simulation,
  type SimulationOptions,
} from "../../../lib/testing/sim/mod.ts";
import { toSimulationOptions } from "../../../lib/testing/sim/scenarios/linked_run.ts";
import { strip } from "../../../playground/editor/strip.ts";
import { createRun, WORKLOADS } from "../../../playground/runs.ts";
import { exampleOf } from "../../../playground/views/examples.ts";

/** Runs a node's code, as the playground's worker does. */
function setUpOf(source: string): SimulationOptions["setUp"] {
  const stripped = strip(source);
  assert("script" in stripped, JSON.stringify(stripped));
  const load = new Function("exports", "require", stripped.script);
  return (node, process) => {
    const exports: { setUp?: SimulationOptions["setUp"] } = {};
    load(exports, () => gyre);
    exports.setUp!(node, process);
  };
}

for (const workload of WORKLOADS) {
  Deno.test(`playground: the example for ${workload} sends replies that Maelstrom accepts`, async () => {
    const options = toSimulationOptions(
      createRun(workload, { nodes: 2, durationMs: 5000 }),
    );
    const { violations, counts } = await new Simulation({
      ...options,
      setUp: setUpOf(exampleOf(workload)),
      checks: [],
    }).run();
    assert(counts.ok > 0);
    const refused = violations.filter(({ check }) =>
      ["malformed-reply", "reply-type", "unfinished"].includes(check)
    );
    assertEquals(refused, []);
  });
}
