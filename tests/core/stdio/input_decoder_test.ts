import { assert, assertEquals } from "@std/assert";
import { InputDecoder } from "../../../lib/core/stdio/input_decoder.ts";

Deno.test("InputDecoder: a line that is too long is not kept, and is reported once", () => {
  const prefixes: string[] = [];
  const decoder = new InputDecoder({
    maxLineBytes: 1000,
    onSkipped: (prefix) => prefixes.push(prefix.slice(0, 3)),
  });
  const read = (text: string) =>
    decoder.decodeRead(
      new TextEncoder().encodeInto(text, decoder.readBuffer).written,
    );
  read("abc");
  for (let i = 0; i < 40; i++) assertEquals(read("x".repeat(50_000)), "");
  assert(decoder.readBuffer.buffer.byteLength < 1_000_000);
  assertEquals([read("x\nnext\n"), prefixes], ["next\n", ["abc"]]);
});
