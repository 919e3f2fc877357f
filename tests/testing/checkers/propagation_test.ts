/** Stable latencies and counts, by the rules of Jepsen's `set-full`. */
import { assertEquals } from "@std/assert";
import { measurePropagation } from "../../../lib/testing/checkers/propagation.ts";
import { computeSetFigures } from "../../../lib/tools/diagnosis/analysis/figures.ts";
import { historyOf, type Step } from "../../support/checkers/history.ts";

const add: Step = { f: "add", value: 0 };
const unsure: Step = { ...add, status: "info" };
const has: Step = { f: "read", result: [0] };
const lacks: Step = { f: "read", result: [], node: "n1" };

const CASES: Record<string, [Step[], latenciesMs: number[], lost: number]> = {
  "a late value": [[add, lacks, lacks, has], [3], 0],
  "a value that never arrives": [[add, lacks], [], 1],
  "a value that disappears": [[add, has, lacks], [], 1],
  "a value that nobody reads": [[lacks, add], [], 0],
  "an unacknowledged value": [[unsure, lacks, has, lacks, has], [1], 0],
  "an unacknowledged value that never arrives": [[unsure, lacks], [], 0],
  "an unacknowledged value that disappears": [[unsure, has, lacks], [], 1],
  "a refused value": [[{ ...add, status: "fail" }, lacks, has], [0], 0],
  "a read during the add": [[{ ...add, completedAt: 9 }, lacks], [], 0],
  "a read at the time of the reply": [
    [{ ...add, completedAt: 2 }, lacks],
    [],
    1,
  ],
  "a value that no read lacks": [[add, has], [0], 0],
  "an unacknowledged value that was read too early": [
    [has, unsure, has, lacks],
    [],
    1,
  ],
  "a read that ends first, on another node": [
    [unsure, { ...has, completedAt: 20 }, { ...has, node: "n2" }, lacks, has],
    [1],
    0,
  ],
  "reads that are listed out of order": [
    [add, { ...has, invokedAt: 8, completedAt: 9 }, lacks],
    [3],
    0,
  ],
  "a value that two nodes lack": [
    [add, lacks, { ...lacks, node: "n2" }, has],
    [3],
    0,
  ],
  "a slow read": [[add, { ...lacks, completedAt: 9 }, has], [1], 0],
  "a read before the add": [[has, add, lacks, has], [1], 0],
};

for (const [name, [steps, latenciesMs, lost]] of Object.entries(CASES)) {
  Deno.test(`propagation: ${name}`, () =>
    assertEquals(measurePropagation(historyOf(steps)), { latenciesMs, lost }));
}

Deno.test("propagation: a value is stale from exactly 1 ms on", () => {
  const { values } = computeSetFigures(historyOf([
    { ...add, completedAt: 7.2 },
    { ...add, value: 1, completedAt: 7.201 },
    { ...add, value: 2 },
    { ...lacks, invokedAt: 8.2, completedAt: 9 },
    { ...has, result: [0, 1], invokedAt: 10, completedAt: 11 },
  ]));
  assertEquals(values, { stable: 2, stale: 1, lost: 1 });
});
