import { assertEquals } from "@std/assert";
import { ProcessTimers } from "../../../../lib/testing/sim/cluster/process_timers.ts";

Deno.test("ProcessTimers: a timer without a delay is immediate until it fires or is cancelled", () => {
  const timers = new ProcessTimers();
  const cancelFirst = timers.set(() => {}, 10, 0);
  const cancelSecond = timers.set(() => {}, 10, 0);
  const cancelDelayed = timers.set(() => {}, 10, 5);
  assertEquals([timers.size, timers.immediateCount], [3, 2]);
  timers.take()();
  assertEquals([timers.size, timers.immediateCount], [2, 1]);
  cancelFirst();
  cancelSecond();
  assertEquals([timers.nextTime, timers.immediateCount], [15, 0]);
  cancelDelayed();
  assertEquals([timers.size, timers.immediateCount], [0, 0]);
});
