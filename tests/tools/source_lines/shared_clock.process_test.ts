/** The clock from which observers take the times of lines. */
import { assertEquals } from "@std/assert";
import {
  SharedClock,
  shiftLineTimes,
} from "../../../lib/tools/source_lines/shared_clock.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const folder = temporaryFolder();

test("shared clock: the file has the time that was last published, in ms", () => {
  const read = () => [
    ...new Float64Array(Deno.readFileSync(`${folder}/clock`).buffer),
  ];
  let nowUs = 0;
  const clock = new SharedClock(folder, { nowUs: () => nowUs }, false);
  nowUs = 1500;
  assertEquals(read(), [0]);
  clock.publish();
  clock.close();
  assertEquals(read(), [1.5]);
});

test("shared clock: times count from the first request, and the set-up's last moment is negative", () => {
  const lines = [
    { line: 1, count: 2, firstMs: 4, lastMs: 10 },
    { line: 2, count: 1, lastMs: 10.001 },
    { line: 3, count: 0 },
  ];
  const report = {
    runtime: "",
    stacks: [],
    writes: [],
    counts: [{ file: "a", lines }],
  };
  assertEquals(shiftLineTimes(report, 10_000).counts?.[0]?.lines, [
    { line: 1, count: 2, firstMs: -6, lastMs: -0.001 },
    { line: 2, count: 1, lastMs: 0.001 },
    { line: 3, count: 0 },
  ]);
});
