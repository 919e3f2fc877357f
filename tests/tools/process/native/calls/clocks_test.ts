import { assertEquals } from "@std/assert";
import { GoMonitor } from "../../../../../lib/tools/process/native/go_monitor.ts";
import {
  A,
  B,
  FakeNode,
  START_NS,
  WALL_S,
} from "../../../../support/process/fake_node.ts";

const [REALTIME, MONOTONIC, REALTIME_COARSE, BOOTTIME] = [0, 1, 5, 7];
const [ABSOLUTE, EINTR] = [1, 4];

Deno.test("clocks: each reading shows the node's clock, and moves it", () => {
  using node = new FakeNode();
  const read = (
    clock: number,
  ) => [node.call("clock_gettime", clock, A), ...node.longs(A, 2)];
  assertEquals(read(MONOTONIC), [0, 1000, 1009]);
  assertEquals(read(REALTIME), [0, WALL_S, 2018]);
  assertEquals(read(REALTIME_COARSE), [0, WALL_S, 3027]);
  assertEquals(read(BOOTTIME), [0, 1000, 4036]);
  assertEquals(node.call("gettimeofday", A, node.put(B, 60)), 0);
  assertEquals([...node.longs(A, 2), ...node.longs(B, 1)], [WALL_S, 5, 0]);
  assertEquals([node.call("time", B), ...node.longs(B, 1)], [WALL_S, WALL_S]);
});

Deno.test("clocks: a sleep lasts at least the timer slack", () => {
  using node = new FakeNode();
  const sleep = node.wait("nanosleep", node.put(A, 2, 5), B);
  assertEquals(sleep.untilNs, START_NS + 2e9 + 5);
  assertEquals([sleep.finish("timeout"), node.longs(B, 2)], [0, [0, 0]]);
  assertEquals(
    node.wait("nanosleep", node.put(A, 0, 1)).untilNs,
    START_NS + 50_000,
  );
});

Deno.test("clocks: a signal ends a sleep, which reports the remaining time", () => {
  using node = new FakeNode();
  node.put(A, 2, 5);
  const sleeps = [
    node.wait("nanosleep", A, B),
    node.wait("clock_nanosleep", MONOTONIC, 0, A, B),
  ];
  node.clock.ns += 0.5e9;
  for (const sleep of sleeps) {
    node.put(B, 0, 0);
    assertEquals(
      [sleep.finish("signal"), node.longs(B, 2)],
      [-EINTR, [
        1,
        500_000_005,
      ]],
    );
  }
  node.clock.ns += 9e9;
  sleeps[0]!.finish("signal");
  assertEquals(node.longs(B, 2), [0, 0]);
});

Deno.test("clocks: an absolute sleep ends at that time of its own clock, and reports no remaining time", () => {
  using node = new FakeNode();
  const until = (clock: number, seconds: number) =>
    node.wait("clock_nanosleep", clock, ABSOLUTE, node.put(A, seconds, 7), B);
  assertEquals(until(REALTIME, WALL_S + 3).untilNs, START_NS + 3e9 + 7);
  assertEquals(until(MONOTONIC, 1004).untilNs, START_NS + 4e9 + 7);
  until(MONOTONIC, 1004).finish("signal");
  assertEquals(node.longs(B, 2), [0, 0]);
});

Deno.test("clocks: only the sleeps of Go's monitor are stretched", () => {
  using node = new FakeNode();
  node.main.process.goMonitor = new GoMonitor(1);
  assertEquals(
    node.wait("nanosleep", node.put(A, 0, 90_000)).untilNs,
    START_NS + 90_000,
  );
  assertEquals(
    node.wait("nanosleep", node.put(A, 0, 20_000)).untilNs,
    START_NS + 1e9,
  );
});

Deno.test("clocks: a thread that yields is marked for the scheduler", () => {
  using node = new FakeNode();
  assertEquals(node.main.hasYielded, false);
  assertEquals([node.call("sched_yield"), node.main.hasYielded], [0, true]);
});
