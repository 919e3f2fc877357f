import { availableParallelism } from "node:os";
import process from "node:process";
import { assertEquals } from "@std/assert";
import {
  judgeLoad,
  lacksMemory,
  type Load,
  measureCapacity,
  staysFree,
  usableCores,
} from "../../../lib/tools/process/capacity.ts";
import { cpuShare } from "../../../lib/tools/process/cpu_share.ts";
import { system } from "../../../lib/tools/system/system.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";

test({
  name: "a container's memory limits the processes that run at once",
  ignore: Deno.build.os !== "linux",
  fn() {
    const memory = { totalBytes: 480e6, freeBytes: () => 100e6 };
    assertEquals(measureCapacity(memory).processes, 10);
    assertEquals(lacksMemory(memory), true);
    assertEquals(lacksMemory({ ...memory, freeBytes: () => 400e6 }), false);
  },
});

test("open files limit the processes, too", () => {
  using _ = replaced(system, { maxOpenFiles: () => 104 });
  assertEquals(
    measureCapacity({ totalBytes: 1e12, freeBytes: () => 1e12 }).processes,
    10,
  );
});

test("a machine is full if a timer is late or memory is short, and otherwise free if a core is idle", () => {
  using _ = replaced(process, { platform: "linux" });
  const memory = (free: number) => ({ totalBytes: 8e9, freeBytes: () => free });
  assertEquals(
    [judgeLoad(65, 0.4, memory(1e9)), judgeLoad(65, 0.39, memory(1e9))],
    ["free", "busy"],
  );
  assertEquals(
    [judgeLoad(66, 9, memory(1e9)), judgeLoad(50, 9, memory(0.9e9))],
    ["full", "full"],
  );
  using _mac = replaced(process, { platform: "darwin" });
  assertEquals(lacksMemory(memory(0)), false);
});

test("a machine stays free if five of six samples are", async () => {
  const judge = (...loads: Load[]) =>
    staysFree({ load: () => Promise.resolve(loads.shift() ?? "free") });
  assertEquals(
    [await judge("full"), await judge("busy", "busy")],
    [true, false],
  );
});

test("outside Deno, the usable cores also respect a quota", () => {
  const share = cpuShare();
  using _quota = replaced(share, { quota: { cores: 0.5, usedMs: () => 0 } });
  assertEquals(usableCores(), availableParallelism());
  using _node = replaced<object>(process, { versions: {} });
  assertEquals(usableCores(), 1);
});
