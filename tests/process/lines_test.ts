import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { Readable } from "node:stream";
import { readLines } from "../../lib/process/lines.ts";

Deno.test("readLines keeps empty lines, and drops a long one without holding it", async () => {
  const chunks = ["a\r\n\nb", "cd\n123", "456", "789\nlast"];
  const stream = Readable.from(
    chunks.map((text) => new TextEncoder().encode(text)),
  );
  const got: string[] = [];
  const unfinished = readLines(stream, {
    maxLength: 4,
    onLine: (line) => got.push(line),
    onLongLine: (start) => got.push(`long: ${start}`),
  });
  const held: string[] = [];
  stream.on("data", () => held.push(unfinished()));
  await once(stream, "end");
  assertEquals(got, ["a", "", "bcd", "long: 1234", "last"]);
  assertEquals(held, ["b", "123", "", "last"]);
});
