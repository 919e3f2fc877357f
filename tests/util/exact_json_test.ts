import { assertEquals, assertThrows } from "@std/assert";
import { copyData } from "../../lib/util/copy_data.ts";
import {
  firstObject,
  parseExact,
  parsesExactly,
  parseVerbatim,
  stringifyExact,
  tryParseExact,
} from "../../lib/util/exact_json.ts";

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

Deno.test("parseVerbatim: numbers keep their spelling, also in a copy", () => {
  const text = '{"a":[1e400,1.50,-0,9007199254740993,2]}';
  assertEquals(stringifyExact(copyData(parseVerbatim(text))), text);
});

Deno.test("parseExact rejects text that is not JSON", () => {
  assertThrows(() => parseExact("1234567890123456789 x"), SyntaxError);
});

Deno.test("a float without a fraction stays a float", () => {
  const text = '[1.0,1e3,1.05,"1.0",1]';
  assertEquals(stringifyExact(parseExact(text)), '[1.0,1000.0,1.05,"1.0",1]');
  for (const alone of ["[2.0]", "[2.000]", "[2.0e0]"]) {
    assertEquals(stringifyExact(parseExact(alone)), "[2.0]");
  }
});

Deno.test("parsesExactly: 16 digits, a fraction of zeros and an exponent need exact parsing", () => {
  const plain = ["123456789012345", "1.5", "1.001", "true"];
  const others = ["1234567890123456", "1.0", "1.00", "1e3", "1E+3"];
  assertEquals([...plain, ...others].filter(parsesExactly), plain);
});

Deno.test("tryParseExact: a text that is not JSON gives undefined", () => {
  assertEquals(["[1]", "[1"].map(tryParseExact), [[1], undefined]);
});

Deno.test("firstObject: it ends at the matching brace, outside strings", () => {
  const object = '{"a":{"b":1},"text":"x\\"yz}\\"}"}';
  assertEquals(firstObject(`${object}{}`), object);
  assertEquals(firstObject('{"a":{}'), undefined);
});

Deno.test("firstObject: an unterminated string extends to the end of the text", () => {
  assertEquals(firstObject('{"a":"{\\"b\\":1}}'), undefined);
});

Deno.test("parseExact: a number is no key, even if it needs exact parsing", () => {
  for (const text of ["{1.0:2}", "{12345678901234567890 :2}"]) {
    assertThrows(() => parseExact(text), SyntaxError);
  }
});

Deno.test("parseExact: a string may have millions of escapes", () => {
  const json = `["${"\\n".repeat(4_000_000)}",1.0]`;
  assertEquals(stringifyExact(parseExact(json)).slice(-5), ",1.0]");
});
