import { assertEquals, assertStringIncludes } from "@std/assert";
import { FAULT_KINDS, Random } from "../../../lib/testing/sim/mod.ts";
import { planFaults } from "../../../lib/testing/sim/cluster/fault_plan.ts";
import { errorFor } from "../../support/sim/small_run.ts";

const PAUSE = { kind: "pause", node: "n0", at: 0, until: 0 };

Deno.test("faults: each planned fault is valid, and needs all its details but `drops` and `wipe`", () => {
  for (const kind of [...FAULT_KINDS, "wipe"] as const) {
    const fault = planFaults(
      new Random(1, kind),
      [kind],
      ["n0", "n1"],
      1000,
    )[0]!;
    assertEquals(errorFor({ faults: [fault] }), undefined);
    for (const field of Object.keys(fault)) {
      if (["kind", "at", "until", "drops", "wipe"].includes(field)) continue;
      assertEquals(
        errorFor({ faults: [{ ...fault, [field]: undefined }] }),
        `TypeError: 'faults[0]', a fault of kind '${fault.kind}', must have a '${field}'`,
      );
    }
  }
});

Deno.test("faults: times are numbers from 0, in order", () => {
  assertEquals(errorFor({ faults: [PAUSE] }), undefined);
  for (const [at, until] of [[-1, 0], [2, 1], [null, 1], [0, null]]) {
    assertEquals(
      errorFor({ faults: [{ ...PAUSE, at, until }] }),
      `RangeError: 'faults[0]' must have an 'at' from 0 and an 'until' not before it, in ms, got ${at} and ${until}`,
    );
  }
});

Deno.test("faults: rejects other types, kinds and shapes", () => {
  const cases: [unknown, string][] = [
    ["crash", "'faults' must be a list"],
    [[1], "'faults[0]' must be an object"],
    [[{ ...PAUSE, kind: "wipe" }], "'faults[0].kind' must be one of loss, "],
    [
      [{ ...PAUSE, wipe: true }],
      "has no option 'wipe': there are node, kind, at, until",
    ],
    [
      [{ kind: "partition", shape: "x" }],
      `'faults[0].shape' must be one of halves, majorities-ring, one-way, single, bridge, apart, links, got "x"`,
    ],
  ];
  for (const [faults, text] of cases) {
    assertStringIncludes(errorFor({ faults }) ?? "", text);
  }
});

Deno.test("faults: a clock may stop, but not run backwards", () => {
  const drift = (rate: number) =>
    errorFor({ faults: [{ ...PAUSE, kind: "drift", rate }] });
  assertEquals(drift(0), undefined);
  assertEquals(
    drift(-1),
    "RangeError: 'faults[0].rate' must be from 0, got -1",
  );
});
