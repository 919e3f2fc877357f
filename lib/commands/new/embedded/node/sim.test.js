/** Tests of simulated clusters, with faults. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { echoWorkload, Simulation } from "@gyre/node/sim";
import { setUp } from "./node.mjs";

/**
 * Like `echo`, but n0 answers all requests.
 *
 * @type {import("@gyre/node/sim").Workload}
 */
const relay = {
  ...echoWorkload,
  request: ({ value }) => ({ type: "relay", node: "n0", echo: value }),
};

test("relay: replies are correct under faults", async () => {
  for (let seed = 0; seed < 10; seed++) {
    const { outcome, reasons } = await new Simulation({
      seed,
      setUp,
      workload: relay,
      nodes: 3,
      needs: 3, // no node makes progress without n0
      faults: ["loss", "duplication", "partition", "pause", "crash"],
    }).run();
    assert.deepEqual(outcome, "pass", `seed ${seed}: ${reasons.join("; ")}`);
  }
});
