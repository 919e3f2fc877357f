/** The workloads of counters. */
import { assertEquals } from "@std/assert";
import type { Workload } from "../../../../lib/testing/maelstrom/workload.ts";
import { gCounterWorkload } from "../../../../lib/testing/maelstrom/workloads/g_counter.ts";
import { pnCounterWorkload } from "../../../../lib/testing/maelstrom/workloads/pn_counter.ts";
import { create, draws } from "../../../support/maelstrom/workloads.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";

const test = create("pn-counter", { nodeIds: ["n0"] });
const add = (value: number): Step => ({ f: "add", value });
const final = (result: number): Step => ({ f: "read", result, final: true });

Deno.test("counter workloads: each has its own share of reads, and range of additions", () => {
  const generate = (workload: Workload, ...fractions: number[]) =>
    workload.generate(draws(...fractions), 0, []);
  const read = { f: "read" };
  assertEquals(
    [
      generate(pnCounterWorkload, 0.8),
      generate(pnCounterWorkload, 0.79, 0),
      generate(pnCounterWorkload, 0.79),
    ],
    [read, add(-5), add(5)],
  );
  assertEquals(
    [generate(test, 0.49), generate(test, 0.5, 0), generate(test, 0.5)],
    [read, add(-5), add(4)],
  );
  assertEquals(
    [generate(gCounterWorkload, 0.5), generate(gCounterWorkload, 0.49)],
    [read, add(4)],
  );
  assertEquals(
    [generate(create("g-counter"), 0.66), generate(create("g-counter"), 0.67)],
    [read, add(4)],
  );
});

Deno.test("counter workloads: only final reads decide, and a stale one before is a hint", () => {
  const stale = historyOf([add(1), { f: "read", result: 0 }]);
  assertEquals(test.checkForHints?.(stale)[0]?.kind, "wrong-sum");
  assertEquals(test.check(historyOf([{ f: "read", result: 9 }])), []);
  assertEquals(test.check(historyOf([add(1), final(0)]))[0]?.kind, "wrong-sum");
});

Deno.test("counter workloads: evidence needs an acknowledged addition other than 0", () => {
  assertEquals(
    test.missingEvidence?.(
      historyOf([add(0), { ...add(1), status: "info" }, final(0)]),
    ),
    "no-write",
  );
  assertEquals(
    test.missingEvidence?.(historyOf([add(-1), final(-1)])),
    undefined,
  );
});

Deno.test("counter workloads: the summary gives the sum only if it is certain", () => {
  const steps = [add(1), add(2), final(3)];
  assertEquals(
    test.summary!(historyOf(steps)),
    "the node returned the sum of all 2 additions, 3",
  );
  assertEquals(
    test.summary!(historyOf([{ ...add(1), status: "info" }, ...steps])),
    "the node returned a sum that fits the 2 acknowledged additions; 1 more may or may not have happened",
  );
});
