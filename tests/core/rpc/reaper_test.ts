import { assert, assertEquals } from "@std/assert";
import fc from "../../support/fast_check.ts";
import { PendingRpcs } from "../../../lib/core/rpc/pending_rpcs.ts";
import { Reaper } from "../../../lib/core/rpc/reaper.ts";
import type { ReapReport } from "../../../lib/core/rpc/rpc_stats.ts";
import { TimeoutErrors } from "../../../lib/core/rpc/timeout_errors.ts";
import { nextMacrotask } from "../../../lib/testing/unit/macrotask.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";

/** Creates a reaper with a virtual clock and records its reports. */
function setUp(
  options: {
    intervalMs?: number;
    caughtUp?: (lateMs: number) => Promise<void> | undefined;
  } = {},
) {
  const clock = new VirtualClock();
  const pending = new PendingRpcs(Infinity, (error) => {
    throw error;
  });
  const reports: ReapReport[] = [];
  const reaper = new Reaper({
    pending,
    clock,
    intervalMs: options.intervalMs,
    graceMs: 2000,
    report: (report) => reports.push(report),
    afterInput: (lateMs, then) =>
      options.caughtUp?.(lateMs)?.then(then) ?? then(),
  });
  let nextId = 0;
  const timedOut: { id: number; at: number }[] = [];
  function register(
    timeoutMs: number,
    then?: (error: unknown) => void,
  ): number {
    const id = nextId++;
    pending.register(id, "n2", clock.now(), timeoutMs, (error) => {
      timedOut.push({ id, at: clock.now() });
      then?.(error);
    });
    reaper.update();
    return id;
  }
  function settle(id: number): void {
    pending.settle({
      src: "n2",
      dest: "n1",
      body: { type: "ok", in_reply_to: id },
    });
    reaper.update();
  }
  const advance = (ms: number) => clock.advanceSettled(ms, nextMacrotask);
  return {
    advance,
    clock,
    pending,
    reaper,
    reports,
    register,
    settle,
    timedOut,
  };
}

Deno.test("RPCs are reaped at their deadline, and a report has their count, age and the remaining number", () => {
  const { clock, register, reports, timedOut } = setUp();
  register(100);
  clock.advance(30);
  register(70);
  register(500);
  clock.advance(69);
  assertEquals(timedOut, []);
  clock.advance(1);
  assertEquals(timedOut, [{ id: 0, at: 100 }, { id: 1, at: 100 }]);
  assertEquals(reports, [{ count: 2, oldestAgeMs: 100, remaining: 1 }]);
});

Deno.test("the reaper has one timer, only while RPCs are pending", () => {
  const { clock, register, settle, reports } = setUp();
  assertEquals(clock.timers, 0);
  const first = register(100);
  register(200);
  register(50);
  assertEquals(clock.timers, 1);
  clock.advance(50);
  assertEquals(reports.length, 1);
  assertEquals(clock.timers, 1);
  settle(first);
  clock.advance(100); // its timer fires without effect and is set to the next deadline
  assertEquals(reports.length, 1);
  settle(1);
  assertEquals(clock.timers, 0);
});

Deno.test("an RPC with a fractional deadline is not reaped early", () => {
  const { clock, register, timedOut } = setUp();
  clock.busy(0.25);
  register(1.5);
  clock.advance(1.74);
  assertEquals(timedOut, []);
  clock.advance(0.5);
  assertEquals(timedOut.length, 1);
});

Deno.test("with `intervalMs`, RPCs are reaped at that interval, only while some are pending", () => {
  const { clock, register, reports, timedOut } = setUp({ intervalMs: 500 });
  assertEquals(clock.timers, 0);
  register(100);
  register(600);
  assertEquals(clock.timers, 1);
  clock.advance(499);
  assertEquals(timedOut, []);
  clock.advance(1);
  assertEquals(reports, [{ count: 1, oldestAgeMs: 500, remaining: 1 }]);
  clock.advance(500);
  assertEquals(reports[1], { count: 1, oldestAgeMs: 1000, remaining: 0 });
  assertEquals(clock.timers, 0);
});

Deno.test("readable input is handled before RPCs are reaped", async () => {
  const handled = Promise.withResolvers<void>();
  const { clock, register, settle, timedOut, pending } = setUp({
    caughtUp: () => handled.promise,
  });
  const id = register(100);
  register(100);
  clock.advance(150);
  assertEquals(timedOut, []);
  settle(id);
  handled.resolve();
  await handled.promise;
  assertEquals(timedOut, [{ id: 0, at: 150 }, { id: 1, at: 150 }]); // id 0 by its reply
  assertEquals(pending.stats().reaped, 1);
});

