import { assertEquals } from "@std/assert";
import { canonical, canonicalStart } from "../../lib/util/canonical.ts";
import { parseExact } from "../../lib/util/exact_json.ts";

Deno.test("canonical sorts keys at any depth, and keeps numbers exact", () => {
  const value = parseExact(
    '{"b":[{"y":1.0,"x":9007199254740993}],"__proto__":1,"10":0,"9":0}',
  );
  assertEquals(
    canonical(value),
    '{"9":0,"10":0,"__proto__":1,"b":[{"x":9007199254740993,"y":1.0}]}',
  );
  assertEquals(canonical(undefined), "null");
});

Deno.test("canonicalStart leaves out only what comes after its length", () => {
  const value = { list: Array.from({ length: 1000 }, (_, i) => [i % 10]) };
  const start = canonicalStart(value, 20);
  assertEquals(start.slice(0, 21), canonical(value).slice(0, 21));
  assertEquals(start.length < 100, true);
});
