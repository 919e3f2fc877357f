/** Estimates when input arrived. */
import { assert, assertEquals } from "@std/assert";
import { ArrivalTimes } from "../../../lib/core/stdio/arrivals.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";

/** Precision of an arrival time, in ms: two checks and a late timer. */
const TOLERANCE_MS = 450;
const FULL_PIPE = 65_536;

function setUp(isWatching = true) {
  const clock = new VirtualClock();
  const arrivals = new ArrivalTimes({
    now: () => clock.now(),
    setTimer: (fn, delayMs) => clock.setTimer(fn, delayMs),
    afterMicrotasks: (fn) => fn(),
    onNextTurn: (fn) => fn(),
  });
  if (isWatching) arrivals.startChecks();
  arrivals.beginRead();
  /** Ends the current read and begins the next one; returns when its input became readable. */
  function read(bytes: number): number {
    const readableAt = arrivals.endRead(bytes, clock.now());
    arrivals.beginRead();
    return readableAt;
  }
  return { clock, arrivals, read };
}

Deno.test("input of an idle process has the time of its read", () => {
  const { clock, read } = setUp();
  for (const ms of [60_000, 1, 399, 401, 60_000]) {
    clock.advance(ms);
    assertEquals(read(100), clock.now());
  }
});

Deno.test("the first input has the time of its read, however long the process has waited", () => {
  const { clock, read } = setUp(false);
  clock.advance(60_000);
  assertEquals(read(FULL_PIPE), clock.now());
});

for (const first of ["read", "timer"]) {
  Deno.test(`input found after a process was stopped has the time before the stop (${first} first)`, () => {
    const { clock, read } = setUp();
    clock.advance(60_100);
    const stoppedAt = clock.now();
    clock.busy(7000); // no timer fires
    if (first === "timer") clock.advance(0);
    const readableAt = read(100);
    assert(readableAt <= stoppedAt, `${readableAt}`);
    assert(readableAt > stoppedAt - TOLERANCE_MS, `${readableAt}`);
    assertEquals(read(100), clock.now());
  });
}

Deno.test("input after a full pipe has the same time for 1 s, or until a gap", () => {
  for (const gapMs of [1, 30]) {
    const { clock, read } = setUp();
    clock.advance(1000);
    clock.busy(7000);
    const readableAt = read(FULL_PIPE);
    assert(readableAt <= 1000);
    let oldForMs = 0;
    for (let ms = gapMs; ms < 2000; ms += gapMs) {
      clock.advance(gapMs);
      if (read(100) !== readableAt) break;
      oldForMs = ms;
    }
    assertEquals(oldForMs, gapMs === 1 ? 1000 : 0);
  }
});

Deno.test("input that arrives while a handler computes has the time of the previous read", () => {
  const { clock, read } = setUp();
  clock.advance(100);
  read(100);
  clock.busy(3000);
  assertEquals(read(100), 100);
});

Deno.test("stop removes the timer", () => {
  const { clock, arrivals } = setUp();
  clock.advance(1000);
  arrivals.stop();
  assertEquals(clock.timers, 0);
});

Deno.test("a check proves the input empty only if one read has waited since the previous check", () => {
  const { clock, arrivals, read } = setUp();
  clock.advance(300);
  read(1);
  clock.advance(100);
  clock.busy(1000);
  assertEquals(arrivals.endRead(1, clock.now()), 300);
  clock.advance(1000); // no read waits
  arrivals.beginRead();
  assertEquals(read(1), 1400);
});

Deno.test("a stop counts above 450 ms, and an overflow from 48 KiB until a gap above 20 ms", () => {
  const { clock, read } = setUp();
  function readAfter(ms: number) {
    clock.busy(ms);
    return read(48 * 1024);
  }
  assertEquals([451, 20, 21, 450].map(readAfter), [0, 0, 492, 942]);
});
