import { assertEquals } from "@std/assert";
import { Trace } from "../../../lib/testing/trace/trace.ts";

function hash(...lines: string[]): string {
  const trace = new Trace();
  for (const line of lines) trace.add(line);
  return trace.finish();
}

Deno.test("Trace: counts its lines, and passes them on", () => {
  const received: string[] = [];
  const trace = new Trace((line) => received.push(line));
  trace.add("a");
  trace.add("b");
  assertEquals([trace.lineCount, received], [2, ["a", "b"]]);
});

Deno.test("Trace: hashes have 16 digits, and don't change between versions", () => {
  assertEquals(hash(), "9747b28c811c9dc5");
  assertEquals(hash("a", "b"), "04c170fb3848c071");
  assertEquals(hash("3"), "0cd338b134035d1a");
});

Deno.test("Trace: the limits of the buffer and of a chunk don't change either", () => {
  assertEquals(hash("x".repeat(16_382), "a"), "70792e5055041702");
  assertEquals(hash("x".repeat(16_383), "a"), "a4cd2e32bafa1378");
  assertEquals(hash("€".repeat(40_000)), "9776e17532010815");
});
