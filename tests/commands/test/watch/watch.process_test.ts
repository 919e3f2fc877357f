/** The files that `gyre test --watch` watches, and the size of its store. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { truncateSync } from "node:fs";
import { join } from "node:path";
import { Sources } from "../../../../lib/commands/test/watch/sources.ts";
import { storeSizeLines } from "../../../../lib/tools/report/store/size.ts";
import { test } from "../../../support/permissions.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { save } from "./running_watch.ts";

const isWindows = Deno.build.os === "windows";

test("watch: only source files count, however they are saved", () =>
  inFolder({ "go.mod": "", "cmd/a/main.go": "", "node": "\0" }, async (cwd) => {
    const sources = new Sources();
    sources.add(join(cwd, "cmd/a"), Infinity);
    const ignored = [
      ...["node", "node.log", "state.json", "Cargo.lock", "cmd/a/.main.go.swp"],
      "target/generated.rs",
      "vendor/a/a.go",
      "tmp/gyre-run-1/a.js",
      ...["cmd/a/.#main.go", "target/debug/build/out.rs", "dist/main.js"],
      ...["__pycache__/a.pyc", "store/echo/20261231T093010.565Z/a.js", "a.jar"],
    ];
    const never = new AbortController().signal;
    for (
      const name of [
        "cmd/a/main.go",
        "store/new.go",
        "go.mod",
        "go.sum",
        "b/c.py",
      ]
    ) {
      for (const other of ignored) save(join(cwd, other), name);
      save(join(cwd, name), "");
      assertEquals(await sources.waitForChanges(never), [join(cwd, name)]);
    }
    // A build counts once it is the program.
    sources.add(join(cwd, "node"), Infinity);
    save(join(cwd, "node"), "\0");
    assertEquals(await sources.waitForChanges(never), [join(cwd, "node")]);
    Deno.removeSync(join(cwd, "b/c.py"));
    assertEquals(await sources.waitForChanges(never), [join(cwd, "b/c.py")]);
  }));

test({
  name: "the size of store/ is mentioned above 1 GB",
  ignore: isWindows, // its files are not sparse
  fn: () =>
    inFolder({ "echo/1/node-logs/n0.log": "", "echo/2/a": "" }, (store) => {
      truncateSync(join(store, "echo/1/node-logs/n0.log"), 0.9e9);
      Deno.symlinkSync("echo/1", join(store, "latest"));
      assertEquals(storeSizeLines(store), []);
      truncateSync(join(store, "echo/2/a"), 0.3e9);
      match(storeSizeLines(store).join(), /has grown to 1\.2 GB/);
    }),
});

test({
  name: "watch: it follows links to folders, but not in circles or into store/",
  ignore: isWindows,
  fn: () =>
    inFolder({
      "own/go.mod": "",
      "common/a.go": "",
      "own/store/20261231T093010.565Z/b.js": "",
      "other.go": "",
    }, async (cwd) => {
      const links = {
        "own/common": "../common",
        "common/back": "../own",
        "own/up": "..",
        "own/broken": "nowhere",
        "own/store/latest": "20261231T093010.565Z",
      };
      for (const [path, target] of Object.entries(links)) {
        Deno.symlinkSync(target, join(cwd, path));
      }
      const sources = new Sources();
      sources.add(join(Deno.realPathSync(cwd), "own"), Infinity);
      assertEquals(sources.count, 2);
      const linked = Deno.realPathSync(join(cwd, "common/a.go"));
      save(linked, "changed");
      assertEquals(await sources.waitForChanges(new AbortController().signal), [
        linked,
      ]);
    }),
});
