/** Finding the runtimes of real processes. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import process from "node:process";
import {
  findBusyPrinters,
  signalRuntimes,
} from "../../../lib/tools/process/stack_signals.ts";
import type { ProcessTree } from "../../../lib/tools/system/interface.ts";
import { system } from "../../../lib/tools/system/system.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { folderWith } from "../../support/languages/fakes.ts";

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

test("a signal goes to the chosen thread, and counts only if it arrives", async () => {
  const path = join(folderWith({ node1: "go:buildid" }), "node1");
  const tree: ProcessTree = {
    programs: () => [[5_000_001, path]],
    signal() {},
    release() {},
  };
  const ask = (hasSignals: boolean, thread: number) => {
    using _system = replaced(system, { hasSignals });
    using _kill = replaced(process, {
      kill(pid) {
        if (pid !== 5_000_002) throw new Error("ESRCH");
        return true;
      },
    });
    return signalRuntimes(tree, "stacks", new Map([[5_000_001, thread]]));
  };
  assertEquals(
    [ask(true, 5_000_002), ask(true, 5_000_003), ask(false, 5_000_002)],
    [true, false, false],
  );
  assertEquals(await findBusyPrinters(tree), new Map());
});
