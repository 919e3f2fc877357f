import { assertEquals, assertThrows } from "@std/assert";
import { checkIntervention } from "../../../lib/testing/sim/check_intervention.ts";
import type { Intervention } from "../../../lib/testing/sim/mod.ts";
import { errorFor } from "../../support/sim/small_run.ts";

function check(intervention: unknown): void {
  checkIntervention(intervention as Intervention, {
    nodes: ["n0"],
    services: ["lin-kv"],
    hasWorkload: true,
  });
}

Deno.test("checkIntervention: lists the fields of each kind, the required ones first", () => {
  const common = "kind, step, atMs";
  const fieldsByKind = {
    drop: `message, ${common}, copy`,
    deliver: `message, ${common}, copy`,
    delay: `message, ms, ${common}, copy`,
    duplicate: `message, ${common}, copy, ms`,
    cut: `src, dest, ${common}, oneWay`,
    mend: `src, dest, ${common}, oneWay`,
    partition: `groups, ${common}`,
    slow: `node, messageMs, ${common}, callbackMs`,
    clock: `node, ${common}, rate, wallOffsetMs`,
    send: `src, dest, body, ${common}`,
    ask: `client, node, operation, ${common}`,
  };
  for (const [kind, fields] of Object.entries(fieldsByKind)) {
    const { message } = assertThrows(() => check({ kind, x: 1 }), TypeError);
    assertEquals(
      message,
      `an intervention of kind '${kind}' has no option 'x': there are ${fields}`,
    );
  }
});

Deno.test("checkIntervention: a link may end at a service, or at a client from c1 to c999999", () => {
  check({ kind: "cut", src: "c999999", dest: "lin-kv" });
  for (const src of ["c0", "c1000000", "xc1", "c1x", ["c1"]]) {
    assertThrows(
      () => check({ kind: "cut", src }),
      RangeError,
      "'src' must be one of n0, lin-kv, c1, got",
    );
  }
});

Deno.test("checkIntervention: rejects invalid values", () => {
  const cases: [unknown, string][] = [
    [null, "'intervention' must be an object"],
    [{ kind: "send", src: "n0" }, `'src' must be a client's id, such as "c1"`],
    [{ kind: "send", dest: "c1" }, "'dest' must be one of n0, got"],
    [
      { kind: "send", body: { type: 1 } },
      "'body' must be an object with a 'type', a string",
    ],
    [
      { kind: "ask", operation: { f: 1 } },
      "'operation' must be an object with an 'f', a string",
    ],
    [{ kind: "clock", rate: 0 }, "'rate' must be from 0.001 to 1000"],
    [
      { kind: "clock", wallOffsetMs: NaN },
      "from -1000000000000 to 1000000000000",
    ],
    [{ kind: "partition", groups: 1 }, "'groups' must be a list, got 1"],
    [
      { kind: "partition", groups: ["n0"] },
      `'groups' must be a list, got "n0"`,
    ],
    [{ kind: "partition", groups: [["n9"]] }, "'groups' must be one of n0"],
  ];
  for (const [intervention, text] of cases) {
    assertThrows(() => check(intervention), Error, text);
  }
});

Deno.test("checkIntervention: only `ask` needs a workload", () => {
  const withoutWorkload = (action: Intervention) =>
    errorFor({ workload: undefined, interventions: [action] });
  assertEquals(withoutWorkload({ kind: "pause", node: "n0" }), undefined);
  assertEquals(
    withoutWorkload({
      kind: "ask",
      client: "c1",
      node: "n0",
      operation: { f: "a" },
    }),
    "TypeError: Cannot 'ask' as there is no 'workload': 'send' a message",
  );
});
