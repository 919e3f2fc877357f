/** `deno task test`: the tests that a path stands for, and their time limit. */
import { join } from "node:path";
import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { temporaryFolder, test } from "../support/permissions.ts";
import { root } from "../support/root.ts";
import { testFolderOf } from "./mirror.ts";

/** Runs the task, and returns its exit code and output. */
async function runTask(args: string[], env: Record<string, string> = {}) {
  const { code, stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "tests/harness/groups/main.ts", ...args],
    cwd: root,
    env: { NO_COLOR: "1", ...env },
  }).output();
  return { code, output: new TextDecoder().decode(stdout) };
}

Deno.test("the tests of a path in lib/ are in the closest folder of the same name", () => {
  const folderOf = (source: string) =>
    testFolderOf(source, (path) => /^tests\/a(\/b)?$/.test(path));
  assertEquals(folderOf("lib/a/b"), "tests/a/b");
  assertEquals(folderOf("lib/a/b/file.ts"), "tests/a/b");
  assertEquals(folderOf("lib/a/embedded/probe.py"), "tests/a");
  assertEquals(folderOf("lib/mod.ts"), "tests");
});

test("deno task test runs the tests of a folder in lib/, and no others", async () => {
  const { code, output } = await runTask(["lib/commands/status/"]);
  assertEquals(code, 0, output);
  const folders = output.match(/(?<=\.[\\/]tests[\\/])\S+(?=[\\/])/g) ?? [];
  assertEquals(
    new Set(folders.map((folder) => folder.replace("\\", "/"))),
    new Set(["commands/status"]),
  );
});

test({
  name:
    "a test that hangs fails under its own name and line, and the next one runs",
  // Deno 2.7 has no limit for a test.
  ignore: /^2\.[0-8]\./.test(Deno.version.deno),
  async fn() {
    const file = join(temporaryFolder(), "hanging_test.ts");
    const lines = [
      `Deno.test("waits", () => new Promise(() => setInterval(() => {}, 50)));`,
      `Deno.test({ name: "loops", fn() { while (true); } });`,
      `Deno.test("ends", { timeout: 60_000 }, () => {});`,
    ];
    Deno.writeTextFileSync(file, lines.join("\n"));
    const { code, output } = await runTask([file], {
      GYRE_TEST_SECONDS: "0.2",
    });
    assertEquals(code, 1);
    assertMatch(output, /^waits => \S+hanging_test\.ts:1:/m);
    assertMatch(output, /^loops => \S+hanging_test\.ts:2:/m);
    assertStringIncludes(output, "1 passed | 2 failed");
  },
});
