import { assertEquals, assertThrows } from "@std/assert";
import { join } from "node:path";
import { createStore, StoreError } from "../../lib/report/store.ts";
import { test } from "../support/permissions.ts";

test({
  name: "store/latest links to the latest test",
  ignore: Deno.build.os === "windows",
  fn: () => {
    const parent = Deno.realPathSync(Deno.makeTempDirSync());
    const latest = join(parent, "store/latest");
    for (const workload of ["echo", "broadcast", "kafka"]) {
      const { directory, shown } = createStore(workload, parent);
      assertEquals(shown, latest);
      assertEquals(Deno.realPathSync(latest), directory);
      const ofWorkload = join(parent, "store", workload, "latest");
      assertEquals(Deno.realPathSync(ofWorkload), directory);
    }
    Deno.removeSync(parent, { recursive: true });
  },
});

test("createStore returns the directory itself if it can't create the link", () => {
  const parent = Deno.makeTempDirSync();
  Deno.mkdirSync(join(parent, "store/latest/logs"), { recursive: true });
  const { directory, shown } = createStore("echo", parent);
  assertEquals(shown, directory);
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
