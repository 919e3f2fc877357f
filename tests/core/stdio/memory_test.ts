/** Garbage collection of an idle process, in virtual time with simulated memory usage. */
import { assertEquals } from "@std/assert";
import { IdleCollector } from "../../../lib/core/stdio/memory.ts";
import { VirtualClock } from "../../../lib/testing/unit/virtual_clock.ts";

const MIB = 1024 * 1024;

/** Creates a simulated process of 50 MiB that counts its garbage collections. */
function setUp() {
  const clock = new VirtualClock();
  const process = { rss: 50 * MIB, heapUsed: 10 * MIB, pending: 0 };
  let collections = 0;
  const memory = new IdleCollector(() => process.pending, {
    memoryUsage: () => process,
    collectGarbage: () => {
      collections++;
      process.rss = 50 * MIB;
      clock.advance(40);
      return Promise.resolve();
    },
    eventLoop: clock,
    now: () => clock.now(),
  });
  /** Handles some events, then lets a second pass; returns the number of collections. */
  async function runOneSecond(events: number): Promise<number> {
    for (let i = 0; i < events; i++) memory.recordActivity();
    clock.advance(1000);
    await new Promise((resolve) => setTimeout(resolve, 0));
    return collections;
  }
  return { clock, process, memory, runOneSecond };
}

Deno.test("memory: a process that has grown is collected at up to 100 events per second", async () => {
  const { clock, process, runOneSecond } = setUp();
  process.rss = 100 * MIB;
  assertEquals(await runOneSecond(101), 0); // busy
  assertEquals(await runOneSecond(100), 1);
  assertEquals(clock.timers, 0);
});

Deno.test("memory: no collection with little garbage, a large heap or many pending RPCs", async () => {
  const { process, runOneSecond } = setUp();
  process.rss = 61 * MIB;
  assertEquals(await runOneSecond(1), 0);
  process.rss = 300 * MIB;
  process.pending = 1001;
  assertEquals(await runOneSecond(1), 0);
  process.pending = 0;
  process.heapUsed = 129 * MIB;
  assertEquals(await runOneSecond(1), 0);
  process.heapUsed = 10 * MIB;
  assertEquals(await runOneSecond(1), 1);
});

Deno.test("memory: the pause between collections is 100 times the duration of the last one", async () => {
  const { clock, process, memory, runOneSecond } = setUp();
  process.rss = 100 * MIB;
  assertEquals(await runOneSecond(1), 1); // takes 40 ms
  process.rss = 100 * MIB;
  assertEquals(await runOneSecond(1), 1);
  for (let i = 0; i < 2; i++) assertEquals(await runOneSecond(0), 1);
  assertEquals(await runOneSecond(0), 2);
  memory.recordActivity();
  memory.stop();
  assertEquals(clock.timers, 0);
});

Deno.test("memory: a large heap is collected if it is the garbage of RPCs that have ended", async () => {
  const { process, runOneSecond } = setUp();
  Object.assign(process, { rss: 300 * MIB, heapUsed: 250 * MIB, pending: 1e6 });
  assertEquals(await runOneSecond(1), 0);
  process.pending = 0;
  assertEquals(await runOneSecond(1), 1);
});
