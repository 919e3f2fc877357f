import { assertEquals } from "@std/assert";
import { findRoutes } from "../../../../lib/testing/causes/messages/spread.ts";
import type { MessageTable } from "../../../../lib/testing/causes/messages/table.ts";
import { Run } from "../../../support/explain/scripted_run.ts";

/** 70 takes two hops to n2, and 80 reaches n1 and n2 together. */
function spreadTwoValues(): MessageTable {
  const run = new Run();
  run.operation({ f: "read", result: [] });
  run.operation({ f: "add", value: 60, status: "fail" });
  run.at(10).operation({ f: "add", value: 70 });
  run.at(12.1).send("n0", "n1", { value: 70 }, { travelMs: 3 });
  run.at(20).send("n1", "n2", { value: 70 });
  run.operation({ f: "add", value: 80 });
  for (const node of ["n1", "n2"]) run.send("n0", node, { value: 80 });
  return run.table();
}

Deno.test("each acknowledged value has a route to its last node, the fastest first", () => {
  assertEquals(findRoutes(spreadTwoValues(), ["n0", "n1", "n2"]), [
    {
      value: 80,
      startMs: 20,
      totalMs: 1,
      hops: [{ m: 10, src: "n0", dest: "n1", keptMs: 1, travelMs: 0 }],
    },
    {
      value: 70,
      startMs: 10,
      totalMs: 10,
      hops: [
        { m: 6, src: "n0", dest: "n1", keptMs: 2.1, travelMs: 3 },
        { m: 7, src: "n1", dest: "n2", keptMs: 4.9, travelMs: 0 },
      ],
    },
  ]);
});

Deno.test("a single node needs no hops, and an unreached node leaves no routes", () => {
  assertEquals(findRoutes(spreadTwoValues(), ["n0"]).map(({ hops }) => hops), [
    [],
    [],
  ]);
  assertEquals(findRoutes(spreadTwoValues(), ["n0", "n3"]), []);
});
