import { assertEquals } from "@std/assert";
import process from "node:process";
import {
  quotedForSh,
  quotedForWindows,
} from "../../../lib/tools/util/shell.ts";
import { replaced } from "../../support/replaced.ts";

/** Loads a copy of the module, which reads the platform once. */
async function shellOf(platform: "linux" | "win32") {
  using _platform = replaced(process, { platform });
  return platform === "linux"
    ? await import("../../../lib/tools/util/shell.ts?linux")
    : await import("../../../lib/tools/util/shell.ts?win32");
}

Deno.test("shell: Windows gets double quotes, and variables through cmd", async () => {
  const { quoted, adaptEnvAssignments } = await shellOf("win32");
  assertEquals(quoted("a b"), '"a b"');
  assertEquals(
    adaptEnvAssignments("OS=wasi CPU=wasm go build"),
    'cmd /c "set OS=wasi&& set CPU=wasm&& go build"',
  );
});

Deno.test("shell: other systems get single quotes, and variables as they are", async () => {
  const { quoted, adaptEnvAssignments } = await shellOf("linux");
  assertEquals(quoted("a b"), "'a b'");
  assertEquals(adaptEnvAssignments("OS=wasi go build"), "OS=wasi go build");
});

Deno.test("shell: sh needs no quotes for a path, and an inner quote survives", () => {
  assertEquals(quotedForSh("./a-b/c_1.py"), "./a-b/c_1.py");
  assertEquals(quotedForSh("it's"), `'it'"'"'s'`);
});

Deno.test("shell: Windows doubles all backslashes before a quote, and escapes a leading variable", () => {
  assertEquals(quotedForWindows("a b\\\\"), '"a b\\\\\\\\"');
  assertEquals(quotedForWindows("\\$a"), '"\\`$a"');
});
