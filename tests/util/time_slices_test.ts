import { assertEquals } from "@std/assert";
import { nextMacrotask } from "../../lib/testing/unit/macrotask.ts";
import { VirtualClock } from "../../lib/testing/unit/virtual_clock.ts";
import { runInTimeSlices, TimeSlice } from "../../lib/util/time_slices.ts";

Deno.test("a slice allows its first step, however late that is", () => {
  const clock = new VirtualClock();
  const slice = new TimeSlice(clock);
  clock.busy(10);
  assertEquals([slice.tryStartStep(), slice.tryStartStep()], [true, false]);
});

Deno.test("work continues in another turn after 2 ms, until it is done", () => {
  const clock = new VirtualClock();
  const events: string[] = [];
  function step(): boolean {
    clock.busy(1);
    return events.push("step") < 3;
  }
  runInTimeSlices(clock, step, () => events.push("done"));
  assertEquals(events, ["step", "step"]);
  clock.advance(0);
  assertEquals(events, ["step", "step", "step", "done"]);
});

Deno.test("code that waits for promises runs after eight steps, within the slice", async () => {
  let steps = 0;
  const seen = Promise.resolve().then(() => steps);
  runInTimeSlices(new VirtualClock(), () => ++steps < 20);
  await nextMacrotask();
  assertEquals([await seen, steps], [8, 20]);
});
