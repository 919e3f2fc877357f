import { assertEquals } from "@std/assert";
import { Random } from "../../../../lib/util/random.ts";
import { idleRun } from "../../../support/sim/small_run.ts";

Deno.test("processes: a node's random numbers depend on the seed if `random` is undefined", async () => {
  const { n0 } = await idleRun({ nodeOptions: { random: undefined } });
  assertEquals(n0.random(), new Random(1, "numbers n0 1").fraction());
});
