/** The offsets of a client of the workload `kafka`. */
import { assertEquals } from "@std/assert";
import {
  raiseOffset,
  startOffsets,
} from "../../../../lib/testing/maelstrom/workloads/kafka_offsets.ts";

Deno.test("a log that is named like a property of all objects starts at offset 0", () => {
  const offsets = {};
  raiseOffset(offsets, "constructor", 3);
  assertEquals(Object.entries(offsets), [["constructor", 3]]);
  assertEquals(Object.entries(startOffsets(["toString"])), [["toString", 0]]);
});
