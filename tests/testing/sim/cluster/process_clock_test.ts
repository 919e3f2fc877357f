import { assert, assertEquals } from "@std/assert";
import { ProcessClock } from "../../../../lib/testing/sim/cluster/process_clock.ts";
import { FakeTime } from "./fakes.ts";

Deno.test("ProcessClock: jumps ahead by the time computed, and waits for the simulation", () => {
  const time = new FakeTime();
  const clock = new ProcessClock(time.nowUs);
  clock.addWorkTime(5);
  clock.endTurn();
  time.runTo(2000);
  clock.rate = 1;
  assertEquals([clock.nowMs, clock.arrivalMs, clock.isFree], [5, 2, false]);
  time.runTo(5000);
  assertEquals([clock.nowMs, clock.arrivalMs, clock.isFree], [5, 5, true]);
});

Deno.test("ProcessClock: a restart frees a busy process", () => {
  const clock = new ProcessClock(() => 0);
  clock.addWorkTime(5);
  clock.endTurn();
  clock.restart();
  assert(clock.isFree);
});

Deno.test("ProcessClock: a new rate applies from now on", () => {
  const time = new FakeTime();
  const clock = new ProcessClock(time.nowUs);
  time.runTo(1000);
  clock.rate = 2;
  time.runTo(2000);
  assertEquals(
    [clock.nowMs, clock.arrivalMs, clock.nextTurnUsAt(5000)],
    [3, 3, 3000],
  );
});

Deno.test("ProcessClock: `nextTurnUsAt` makes up for rounding", () => {
  const clock = new ProcessClock(() => 0);
  clock.rate = 0.7;
  assertEquals(clock.nextTurnUsAt(63), 91); // 90 * 0.7 is just below 63
});
