import { assertEquals, assertThrows } from "@std/assert";
import { canonical } from "../../lib/util/canonical.ts";
import { copyJson } from "../../lib/util/copy_json.ts";
import { parseJson, stringifyJson } from "../../lib/util/json.ts";
import { WholeFloat } from "../../lib/util/whole_float.ts";
import fc from "../support/fast_check.ts";
import { jsonWithIntegers, nest } from "../support/json_with_integers.ts";

Deno.test("parseJson: an integer is a bigint only if a number would change its digits", () => {
  const numbers = ["9007199254740992", "-1541815603606036500", "1e21", "-0"];
  for (const json of numbers) assertEquals(parseJson(json), JSON.parse(json));
  const bigints = [
    ...["9007199254740993", "-9007199254740993", "1541815603606036480"],
    `1${"0".repeat(21)}`, // a number would become 1e+21
    "9".repeat(400),
  ];
  for (const json of bigints) assertEquals(parseJson(json), BigInt(json));
});

Deno.test("parseJson: short and long texts give the value that they spell", async () => {
  await fc.assert(
    fc.property(jsonWithIntegers, fc.nat(4000), ({ text, value }, spaces) => {
      const parsed = parseJson(" ".repeat(spaces) + text);
      assertEquals(parsed, value);
      assertEquals(stringifyJson(parsed), text);
    }),
  );
});

Deno.test("parseJson: repeated keys, __proto__ and invalid text are treated as by JSON.parse", () => {
  const large = "12345678901234567891";
  for (const gap of ["", " ".repeat(5000)]) {
    const json = `{"a":${large},"a":"1",${gap}"__proto__":${large}}`;
    assertEquals(Object.entries(parseJson(json)), [
      ["a", "1"],
      ["__proto__", BigInt(large)],
    ]);
    for (const invalid of [`{${large}:1}`, `[0${large}]`, `[${large}`]) {
      assertThrows(() => parseJson(gap + invalid), SyntaxError);
    }
  }
});

Deno.test("JSON with bigints may be as deep as a message", async () => {
  await fc.assert(
    fc.property(jsonWithIntegers, ({ text }) => {
      const deep = nest(`[${text},12345678901234567891]`, 9990);
      assertEquals(stringifyJson(parseJson(deep)), deep);
    }),
    { numRuns: 10 },
  );
});

Deno.test("stringifyJson: a value that is too deep for JSON.stringify is written by its rules", async () => {
  const oddities = [
    ...[new Date(0), Object(1), Object("a"), Object(true), NaN, () => {}],
    { toJSON: (key: unknown) => key },
    { first: undefined, second: 1, third: Symbol() },
    parseJson("{}"),
    new WholeFloat(2),
  ];
  const anything = fc.array(fc.anything({ withSparseArray: true }));
  await fc.assert(
    fc.property(anything, (values) => {
      let deep: unknown = [values, oddities];
      const text = nest(JSON.stringify(deep), 6000);
      for (let level = 0; level < 6000; level++) deep = [deep];
      assertEquals(stringifyJson([1n, deep]), `[1,${text}]`);
    }),
    { numRuns: 10 },
  );
});

Deno.test("stringifyJson: it refuses a cycle of any length, and a bigint of more than 1,000 digits", () => {
  for (const length of [1, 15_000]) {
    const start: unknown[] = [1n];
    let end = start;
    for (let i = 1; i < length; i++) end = [end];
    start.push(end);
    assertThrows(() => stringifyJson(end));
  }
  const least = 10n ** 1000n;
  assertEquals(stringifyJson(1n - least), `-${"9".repeat(1000)}`);
  for (const huge of [least, -least, 1n << 100_000_000n]) {
    assertThrows(() => stringifyJson([huge]), RangeError, "1000 digits");
  }
});

Deno.test("copyJson: a bigint becomes what a receiver would see", () => {
  assertEquals<unknown>(copyJson([5n, 2n ** 64n]), [5, 2n ** 64n]);
});

Deno.test("canonical: an integer equals no string, and no other integer", () => {
  const values = [2n ** 64n, 2n ** 64n + 1n, `${2n ** 64n}`, 5, "\0number 5"];
  assertEquals(canonical([new WholeFloat(5)]), "[5.0]");
  assertEquals(new Set(values.map(canonical)).size, values.length);
  assertEquals(
    canonical({ b: 5n, a: [2n ** 64n] }),
    `{"a":[${2n ** 64n}],"b":5}`,
  );
});
