import { assertEquals, assertThrows } from "@std/assert";
import {
  EndlessLoop,
  IN_REAL_TIME,
  Unsupported,
} from "../../../../lib/tools/process/guest.ts";
import {
  readStat,
  startTicks,
  Watchdog,
} from "../../../../lib/tools/process/native/watchdog.ts";
import { Kernel, PID } from "../../../support/process/fake_kernel.ts";
import { statLine } from "../../../support/process/fake_node.ts";

function watch(kernel: Kernel) {
  const watchdog = new Watchdog(PID);
  return (state: string, { cpuMs = 0, call = 202 } = {}) => {
    kernel.proc["100/task/100/stat"] = statLine(state, cpuMs);
    kernel.proc["100/syscall"] = `${call} 0x1 0x2`;
    return watchdog.tick();
  };
}

Deno.test("watchdog: a timer interrupts this thread every 10 ms, and stops send no SIGCHLD", () => {
  using kernel = new Kernel();
  const stop = startTicks();
  assertEquals(kernel.takeLog(), [
    "sigaction 50 39 0",
    "sigaction 17 39 65",
    "timer_create 1 50 4 42",
    "timer_settime 8 0 0 10000000 0 10000000",
  ]);
  stop();
  assertEquals(kernel.log, ["timer_delete 8"]);
});

Deno.test("watchdog: a thread may compute for 5 s of CPU time", () => {
  using kernel = new Kernel();
  const tick = watch(kernel);
  assertEquals(readStat("100"), { state: "", cpuMs: 0 });
  assertEquals(
    [tick("R", { cpuMs: 9000 }), tick("R", { cpuMs: 14_000, call: 1 })],
    [false, false],
  );
  const error = assertThrows(
    () => tick("R", { cpuMs: 14_020 }),
    EndlessLoop,
    "computes for 5 s without waiting",
  );
  assertEquals(
    error.nextStep,
    "Look for a loop that never ends, or test it in real time, with gyre test",
  );
});

Deno.test("watchdog: a thread may sleep for 199 ticks in a row, and a blocked write is reported", () => {
  using kernel = new Kernel();
  const tick = watch(kernel);
  for (const state of ["R", "D", "S"]) {
    for (let i = 0; i < 198; i++) tick("S");
    assertEquals(tick(state, { call: 1 }), state === "S");
  }
  const stepAfter = (command: string) => {
    kernel.proc["100/cmdline"] = command.replaceAll(" ", "\0");
    return assertThrows(
      () => tick("S"),
      Unsupported,
      "waits for something outside the node, in system call 202",
    ).nextStep;
  };
  assertEquals(
    stepAfter("/bin/cargo -q run"),
    "The waiting process is cargo run: build the program first, and name it with --bin",
  );
  assertEquals(stepAfter("/bin/cargo build"), IN_REAL_TIME);
});
