import { assertEquals } from "@std/assert";
import {
  parseCpuTimes,
  rankIfBusy,
} from "../../../lib/tools/process/busy_threads.ts";

Deno.test("a thread's CPU time is that of the user and the system, whatever its name", () => {
  const line = (id: number, name: string) =>
    `${id} (${name}) R 1 2 3 4 5 6 7 8 9 10 ${id} 200 13 14\n`;
  assertEquals(
    [...parseCpuTimes(line(17, "a) b") + line(18, "c"))],
    [[17, 2170], [18, 2180]],
  );
});

Deno.test("a process is busy if its threads have used 100 ms together, and the busiest comes first", () => {
  const rank = (ms: number) =>
    rankIfBusy(new Map([[1, 900]]), new Map([[1, 930], [2, ms], [3, 20]]));
  assertEquals([rank(50), rank(49)], [[2, 1, 3], []]);
});