Deno.test("`caughtUp` gets the delay of the reaper's timer", () => {
  for (const intervalMs of [undefined, 100]) {
    const late: number[] = [];
    const { clock, register } = setUp({
      ...(intervalMs ? { intervalMs } : {}),
      caughtUp: (lateMs) => void late.push(lateMs),
    });
    register(100);
    clock.advance(100);
    register(50);
    register(100);
    clock.busy(130);
    clock.advance(0);
    assertEquals(late, [0, intervalMs ? 30 : 80]);
  }
});

Deno.test("RPCs that become due while input is handled are reaped after another check for input", async () => {
  const handled = [
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
  ];
  const late: number[] = [];
  const { clock, register, timedOut } = setUp({
    caughtUp: (lateMs) => handled[late.push(lateMs) - 1]!.promise,
  });
  register(100);
  register(120);
  clock.advance(130); // due are the RPCs at 100
  handled[0]!.resolve();
  await handled[0]!.promise;
  assertEquals([timedOut.length, late], [1, [0]]);
  clock.advance(0);
  assertEquals(late, [0, 0]); // its timer was set at 130, to fire at once: it was not late
  handled[1]!.resolve();
  await handled[1]!.promise;
  assertEquals(timedOut.length, 2);
});

Deno.test("continuous input delays a timeout by at most `graceMs`", () => {
  const { clock, register, timedOut } = setUp({
    caughtUp: () => new Promise(() => {}),
  });
  register(100);
  clock.advance(2099);
  assertEquals(timedOut, []);
  clock.advance(1);
  assertEquals(timedOut, [{ id: 0, at: 2100 }]);
  assertEquals(clock.timers, 0);
});

for (const intervalMs of [undefined, 500]) {
  Deno.test(`under continuous input, each RPC waits \`graceMs\` from its own deadline (interval: ${intervalMs})`, async () => {
    const { advance, register, timedOut } = setUp({
      ...(intervalMs ? { intervalMs } : {}),
      caughtUp: () => new Promise(() => {}),
    });
    const deadlines = [500, 501, 900, 2400, 2600, 5000];
    for (const deadline of deadlines) register(deadline);
    await advance(10_000);
    assertEquals(timedOut.length, deadlines.length);
    for (const { id, at } of timedOut) {
      const lateMs = at - deadlines[id]!;
      assert(lateMs >= 2000, `${id}: ${lateMs}`);
      assert(lateMs <= 2020 + (intervalMs ?? 0), `${id}: ${lateMs}`);
    }
  });
}

Deno.test("a process that was stopped for longer than `graceMs` reads its input before it reaps", () => {
  for (const stoppedAt of [50, 100]) { // before the first reap, and while it waits
    const { clock, register, settle, pending } = setUp({
      caughtUp: () => new Promise(() => {}),
    });
    register(100);
    const id = register(110);
    clock.advance(stoppedAt);
    clock.busy(5000);
    clock.advance(10);
    settle(id);
    assertEquals(pending.stats().replied, 1);
  }
});

Deno.test("a long reap runs in time slices of 2 ms and reports once", async () => {
  const { advance, clock, register, reports, timedOut } = setUp();
  for (let i = 0; i < 100; i++) register(10, () => clock.busy(0.0625));
  const turns: number[] = [];
  const setTimer = clock.setTimer.bind(clock);
  clock.setTimer = (fn, delayMs) =>
    setTimer(() => {
      turns.push(timedOut.length);
      fn();
    }, delayMs);
  await advance(30);
  assertEquals(
    timedOut.map(({ id }) => id),
    Array.from({ length: 100 }, (_, id) => id),
  );
  assertEquals(turns, [32, 64, 96]); // 2 ms each
  assertEquals(timedOut.at(-1)!.at, 10 + 99 * 0.0625); // without pauses
  const oldestAgeMs = 10 + 99 * 0.0625; // when the last was reaped
  assertEquals(reports, [{ count: 100, oldestAgeMs, remaining: 0 }]);
});

Deno.test("input that arrives between two time slices is handled before the next slice", async () => {
  let handled: PromiseWithResolvers<void> | undefined;
  const { advance, clock, register, settle, pending } = setUp({
    caughtUp: () => handled?.promise,
  });
  for (let i = 0; i < 99; i++) register(10, () => clock.busy(0.0625));
  const last = register(10);
  await advance(10);
  assertEquals(pending.stats().reaped, 32); // a slice
  handled = Promise.withResolvers();
  await advance(50);
  assertEquals(pending.stats().reaped, 32);
  settle(last);
  handled.resolve();
  await handled.promise;
  handled = undefined;
  await advance(50);
  const { reaped, replied } = pending.stats();
  assertEquals([reaped, replied], [99, 1]);
});

