/** The verdict on an input line that was too long for Go's scanner. */
import { assert, assertStringIncludes } from "@std/assert";
import { doesNotMatch } from "node:assert/strict";
import { testProgram } from "../../support/runner/test_program.ts";

const TOO_LONG = "bufio.Scanner: token too long";

/** n0 sends a text to n1, which then crashes. */
function crashAt(text: string, error: string) {
  return testProgram(
    "-w echo --virtual-time --node-count 2",
    (node) => ({ type, echo }) => {
      if (node.id === "n0") node.send("n1", { type: "copy", text });
      if (type === "copy") node.crash(error);
      return { echo };
    },
  );
}

Deno.test("a line that was too long is shown, with its size in bytes", async () => {
  const { text, result } = await crashAt("é".repeat(40_000), TOO_LONG);
  const copy = result.messages.find(({ line }) => line.includes('"copy"'));
  assert(copy);
  assertStringIncludes(text, `a line of ${copy.line.length + 40_000} bytes`);
  assertStringIncludes(text, "copy text");
});

Deno.test("the scanner's limit is not named for a shorter line, or another error", async () => {
  doesNotMatch((await crashAt("x".repeat(65_000), TOO_LONG)).text, /64 KB/);
  doesNotMatch(
    (await crashAt("x".repeat(70_000), "panic: boom")).text,
    /64 KB/,
  );
});
