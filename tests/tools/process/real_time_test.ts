import { assert, assertEquals } from "@std/assert";
import { RealTime } from "../../../lib/tools/process/real_time.ts";
import { replaced } from "../../support/replaced.ts";
import { stopClock } from "../../support/stopped_clock.ts";

/** Ends the test if the promise never settles. */
const GIVE_UP_US = 30_000_000;

Deno.test("real time: promises settle although a call is always due, as with a busy WebAssembly program", async () => {
  const time = new RealTime();
  let hasGivenUp = false;
  const again = () => {
    hasGivenUp = time.nowUs() > GIVE_UP_US;
    if (!hasGivenUp) time.schedule(time.nowUs(), again);
  };
  again();
  await time.sleep(0);
  time.stop();
  assert(!hasGivenUp);
});

Deno.test("real time: one timer serves all calls, in order, and a stop cancels them", () => {
  using clock = stopClock();
  const timers = new Map<number, () => void>();
  using _ = replaced<object>(globalThis, {
    setTimeout: (fn: () => void, ms: number) => (timers.set(ms, fn), ms),
    clearTimeout: (ms: number) => timers.delete(ms),
  });
  const time = new RealTime();
  const calls: number[] = [];
  for (const us of [9000, 2500, 3000, 3001]) {
    time.schedule(us, () => calls.push(us));
  }
  time.schedule(2800, () => calls.push(0))();
  assertEquals([...timers.keys()], [3]);
  clock.skip(3);
  timers.get(3)!();
  assertEquals(
    [time.nowUs(), calls, [...timers.keys()]],
    [3000, [2500, 3000], [1]],
  );
  time.schedule(0, () => {});
  assertEquals([...timers.keys()], [0]);
  const fire = timers.get(0)!;
  time.stop();
  clock.skip(10);
  fire();
  assertEquals([calls.length, timers.size], [2, 0]);
});
