import { assertEquals, assertRejects } from "@std/assert";
import type { Check } from "../../../../lib/testing/sim/mod.ts";
import { smallRun } from "../../../support/sim/small_run.ts";

Deno.test("user checks: get a new map only when the running nodes have changed", async () => {
  const maps = new Set<ReadonlyMap<string, unknown>>();
  const remember = (nodes: ReadonlyMap<string, unknown>) =>
    void maps.add(nodes);
  await smallRun({
    operations: 6,
    checks: () => [{
      name: "a",
      check: (nodes, nowMs) => nowMs > 50 ? remember(nodes) : undefined,
      atEnd: remember,
    }],
    faults: [{ kind: "crash", node: "n0", at: 1000, until: 9000 }],
  }).run();
  assertEquals([...maps].map((nodes) => [...nodes.keys()]), [
    ["n0", "n1"],
    ["n1"],
  ]);
});

Deno.test("user checks: a problem during the run ends it without checking the history", async () => {
  const checks: Check[] = [{
    name: "mine",
    check: (_nodes, _ms, acted) => `${acted} acted`,
    atEnd: () => "too late",
  }];
  const { reasons, findings, violations } = await smallRun({ nodes: 1, checks })
    .run();
  assertEquals([reasons, findings], [["mine: n0 acted"], []]);
  assertEquals(Object.keys(violations[0]!), ["check", "text", "event", "atMs"]);
});

Deno.test("user checks: a result must be a string or undefined", async () => {
  const checks = [{ name: "mine", check: () => false as never }];
  await assertRejects(
    () => smallRun({ checks }).run(),
    TypeError,
    "the check 'mine' must return a string that describes the problem, or undefined if there is none, got false",
  );
});
