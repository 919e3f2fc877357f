import { assert, assertEquals } from "@std/assert";
import {
  computeQuartiles,
  findSteadyInterval,
  isSentRightAfter,
  measureGaps,
} from "../../../../lib/testing/causes/detectors/intervals.ts";
import { createMessage } from "../../../support/explain/scripted_run.ts";

const sentAt = (...times: number[]) =>
  times.map((sentMs) => createMessage({}, { sentMs }));

Deno.test("quartiles are taken from the sorted numbers", () => {
  assertEquals(computeQuartiles([10, 1, 9, 2]), {
    lower: 2,
    median: 9,
    upper: 10,
  });
});

Deno.test("an interval is steady if its gaps differ by less than a quarter", () => {
  assertEquals(measureGaps(sentAt(1, 3, 7)), [2, 4]);
  assertEquals(findSteadyInterval(sentAt(0, 100, 200, 324)), 100);
  assertEquals(findSteadyInterval(sentAt(0, 100, 200, 325)), undefined);
  assertEquals(findSteadyInterval(sentAt(0)), undefined);
});

Deno.test("a message reacts to its sender's input within 20 ms", () => {
  const input = createMessage({}, { dest: "n0", arrivedMs: 10 });
  assertEquals(
    sentAt(9, 10, 29, 30).map((message) => isSentRightAfter(message, input)),
    [false, true, true, false],
  );
  assert(!isSentRightAfter(createMessage(), createMessage()));
});
