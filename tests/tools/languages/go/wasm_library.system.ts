/** Go that Gyre builds for WebAssembly gets the verdict of its native build. */
import { assertEquals, assertThrows } from "@std/assert";
import { match } from "node:assert/strict";
import {
  libraryFiles,
  replaceableRoot,
} from "../../../../lib/tools/languages/go/wasm_library.ts";
import { BuildFailure } from "../../../../lib/tools/languages/shared/toolchain.ts";
import { Project } from "../../../support/source_project.ts";

const read = (path: string) =>
  Deno.readTextFileSync(new URL(`../../../fixtures/${path}`, import.meta.url));
const OFF = { GYRE_NATIVE: "off" };
const SHORT = "--bin . --virtual-time --seed 1 --time-limit 1 --rate 20";

Deno.test("Go in WebAssembly has process ids, signal.Notify, variables and copies of files", async () => {
  using project = new Project({
    "main.go": read("wasi/portable/main.go"),
    "réglages": "fast",
  });
  const env = { ...OFF, USER: "ada", SETTINGS: `${project.folder}/réglages` };
  const history = async (UNUSED: string) => {
    const { code, stdout, stderr } = await project.gyre(`test 2 ${SHORT}`, {
      ...env,
      UNUSED,
    });
    match(stderr, /with GOOS=wasip1/);
    assertEquals(code, 0, stdout);
    return project.read("store/latest/history.jsonl");
  };
  assertEquals(await history(""), await history("x".repeat(9999)));
  assertEquals(project.read("store/latest/node-logs/n0.log"), "/dev/stderr\n");
  assertEquals(project.read("réglages"), "fast");

  using server = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const DATABASE = `127.0.0.1:${server.addr.port}`;
  const { code, stdout } = await project.gyre(`test 2 ${SHORT}`, {
    ...env,
    DATABASE,
  });
  match(stdout, /refused 127\.0\.0\.1:\d+, as virtual time has no network/);
  assertEquals(code, 2);
});

Deno.test("Go that can't run as WebAssembly runs in real time, with the reason", async () => {
  for (
    const [name, call, line] of [
      ["os", "Pipe()", `test 1 ${SHORT}`],
      ["syscall", "Getpgrp()", "sim 1 --bin . --seed 1"],
    ] as const
  ) {
    using project = new Project({
      "main.go": read("wasi/main.go"),
      "more.go":
        `package main\nimport "${name}"\nfunc init() { ${name}.${call} }`,
    });
    const { code, stdout, stderr } = await project.gyre(
      `${line} -- plain`,
      OFF,
    );
    match(
      stderr,
      RegExp(`can't run as WebAssembly .*${name}.${call}.*\n.*in real time`),
    );
    assertEquals(code, 0, stdout);
  }
});

Deno.test("a downloaded Go gets a link, and an unknown one is not adapted", () => {
  using project = new Project({ "mod/go/VERSION": "go2" });
  const [cache, root] = [`${project.folder}/mod`, `${project.folder}/mod/go`];
  const link = replaceableRoot(root, cache);
  assertEquals(Deno.readLinkSync(link), root);
  assertEquals(replaceableRoot(root, cache), link);
  assertEquals(replaceableRoot(root, `${cache}/g`), root);
  assertThrows(() => libraryFiles(link), BuildFailure);
});

Deno.test("Go that doesn't build with the probe is built without it", async () => {
  using project = new Project({
    "main.go": "package main\nfunc main() { own() }",
    "gyre_probe.go": "package main\nfunc own() {}",
  });
  const { stderr } = await project.gyre("leaks 1 --bin .");
  match(
    stderr,
    /Built \. with go build but without a probe \(adding it failed/,
  );
});
