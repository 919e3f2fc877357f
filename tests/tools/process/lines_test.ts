import { assertEquals } from "@std/assert";
import { LineSplitter } from "../../../lib/tools/process/lines.ts";

Deno.test("LineSplitter keeps empty lines, and drops a long one without holding it", () => {
  const got: string[] = [];
  const lines = new LineSplitter({
    maxLength: 4,
    onLine: (line) => got.push(line),
    onLongLine: (start) => got.push(`long: ${start}`),
  });
  const held = ["a\r\n\nb", "cd\n123", "456", "789\nlast"].map((text) => {
    lines.write(new TextEncoder().encode(text));
    return lines.unfinished;
  });
  lines.end();
  assertEquals(got, ["a", "", "bcd", "long: 1234", "last"]);
  assertEquals(held, ["b", "123", "", "last"]);
});
