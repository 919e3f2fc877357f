/** The operation at which a wrong sum began. */
import { assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import type { Stores } from "../../../lib/testing/explain/detectors/stores.ts";
import type { Subject } from "../../../lib/testing/explain/messages/subject.ts";
import { firstImbalance } from "../../../lib/tools/diagnosis/trail/sums.ts";
import { historyOf } from "../../testing/checkers/history.ts";

/** Each addition of 5 has an outcome, and changes the store. Returns the index of the blamed one. */
function blamed(
  ...additions: [status: HistoryEntry["status"], change: number][]
) {
  const history = historyOf(
    additions.map(([status], i) => ({
      f: "add",
      value: 5,
      status,
      completedAt: 2 * i + 1,
    })),
  );
  const writes = additions.map(([, change], i) => ({
    isStored: true,
    place: "sum",
    request: { src: "n0", sentMs: 2 * i },
    latest: { value: 100 },
    value: 100 + change,
  }));
  const table = { callsOf: () => writes };
  return firstImbalance(
    { problem: { check: "counter" }, history, table } as unknown as Subject,
    { accesses: [...writes, { place: "sum" }] } as unknown as Stores,
  )?.addition.index;
}

Deno.test("sums: the first addition after which the store stays wrong is blamed", () => {
  assertEquals(blamed(["ok", 5], ["ok", 4], ["ok", 3]), 1);
  assertEquals(blamed(["ok", 0], ["ok", 10], ["ok", 3]), 2);
});

Deno.test("sums: an addition that failed must not change the store", () => {
  assertEquals(blamed(["fail", 0], ["fail", 5]), 1);
});

Deno.test("sums: nothing is blamed from an unknown outcome on", () => {
  assertEquals(blamed(["ok", 5], ["info", 5], ["ok", 5]), undefined);
  assertEquals(blamed(["ok", 5], ["info", 0], ["ok", 10]), undefined);
  assertEquals(blamed(["ok", 4], ["info", 1]), 0);
});
