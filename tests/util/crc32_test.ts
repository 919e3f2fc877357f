import { crc32 as zlibCrc32 } from "node:zlib";
import { assertEquals } from "@std/assert";
import { crc32 } from "../../lib/util/crc32.ts";
import fc from "../support/fast_check.ts";

Deno.test("crc32 is that of zlib, also when it continues from an earlier text", async () => {
  const text = fc.string({ unit: "grapheme" });
  await fc.assert(fc.property(text, text, (first, second) => {
    assertEquals(crc32(second, crc32(first)), zlibCrc32(first + second));
  }));
});
