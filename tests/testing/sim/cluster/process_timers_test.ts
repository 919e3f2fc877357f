import { assertEquals } from "@std/assert";
import { ProcessTimers } from "../../../../lib/testing/sim/cluster/process_timers.ts";

Deno.test("ProcessTimers: a timer without a delay is immediate until it fires or is cancelled", () => {
  const timers = new ProcessTimers();
  const cancelFirst = timers.set(() => {}, 10, 0);
  const cancelSecond = timers.set(() => {}, 10, 0);
  const cancelDelayed = timers.set(() => {}, 10, 5);
  assertEquals([timers.size, timers.immediate], [3, 2]);
  timers.take()();
  assertEquals([timers.size, timers.immediate], [2, 1]);
  cancelFirst();
  cancelSecond();
  assertEquals([timers.nextTime, timers.immediate], [15, 0]);
  cancelDelayed();
  assertEquals([timers.size, timers.immediate], [0, 0]);
});
