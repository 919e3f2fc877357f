/** The record of a run that has no results yet. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import {
  markFinished,
  markRunning,
  readUnfinished,
  RUNNING_FILE,
} from "../../../../lib/tools/report/store/running.ts";
import { outcome } from "../../../support/outcome.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";
import { root } from "../../../support/root.ts";

const MODULE = new URL("lib/tools/report/store/running.ts", root).href;

test("a run is running until it is finished", () => {
  const directory = temporaryFolder();
  markRunning(directory);
  assertEquals(readUnfinished(directory), "running");
  markFinished(directory);
  assertEquals(readUnfinished(directory), undefined);
});

test("a run has stopped once its process is killed, also on a system that gives only the process's id", async () => {
  const [directory, withIdOnly] = [temporaryFolder(), temporaryFolder()];
  const script = `import { markRunning } from ${JSON.stringify(MODULE)};
    markRunning(Deno.args[0]);
    console.log("marked");
    await Deno.stdin.read(new Uint8Array(1));`;
  await using child = new Deno.Command(Deno.execPath(), {
    args: ["eval", script, directory],
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  for await (const _ of child.stdout) break;
  const owner = JSON.stringify({ pid: child.pid });
  writeFileSync(join(withIdOnly, RUNNING_FILE), owner);
  const states = () => [directory, withIdOnly].map(readUnfinished);
  assertEquals(states(), ["running", "running"]);
  child.kill("SIGKILL");
  await child.status;
  await child.stdin.close();
  assertEquals(states(), ["stopped", "stopped"]);
});

test("on Linux, neither a later process with the same id, even after a restart, nor a zombie keeps a run running", async () => {
  if (Deno.build.os !== "linux") return;
  // Only a process with all permissions can read /proc.
  const script = `import * as running from ${JSON.stringify(MODULE)};
    import { spawn } from "node:child_process";
    const [directory] = Deno.args;
    const path = directory + "/" + running.RUNNING_FILE;
    running.markRunning(directory);
    const { pid, start } = JSON.parse(Deno.readTextFileSync(path));
    const stateOf = (owner) => {
      Deno.writeTextFileSync(path, JSON.stringify(owner));
      return running.readUnfinished(directory);
    };
    // This process can't wait for its child while it is busy.
    const child = spawn("true");
    const stat = () => Deno.readTextFileSync("/proc/" + child.pid + "/stat").split(" ");
    while (stat()[2] !== "Z");
    const zombie = { pid: child.pid, start: start.replace(/\\d+$/, stat()[21]) };
    const states = [{ pid, start }, { pid: 1, start }, zombie, { pid }].map(stateOf);
    // The run began before the system did.
    Deno.utimeSync(path, 1, 1);
    console.log([...states, running.readUnfinished(directory)].join());`;
  const { stdout, stderr } = await outcome([
    Deno.execPath(),
    "eval",
    script,
    temporaryFolder(),
  ]);
  assertEquals(stdout, "running,stopped,stopped,running,stopped\n", stderr);
});
