/** The search for the most severe cycle of dependencies. */
import { assert, assertEquals } from "@std/assert";
import {
  type ConsistencyModel,
  prohibitedBy,
} from "../../../../lib/testing/checkers/consistency.ts";
import type { DependencyKind } from "../../../../lib/testing/checkers/txn/cycles.ts";
import { Dependencies } from "../../../../lib/testing/checkers/txn/dependencies.ts";
import { historyOf } from "../../../support/checkers/history.ts";

const ENTRIES = historyOf(Array.from({ length: 6 }, () => ({ f: "txn" })));

/** Names the cycles among edges such as "0 ww 1", with their sorted transactions. */
function findCycles(model: ConsistencyModel, ...edges: string[]): string[] {
  const dependencies = new Dependencies();
  for (const edge of edges) {
    const [source, kind, target] = edge.split(" ");
    const from = ENTRIES[Number(source)];
    const to = ENTRIES[Number(target)];
    assert(from && to);
    dependencies.add(kind as DependencyKind, from, to, "precedes", "7");
  }
  return dependencies.findCycles(ENTRIES.toReversed(), prohibitedBy([model]))
    .map(({ anomaly, problem }) =>
      `${anomaly}: ${problem.operations?.toSorted()}`
    );
}

Deno.test("cycles: snapshot isolation allows a cycle only with two anti-dependencies in a row", () => {
  assertEquals(
    findCycles(
      "snapshot-isolation",
      "0 ww 1",
      "1 rw 2",
      "2 wr 3",
      "3 wr 4",
      "4 rw 0",
    ),
    ["G-nonadjacent-item: 0,1,2,3,4"],
  );
  const adjacent = ["0 ww 1", "1 wr 2", "2 rw 3", "3 rw 0"];
  assertEquals(findCycles("snapshot-isolation", ...adjacent), []);
  assertEquals(findCycles("serializable", ...adjacent), ["G2-item: 0,1,2,3"]);
});

Deno.test("cycles: the first of the shortest cycles is reported", () => {
  assertEquals(
    findCycles(
      "serializable",
      "0 wr 1",
      "1 wr 2",
      "2 rw 0",
      "1 rw 0",
      "2 rw 1",
    ),
    ["G-single-item: 0,1"],
  );
});

Deno.test("cycles: an order in time doesn't merge separate cycles", () => {
  const edges = ["1 ww 0", "5 wr 4"];
  assertEquals(findCycles("strict-serializable", ...edges), [
    "G1c-realtime: 4,5",
    "G0-realtime: 0,1",
  ]);
  assertEquals(findCycles("strong-session-serializable", ...edges), [
    "G1c-process: 4,5",
    "G0-process: 0,1",
  ]);
});

Deno.test("cycles: a model that prohibits all of them has no separate check for lost updates", () => {
  assertEquals(
    prohibitedBy(["cursor-stability", "serializable"]).has("lost-update"),
    false,
  );
});
