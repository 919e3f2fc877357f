import { assertEquals, assertThrows } from "@std/assert";
import { parseExact, stringifyExact } from "../../lib/util/exact_json.ts";

Deno.test("parseExact and stringifyExact keep all digits of large integers", () => {
  const text =
    '{"a":9223372036854775807,"b":[-9007199254740993,1,0.1234567890123456],"c":"9223372036854775807 \\"1234567890123456789\\""}';
  const value = parseExact(text);
  assertEquals(value, {
    a: 9223372036854775807n,
    b: [-9007199254740993n, 1, 0.1234567890123456],
    c: '9223372036854775807 "1234567890123456789"',
  });
  assertEquals(stringifyExact(value), text);
});

Deno.test("parseExact rejects text that is not JSON", () => {
  assertThrows(() => parseExact("1234567890123456789 x"), SyntaxError);
});
