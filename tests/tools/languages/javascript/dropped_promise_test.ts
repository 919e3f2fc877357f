/** The call whose promise lacks a `catch`. */
import { assertEquals } from "@std/assert";
import { findDroppingCall } from "../../../../lib/tools/languages/javascript/dropped_promise.ts";

/** Each text is the source from one call downwards, innermost first. */
function depthOf(...texts: string[]): number | undefined {
  const origin = texts.map((_, line) => ({ line }));
  return findDroppingCall(origin, ({ line }) => texts[line!]!.split("\n"))
    ?.line;
}

Deno.test("promises: a function that returns its promise needs no catch", () => {
  for (
    const text of [
      "return new Promise((resolve) => {",
      "const rpc = (body) => new Promise(f);",
      "async function rpc() {",
      "  const reply = new Promise(f);\n  send();\n  return reply;\n}",
    ]
  ) assertEquals(depthOf(text, "rpc();", "main();"), 1, text);
});

Deno.test("promises: the first call that keeps the promise lacks the catch", () => {
  for (
    const text of [
      "rpc().then(async () => {",
      "rpc().then((reply) => { return 1; });",
      "  const reply = new Promise(f);\n}\nfunction other() {\n  return reply;",
    ]
  ) assertEquals(depthOf(text, "handle();"), 0, text);
});

Deno.test("promises: no call is named if a library has got the promise", () => {
  assertEquals(depthOf(`input.on("line", async (line) => {`), undefined);
});
