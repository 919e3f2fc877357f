import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { eachEvent } from "../../../../lib/tools/debugging/read_messages.ts";
import { openRun } from "../../../../lib/tools/debugging/stored_run.ts";
import {
  createStore,
  StoreError,
} from "../../../../lib/tools/report/store/store.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";
import { succeed } from "../../../support/succeed.ts";
import { ProcessOutput } from "../../../../lib/tools/process/output.ts";
import { resultOfError } from "../../../../lib/commands/challenges/attempt.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { message, RUN, storeOf } from "../../../support/debugging/runs.ts";

test({
  name: "store/latest links to the latest test",
  ignore: Deno.build.os === "windows",
  fn: () => {
    const parent = Deno.realPathSync(Deno.makeTempDirSync());
    const latest = join(parent, "store/latest");
    const first = createStore("g-set", parent);
    for (const workload of ["echo", "broadcast", "kafka"]) {
      const { directory, shown } = createStore(workload, parent);
      assertEquals(shown(), latest);
      assertEquals(Deno.realPathSync(latest), directory);
      const ofWorkload = join(parent, "store", workload, "latest");
      assertEquals(Deno.realPathSync(ofWorkload), directory);
    }
    assertEquals(first.shown(), first.directory); // later runs have taken the link
    Deno.removeSync(parent, { recursive: true });
  },
});

test({
  name: "store/latest always exists while other runs replace it",
  ignore: Deno.build.os === "windows",
  fn: () =>
    inFolder({}, async (parent) => {
      const { shown } = createStore("echo", parent);
      const module = import.meta.resolve(
        "../../../../lib/tools/report/store/store.ts",
      );
      const script = `import { createStore } from ${JSON.stringify(module)};
        for (let i = 0; i < 300; i++) createStore("w" + i);`;
      let isRunning = true;
      const others = succeed([Deno.execPath(), "eval", script], parent)
        .finally(() => isRunning = false);
      try {
        while (isRunning) {
          shown();
          await Deno.lstat(join(parent, "store/latest"));
        }
      } finally {
        await others;
      }
    }),
});

test({
  name:
    "a reader of store/latest keeps its run when another run takes the link",
  ignore: Deno.build.os === "windows",
  fn: () =>
    inFolder(storeOf([message(0, "c1", "n0", {})]), async (parent) => {
      const latest = join(parent, "store/latest");
      Deno.symlinkSync(join(parent, RUN), latest);
      const opening = openRun(latest);
      createStore("echo", parent);
      const kinds: string[] = [];
      await eachEvent(await opening, ({ e }) => kinds.push(e));
      assertEquals(kinds, ["send"]);
    }),
});

test("createStore returns the directory itself if it can't create the link", () => {
  const parent = Deno.makeTempDirSync();
  Deno.mkdirSync(join(parent, "store/latest/logs"), { recursive: true });
  const { directory, shown } = createStore("echo", parent);
  assertEquals(shown(), directory);
  assertEquals(
    readdirSync(join(parent, "store")).filter((name) => /latest/.test(name)),
    ["latest"],
  );
  Deno.removeSync(parent, { recursive: true });
});

test("a store that can't be created is an error with the next step", () => {
  const parent = Deno.makeTempDirSync();
  Deno.writeTextFileSync(join(parent, "store"), "a file");
  assertThrows(
    () => createStore("echo", parent),
    StoreError,
    "Start the test in a directory that you may write to",
  );
  Deno.removeSync(parent, { recursive: true });
});

test("git ignores a new store, but not a folder of that name that the user has", () => {
  const parent = Deno.makeTempDirSync();
  const ignore = join(parent, "store/.gitignore");
  createStore("echo", parent);
  assertEquals(Deno.readTextFileSync(ignore), "*\n");
  Deno.removeSync(ignore);
  createStore("echo", parent);
  assertThrows(() => Deno.statSync(ignore), Deno.errors.NotFound);
  Deno.removeSync(parent, { recursive: true });
});

test("runs that start in the same ms get different directories", () => {
  const parent = Deno.makeTempDirSync();
  const { now } = Date;
  Date.now = () => 0;
  try {
    const stores = [1, 2, 3].map(() => createStore("echo", parent).directory);
    assertEquals(new Set(stores).size, 3);
  } finally {
    Date.now = now;
    Deno.removeSync(parent, { recursive: true });
  }
});

test({
  name:
    "a full disk is called that, and a node goes on if its log file can't be written",
  fn: () => {
    const errors: Error[] = [];
    const output = new ProcessOutput({
      file: "node",
      logFile: join(temporaryFolder(), "missing", "n0.log"),
      onLine() {},
      onLogError: (error) => errors.push(error),
    });
    for (const line of ["a\n", "b\n"]) {
      output.stderr(new TextEncoder().encode(line));
    }
    output.close();
    assertEquals([output.log, errors.length], [["a", "b"], 1]);
    const full = Object.assign(new Error("write"), { code: "ENOSPC" });
    const task = { options: 0, needs: "core", errorGrade: "failed" } as const;
    assertStringIncludes(
      resultOfError(task, full).error!,
      "the disk is full",
    );
  },
});
