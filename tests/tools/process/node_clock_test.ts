import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import {
  firstOfMonth,
  NodeClock,
} from "../../../lib/tools/process/node_clock.ts";

const UPTIME_NS = 1000e9;

Deno.test("a node's clock follows the test, but never goes back", () => {
  const clock = new NodeClock(5000);
  clock.advanceTo(7, 3);
  clock.advanceTo(6, 0);
  assertEquals(
    [clock.read(), clock.readWall()],
    [UPTIME_NS + 8012, 5_000_009_021n],
  );
  assertEquals(
    [clock.usAt(UPTIME_NS + 7000), clock.usAt(UPTIME_NS + 7001)],
    [7, 8],
  );
});

Deno.test("a wrong clock runs at its rate from the time of the fault, and only the wall clock jumps", () => {
  const clock = new NodeClock(5000);
  clock.set(10, { rate: 2, offsetMs: -1000 });
  clock.advanceTo(15, 0);
  assertEquals(
    [clock.ns, BigInt(clock.ns) + clock.wallOffsetNs],
    [UPTIME_NS + 20_000, 4_000_020_000n],
  );
  assertEquals(clock.usAt(UPTIME_NS + 30_000), 20);
});

Deno.test("virtual time starts on the first of a month", () => {
  match(firstOfMonth(), /^\d{4}-\d\d-01$/);
});
