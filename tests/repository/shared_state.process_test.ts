/** Test files run as threads of one process, so they must leave its state alone. */
import { assertEquals } from "@std/assert";
import { filesLike } from "../support/files.ts";
import { test } from "../support/permissions.ts";
import { readFromRoot } from "../support/root.ts";

function filesWith(pattern: RegExp): string[] {
  return filesLike(/\.ts$/, "tests/")
    .filter((file) => pattern.test(readFromRoot(file)));
}

test("only a test with a process of its own changes the working folder", () => {
  assertEquals(
    filesWith(/\b(Deno|process)\.chdir\b/),
    ["tests/gallery/command_server.ts", "tests/support/own_process.ts"],
    "use workingIn from tests/support/own_process.ts",
  );
});

test("only a test with a process of its own changes the real environment", () => {
  const changes = [
    /\bDeno\.env\.(set|delete)\b/,
    /\bprocess\.env(\.\w+|\[[^\]]+\]) (\?\?|\|\||\+)?= /,
    /\b(delete |Object\.assign\()process\.env\b/,
  ];
  assertEquals(
    changes.flatMap(filesWith),
    ["tests/support/own_process.ts"],
    "use withVariables from tests/support/languages/fakes.ts",
  );
});
