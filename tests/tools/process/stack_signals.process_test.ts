/** Finding the runtimes of real processes. */
import { assertEquals } from "@std/assert";
import process from "node:process";
import { signalRuntimes } from "../../../lib/tools/process/stack_signals.ts";
import { system } from "../../../lib/tools/system/system.ts";
import { test } from "../../support/permissions.ts";

test("an executable is read only for the first signal", {
  ignore: !system.hasSignals,
}, () => {
  const path = Deno.makeTempFileSync();
  Deno.writeTextFileSync(path, "go:buildid");
  const ask = (pid: number) =>
    signalRuntimes(
      { programs: () => [[pid, path]], signal() {}, release() {} },
      "stacks",
    );
  const signalled: number[] = [];
  const { kill } = process;
  process.kill = (pid) => (signalled.push(pid), true);
  try {
    ask(5_000_001);
    Deno.removeSync(path);
    ask(5_000_002);
  } finally {
    process.kill = kill;
  }
  assertEquals(signalled, [5_000_001, 5_000_002]);
});