Deno.test("`graceMs` limits the wait for input per reap, not per time slice", () => {
  const { clock, register, timedOut } = setUp({
    caughtUp: () => new Promise(() => {}),
  });
  for (let i = 0; i < 5; i++) register(100, () => clock.busy(3));
  clock.advance(2100);
  assertEquals(timedOut.length, 1); // 3 ms: a slice
  clock.advance(0);
  assertEquals(timedOut.length, 2);
  clock.advance(12);
  assertEquals(timedOut.length, 5);
});

Deno.test("`oldestAgeMs` is the highest age of all time slices of a reap", () => {
  const { clock, register, reports } = setUp();
  const slow = () => clock.busy(5); // takes a whole time slice
  register(60, slow);
  clock.busy(45);
  register(5, slow);
  clock.busy(20);
  register(5, slow);
  clock.busy(35);
  clock.advance(0); // 100: all are due
  clock.advance(20);
  assertEquals(reports, [{ count: 3, oldestAgeMs: 105, remaining: 0 }]);
});

Deno.test("with `intervalMs`, reaping continues after a reap of several time slices", async () => {
  const { advance, clock, register, timedOut } = setUp({ intervalMs: 500 });
  for (let i = 0; i < 100; i++) register(10, () => clock.busy(0.0625));
  register(800);
  await advance(500);
  await advance(20); // the time slices
  assertEquals([timedOut.length, clock.timers], [100, 1]);
  await advance(500);
  assertEquals(timedOut.length, 101);
});

Deno.test("stop during a reap ends it and removes the timer", async () => {
  const handled = Promise.withResolvers<void>();
  const { clock, register, reaper, timedOut } = setUp({
    caughtUp: () => handled.promise,
  });
  register(100);
  clock.advance(100);
  reaper.stop();
  handled.resolve();
  await handled.promise;
  register(100);
  clock.advance(5000);
  assertEquals([timedOut, clock.timers], [[], 0]);
});

Deno.test("after stop, new RPCs set no timer", () => {
  const { clock, register, reaper, timedOut } = setUp();
  reaper.stop();
  register(100);
  clock.advance(5000);
  assertEquals([timedOut, clock.timers], [[], 0]);
});

Deno.test("stop removes the timer, also between two time slices, and reports what was reaped", () => {
  for (const [stoppedAt, counts] of [[5, []], [10, [1]]] as const) {
    const { clock, register, reaper, reports } = setUp();
    register(10, () => clock.busy(3)); // a whole time slice
    register(10);
    clock.advance(stoppedAt);
    reaper.stop();
    assertEquals(
      [reports.map(({ count }) => count), clock.timers],
      [counts, 0],
    );
  }
});

Deno.test("a callback that stops the reaper is the last one, and is reported", () => {
  const { clock, register, reaper, reports, timedOut } = setUp();
  register(10, () => reaper.stop());
  register(10);
  clock.advance(10);
  register(10);
  assertEquals([timedOut.length, clock.timers], [1, 0]);
  assertEquals(reports, [{ count: 1, oldestAgeMs: 10, remaining: 1 }]);
});

Deno.test("a stop during the check for input leaves no timer", () => {
  const { clock, register, reaper } = setUp({
    caughtUp: () => new Promise(() => reaper.stop()),
  });
  register(10);
  clock.advance(10);
  assertEquals(clock.timers, 0);
});

Deno.test("RPCs whose deadlines are not earlier leave the timer alone", () => {
  for (const options of [{}, { intervalMs: 500 }]) {
    const { clock, register } = setUp(options);
    register(100);
    clock.setTimer = () => {
      throw new Error("the timer was set again");
    };
    register(100);
    register(200);
    assertEquals(clock.timers, 1);
  }
});

Deno.test("a timer whose RPC was answered doesn't look for input", () => {
  let looks = 0;
  const { clock, register, settle, reaper } = setUp({
    caughtUp: () => void looks++,
  });
  const id = register(100);
  register(200);
  settle(id);
  clock.advance(100);
  assertEquals([looks, reaper.wakesAt], [0, 200]);
});

Deno.test("if the unread input answers all due RPCs, nothing expires and nothing is reported", () => {
  const { clock, register, settle, reports, pending } = setUp({
    caughtUp: () => void settle(0),
  });
  register(100);
  register(200);
  clock.advance(100);
  assertEquals([pending.size, reports], [1, []]);
});

Deno.test("the grace period of a stopped process starts when it wakes", () => {
  const { clock, register, timedOut } = setUp({
    caughtUp: () => new Promise(() => {}),
  });
  register(100);
  clock.busy(5000);
  clock.advance(3000);
  assertEquals(timedOut, [{ id: 0, at: 7000 }]);
});

