/** Replicas with the elections of figure 2 of Raft's paper. */
import { assert, assertEquals, assertThrows } from "@std/assert";
import { linKv, Node } from "../../../lib/mod.ts";
import { Simulation } from "../../../lib/testing/sim/mod.ts";
import { toSimulationOptions } from "../../../lib/testing/sim/scenarios/linked_run.ts";
import { byForm } from "../../support/form.ts";

Deno.test("plainElections must be true or false", () => {
  assertThrows(
    () => linKv(new Node(), { plainElections: "yes" as unknown as boolean }),
    TypeError,
    "'plainElections' must be true or false",
  );
});

for (const hasDisks of [true, false]) {
  Deno.test(`with plain elections, lin-kv passes all checks without pre-votes, ${hasDisks ? "with" : "without"} disks`, async () => {
    const terms = new Set<string>();
    for (let seed = 1; seed <= byForm(2, 4); seed++) {
      let trace = "";
      const options = toSimulationOptions({
        workload: "lin-kv",
        options: {
          seed,
          operations: 50,
          faults: ["partition", "crash", "loss"],
        },
        ...{ isCalm: true, hasDisks, hasPlainElections: true },
      });
      const onTrace = (line: string) => void (trace += line);
      const { violations } = await new Simulation({ ...options, onTrace })
        .run();
      assertEquals(violations, [], `seed ${seed}`);

      assert(!trace.includes('"preVote":true'));
      for (const [term] of trace.matchAll(/"term":\d+/g)) terms.add(term);
    }
    assert(terms.size > 3, "there were elections");
  });
}
