/** The record through which a test sees a node's callbacks. */
import { assert, assertEquals } from "@std/assert";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { watchCallbacks } from "../../../lib/tools/runner/callback_watch.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const EXERCISE = { workload: "callbacks" };
const time = { nowUs: () => 7000 };

test("only a test of the exercise is watched, and without a folder only through its log", () => {
  const cwd = join(temporaryFolder(), "nodes");
  assertEquals(watchCallbacks({ workload: "echo" }, { cwd, time }), undefined);
  assertEquals(watchCallbacks(EXERCISE, { time })?.probe, undefined);
});

test("a call's line may stand anywhere in a line of the log, but must be complete", () => {
  const { onLog, read } = watchCallbacks(EXERCISE, { time })!;
  onLog("n1", "12:00 INFO gyre-callback(4) gyre-callback(51) gyre-callback(6");
  onLog("n1", "print(`gyre-callback(${id})`); callback(8)");
  const call = { kind: "logged-call" as const, node: "n1", atMs: 7 };
  assertEquals(read(), [{ ...call, msgId: 4 }, { ...call, msgId: 51 }]);
});

test("a node loads the watch, and its record counts only as far as it is complete", () => {
  const { probe, read } = watchCallbacks(EXERCISE, {
    cwd: join(temporaryFolder(), "nodes"),
    time,
  })!;
  const { GYRE_CALLBACKS: path = "", PYTHONPATH = "", KEPT } = probe!.variables(
    { KEPT: "1" },
  );
  assert(existsSync(join(PYTHONPATH, "_gyre_callbacks")) && existsSync(path));
  assertEquals(
    [KEPT, probe!.takes("a line of the log"), read()],
    ["1", false, []],
  );

  const event = {
    kind: "rpc" as const,
    operation: 1,
    callback: 1,
    atMs: 0,
    oldestId: null,
  };
  const line = `${JSON.stringify(event)}\n`;
  writeFileSync(path, `${line}{"kind": "ca`);
  assertEquals(read(), [event]);
  writeFileSync(path, `{"kind": "ca${line}${line}`);
  assertEquals(read(), []);
  rmSync(path);
  assertEquals(read(), []);
});