Deno.test("the grace period starts at the deadline if the previous reap lasted until then", () => {
  const { clock, register, timedOut } = setUp({
    intervalMs: 500,
    caughtUp: () => new Promise(() => {}),
  });
  register(500);
  register(2500);
  clock.advance(6000);
  assertEquals(timedOut, [{ id: 0, at: 2500 }, { id: 1, at: 4500 }]);
});

Deno.test("each time slice looks for input with its timer's delay, until the grace period is over", () => {
  const late: number[] = [];
  const { clock, register, timedOut } = setUp({
    caughtUp: (lateMs) => void late.push(lateMs),
  });
  register(10, () => clock.busy(3));
  register(10, () => clock.busy(1990));
  register(10);
  clock.advance(10);
  clock.busy(7);
  clock.advance(3000);
  assertEquals([late, timedOut.map(({ at }) => at)], [[0, 7], [10, 20, 2010]]);
});

Deno.test("a reap that found no unread input has no timer for its grace period", async () => {
  const { advance, clock, register } = setUp();
  const timers = new Set<number>();
  for (let i = 0; i < 20; i++) register(10, () => timers.add(clock.timers));
  await advance(10);
  assertEquals([...timers], [0]);
});

Deno.test("property: RPCs are reaped within 1 ms after their deadline, with at most one timer", async () => {
  const step = fc.oneof(
    fc.record({ timeoutMs: fc.double({ min: 1, max: 50, noNaN: true }) }),
    fc.record({ advance: fc.double({ min: 0, max: 20, noNaN: true }) }),
    fc.record({ settle: fc.nat() }),
  );
  await fc.assert(
    fc.property(
      fc.array(step, { maxLength: 100, size: "max" }),
      async (steps) => {
        const { advance, clock, pending, register, settle } = setUp();
        const open = new Set<number>();
        let settling = false;
        for (const step of steps) {
          if ("timeoutMs" in step) {
            const deadline = clock.now() + step.timeoutMs;
            const id = register(step.timeoutMs, () => {
              const lateMs = clock.now() - deadline;
              assert(settling || (lateMs >= 0 && lateMs < 1.001), `${lateMs}`);
              open.delete(id);
            });
            open.add(id);
          } else if ("advance" in step) await advance(step.advance);
          else if (open.size > 0) {
            settling = true;
            settle([...open][step.settle % open.size]!);
            settling = false;
          }
          assertEquals(pending.size, open.size);
          assertEquals(clock.timers, pending.size === 0 ? 0 : 1);
        }
      },
    ),
  );
});

Deno.test("up to 100 timeout errors are kept for the next reap", async () => {
  const { advance, clock, register } = setUp();
  /** Reaps RPCs with different timeouts at once, and returns the first error. */
  async function reap(count: number) {
    const errors: unknown[] = [];
    for (let ms = 1; ms <= count; ms++) {
      register(ms, (error) => errors.push(error));
    }
    clock.busy(count);
    await advance(0);
    assertEquals(errors.length, count);
    return errors[0];
  }
  const kept = await reap(100);
  assert(await reap(101) === kept);
  const renewed = await reap(1);
  assert(renewed !== kept);
  assert(await reap(1) === renewed);
});

Deno.test("up to 10,000 timeout errors are kept during a reap", () => {
  const errors = new TimeoutErrors();
  const first = errors.get("n1", 5);
  for (let n = 2; n <= 10_000; n++) errors.get(`n${n}`, 5);
  assert(errors.get("n1", 5) === first);
  errors.get("one more", 5);
  assert(errors.get("n1", 5) !== first);
});

Deno.test("a new RPC starts no second reap while one waits for input", () => {
  let waits = 0;
  const { clock, register } = setUp({
    caughtUp: () => new Promise(() => waits++),
  });
  register(100);
  clock.advance(100);
  register(10);
  clock.advance(50);
  assertEquals(waits, 1);
});

Deno.test("input that is read after its reap has given up doesn't end the next reap's wait", async () => {
  const reads: (() => void)[] = [];
  const { advance, register, timedOut } = setUp({
    caughtUp: () => new Promise((resolve) => reads.push(resolve)),
  });
  register(100);
  register(3000);
  await advance(3000);
  reads[0]!();
  await advance(1);
  assertEquals([reads.length, timedOut.length], [2, 1]);
  reads[1]!();
  await advance(0);
  assertEquals(timedOut.length, 2);
});

Deno.test("a reaper that is stopped while its slice runs out leaves no timer", async () => {
  const { clock, reaper, register } = setUp();
  const stopSoon = () =>
    Promise.resolve().then(() => {
      clock.busy(5);
      reaper.stop();
    });
  register(100, stopSoon);
  for (let count = 0; count < 20; count++) register(100);
  clock.advance(100);
  await nextMacrotask();
  assertEquals(clock.timers, 0);
});
