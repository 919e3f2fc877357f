/** The workload `lin-kv`. With two nodes, its clients are c4, c5, … */
import { assertEquals, assertThrows } from "@std/assert";
import { linKvWorkload } from "../../../../lib/testing/maelstrom/workloads/lin_kv.ts";
import { client, create, draws } from "../../../support/maelstrom/workloads.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";
import { assertNoProblems } from "../../../support/checkers/problems.ts";

Deno.test("lin-kv workload: a simulation draws a key, a kind of operation and its values", () => {
  assertEquals(
    [0, 0.5, 0.9].map((kind) =>
      linKvWorkload.generate(draws(0.5, kind, 0), 180, [])
    ),
    [
      { f: "read", key: 4 },
      { f: "write", key: 4, value: 0 },
      { f: "cas", key: 4, value: [0, 4] },
    ],
  );
});

Deno.test("lin-kv workload: clients wait for ten latencies, but at least 1 s", () => {
  assertEquals([99, 101].map((ms) => linKvWorkload.timeoutMs?.(ms)), [
    1000,
    1010,
  ]);
});

Deno.test("lin-kv workload: half of a group reads, and the clients of an incomplete one do both", () => {
  const test = create("lin-kv", { concurrency: 5 });
  const generate = (id: string, ...fractions: number[]) =>
    test.generate(draws(...fractions), 0, [], client(id));
  assertEquals(generate("c5"), { f: "read", key: 0 });
  assertEquals(generate("c6", 0, 0.33), { f: "write", key: 0, value: 0 });
  assertEquals(generate("c7", 0, 0.34), { f: "cas", key: 0, value: [0, 4] });
  assertEquals(generate("c8", 0.49), { f: "read", key: 1 });
  assertEquals(generate("c8", 0.5), { f: "cas", key: 1, value: [4, 4] });
  assertThrows(() => generate("c12"), RangeError, 'Unknown client "c12"');
});

Deno.test("lin-kv workload: a register lasts for 20 processes or 1,000 operations", () => {
  function countUses(last: Step): number {
    const test = create("lin-kv");
    const random = draws();
    const user = client("c4", last);
    const keys = Array.from(
      { length: 1002 },
      () => test.generate(random, 0, [], user).key,
    );
    const uses = keys.indexOf(1);
    assertEquals(keys[uses + 1], 1);
    return uses;
  }
  assertEquals(countUses({ f: "write", status: "info" }), 16);
  assertEquals(countUses({ f: "read", status: "info" }), 1000);
  assertEquals(countUses({ f: "write" }), 1000);
});

Deno.test("lin-kv workload: writes alone prove nothing, and a wrong null is only a hint", () => {
  const test = create("lin-kv");
  const history = historyOf([
    { f: "write", value: 1 },
    { f: "read", result: null },
  ]);
  assertEquals(test.missingEvidence?.(history.slice(0, 1)), "no-read");
  assertEquals(test.missingEvidence?.(history), undefined);
  assertEquals(
    test.summary!(history),
    "the history of 2 operations is linearizable",
  );
  assertNoProblems(test.check(history));
  const hints = test.checkForHints?.(history);
  assertEquals(hints?.[0]?.outcome, "fail");
  assertEquals(
    test.summary!(history, undefined, hints),
    "Maelstrom's checker accepts the history of 2 operations",
  );
});
