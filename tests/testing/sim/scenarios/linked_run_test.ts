import { assert, assertEquals, assertThrows } from "@std/assert";
import { callbacks } from "../../../../lib/protocols/solutions/callbacks.ts";
import {
  echoWorkload,
  Random,
  type Workload,
} from "../../../../lib/testing/sim/mod.ts";
import type { LinkedRun } from "../../../../lib/testing/sim/link.ts";
import {
  toSimulationOptions,
  withFewerKinds,
} from "../../../../lib/testing/sim/scenarios/linked_run.ts";
import { SCENARIOS } from "../../../../lib/testing/sim/scenarios/scenarios.ts";

const resolve = (workload: string, run: Partial<LinkedRun> = {}) =>
  toSimulationOptions({ workload, options: { seed: 1 }, ...run });

Deno.test("withFewerKinds: draws up to twenty more times for about a fifth of the kinds", () => {
  const drawsByKind = Array.from({ length: 50 }, (_, kind) => {
    let draws = 0;
    const generate = () => ({ f: `${kind}`, value: ++draws });
    return withFewerKinds({ ...echoWorkload, generate }, 1).generate(
      new Random(1, ""),
      0,
      [],
    ).value;
  });
  assertEquals(new Set(drawsByKind), new Set([1, 21]));
  const leftOut = drawsByKind.filter((draws) => draws === 21).length;
  assert(leftOut >= 5 && leftOut <= 15);
});

Deno.test("withFewerKinds: takes the client only if the workload does", () => {
  const generate: Workload["generate"] = (
    _random,
    _index,
    _nodes,
    _client,
  ) => ({ f: "a" });
  assertEquals(
    withFewerKinds({ ...echoWorkload, generate }, 1).generate.length,
    4,
  );
  assertEquals(withFewerKinds(echoWorkload, 1).generate.length, 3);
});

Deno.test("a calm link runs the library's own nodes", () => {
  assert(resolve("callbacks", { isCalm: true }).setUp === callbacks);
  assert(resolve("callbacks").setUp === SCENARIOS["callbacks"]?.setUp);
  assert(resolve("echo", { isCalm: true }).setUp === SCENARIOS["echo"]?.setUp);
});

Deno.test("a link with an unknown workload lists the known ones", () => {
  assertThrows(
    () => resolve("toString"),
    Error,
    "there is no workload 'toString': there are callbacks, echo, ",
  );
});
