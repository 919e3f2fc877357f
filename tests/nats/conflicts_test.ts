/** The order of two sides in a conflict. */
import { assertEquals } from "@std/assert";
import { mustYield } from "../../lib/nats/conflicts.ts";
import type { Presence } from "../../lib/nats/presence.ts";

/** Describes nodes: their workload, the running ones, all of them, and whether they had clients. */
type Side = [string, string, string, boolean];

function nodesOf([workload, ids, all, hasClients]: Side, startedAt: number) {
  return ids.split(",").map((id): Presence => ({
    ...{ id, workload, nodeIds: all.split(","), hasClients, startedAt },
    ...{ owner: workload, host: "h", pid: 1, heard: [] },
    ...{ isStarting: false, isNew: false },
  }));
}

const ALL = "n1,n2,n3";
const CASES: Record<string, [Side, Side, "second" | "neither"]> = {
  "a serving cluster and a used node": [
    ["a", "n1,n2", ALL, true],
    ["b", "n3", ALL, true],
    "second",
  ],
  "a serving node and a larger, unused cluster": [
    ["a", "n1", "n1", true],
    ["b", ALL, ALL, false],
    "neither",
  ],
  "an unused cluster and one unused node": [
    ["a", ALL, ALL, false],
    ["b", "n3", "n3", false],
    "second",
  ],
  "two serving clusters": [
    ["a", ALL, ALL, true],
    ["b", "n1,n2", ALL, true],
    "neither",
  ],
  "a lone member and one serving node": [
    ["a", "n1", ALL, true],
    ["b", "n3", "n3", true],
    "neither",
  ],
};

for (const [name, [first, second, stopped]] of Object.entries(CASES)) {
  Deno.test(`conflict of ${name}: ${stopped} stops, whichever is older`, () => {
    for (const startedAt of [0, 2]) {
      const [ones, others] = [nodesOf(first, startedAt), nodesOf(second, 1)];
      const [one, other, all] = [ones[0]!, others[0]!, [...ones, ...others]];
      assertEquals(
        [mustYield(one, other, all), mustYield(other, one, all)],
        [false, stopped === "second"],
      );
    }
  });
}
