/** The record through which a test sees a node's callbacks. */
import { assert, assertEquals } from "@std/assert";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { watchCallbacks } from "../../../lib/tools/runner/callback_watch.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const EXERCISE = { workload: "callbacks" };

test("only a test of the exercise is watched, and only if it has a folder", () => {
  const cwd = join(temporaryFolder(), "nodes");
  assertEquals(watchCallbacks({ workload: "echo" }, { cwd }), undefined);
  assertEquals(watchCallbacks(EXERCISE, {}), undefined);
});

test("a node loads the watch, and its record counts only as far as it is complete", () => {
  const { probe, read } = watchCallbacks(EXERCISE, {
    cwd: join(temporaryFolder(), "nodes"),
  })!;
  const { GYRE_CALLBACKS: path = "", PYTHONPATH = "", KEPT } = probe!.variables(
    { KEPT: "1" },
  );
  assert(existsSync(join(PYTHONPATH, "_gyre_callbacks")) && existsSync(path));
  assertEquals([KEPT, probe!.takes("a line of the log"), read()], [
    "1",
    false,
    [],
  ]);

  const event = { kind: "rpc" as const, operation: 1, oldestId: null };
  const line = `${JSON.stringify(event)}\n`;
  writeFileSync(path, `${line}{"kind": "ca`);
  assertEquals(read(), [event]);
  writeFileSync(path, `{"kind": "ca${line}${line}`);
  assertEquals(read(), []);
  rmSync(path);
  assertEquals(read(), []);
});
