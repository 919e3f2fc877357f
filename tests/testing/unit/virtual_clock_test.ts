import { assertEquals } from "@std/assert";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";
import { MAX_DELAY_MS } from "../../../lib/util/clock.ts";

Deno.test("VirtualClock: `advance` fires the timers that are due, including the last", () => {
  const clock = new VirtualClock();
  const fired: number[] = [];
  for (const ms of [0, 5, 6, MAX_DELAY_MS]) {
    clock.setTimer(() => fired.push(clock.now()), ms);
  }
  clock.advance(5);
  assertEquals(fired, [0, 5]);
  clock.advance(3);
  assertEquals([fired, clock.now(), clock.timers], [[0, 5, 6], 8, 1]);
});

Deno.test("VirtualClock: a busy timer delays later ones, and time never goes back", () => {
  const clock = new VirtualClock();
  const fired: number[] = [];
  clock.setTimer(() => clock.busy(10), 1);
  clock.setTimer(() => fired.push(clock.now()), 2);
  clock.advance(3);
  assertEquals([fired, clock.now()], [[11], 11]);
});

Deno.test("VirtualClock: `fireNext(Infinity)` does nothing once no timer is left", () => {
  const clock = new VirtualClock();
  clock.setTimer(() => {}, 5);
  assertEquals(clock.fireNext(Infinity), true);
  assertEquals(clock.fireNext(Infinity), false);
  assertEquals(clock.now(), 5);
});
