/** The options of the challenges. */
import { assertEquals } from "@std/assert";
import {
  CHALLENGES,
  officialValue,
  workloadOf,
} from "../../../lib/testing/maelstrom/challenges.ts";

Deno.test("challenges: each has a title, a workload and a number of nodes", () => {
  const rows = [...CHALLENGES].map((
    [id, { title }],
  ) => [id, title, workloadOf(id), officialValue(id, "node-count")]);
  assertEquals(rows, [
    ["1", "echo", "echo", 1],
    ["2", "unique IDs", "unique-ids", 3],
    ["3a", "single-node broadcast", "broadcast", 1],
    ["3b", "multi-node broadcast", "broadcast", 5],
    ["3c", "fault-tolerant broadcast", "broadcast", 5],
    ["3d", "efficient broadcast", "broadcast", 25],
    ["3e", "efficient broadcast, part 2", "broadcast", 25],
    ["4", "grow-only counter", "g-counter", 3],
    ["5a", "single-node log", "kafka", 1],
    ["5b", "multi-node log", "kafka", 2],
    ["5c", "efficient log", "kafka", 2],
    ["6a", "single-node transactions", "txn-rw-register", 1],
    ["6b", "read uncommitted", "txn-rw-register", 2],
    ["6c", "read committed", "txn-rw-register", 2],
  ]);
});

Deno.test("challenges: only some have partitions, consistency models or goals of efficiency", () => {
  const withOption = (option: string) =>
    [...CHALLENGES].filter(([, { options }]) => options.includes(option)).map((
      [id],
    ) => id);
  assertEquals(withOption("--nemesis partition"), ["2", "3c", "4", "6b", "6c"]);
  assertEquals(withOption("read-uncommitted"), ["6a", "6b"]);
  assertEquals(withOption("read-committed"), ["6c"]);
  assertEquals(CHALLENGES.get("3d")?.limits, {
    messagesPerOperation: 30,
    medianLatencyMs: 400,
    maximumLatencyMs: 600,
  });
  assertEquals(CHALLENGES.get("3e")?.limits, {
    messagesPerOperation: 20,
    medianLatencyMs: 1000,
    maximumLatencyMs: 2000,
  });
  assertEquals(CHALLENGES.get("5c")?.showsServiceRequestCount, true);
});

Deno.test("challenges: an unknown challenge or an absent option has no value", () => {
  assertEquals(workloadOf("7"), undefined);
  assertEquals(officialValue("1", "rate"), NaN);
});
