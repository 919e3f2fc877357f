/** Each number keeps its value on the way through a node, or gets error 12. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { decode, echo } from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import fc from "../../support/fast_check.ts";
import { jsonWithIntegers } from "../../support/json_with_integers.ts";

function echoLine(json: string) {
  return `{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":1,"echo":${json}}}`;
}

/** Returns the body of the reply to an echo of some JSON. */
function echoOf(json: string) {
  const test = new TestNode(echo, { log() {} });
  test.node.receive(echoLine(json));
  return test.sent()[0]!.body;
}

/** Returns a number's exact value in units of 10^-1000. */
function exactValue(literal: string): bigint {
  const [, whole, fraction = "", exponent = "0"] =
    /^(-?\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(literal)!;
  const shift = 1000 + Number(exponent) - fraction.length;
  return BigInt(whole + fraction) * 10n ** BigInt(shift);
}

Deno.test("numbers: one that would come back changed gets error 12, wherever it stands", () => {
  const changed = [
    ...["9007199254740993.0", "1541815603606036480.0", "1.0000000000000001"],
    ...["1e400", "1E+400", "1e-400", "3e-324", "1.2345678e-320"],
    ...["0.12345678901234567890", "12345678.1234567891", "0.12345678901234567"],
    "0.1000000000000000055511151231257827",
  ];
  for (const number of changed) {
    for (let spaces = 0; spaces < 17; spaces++) {
      const gap = " ".repeat(spaces);
      for (const json of [`${gap}-${number}`, `[123456789,${gap}${number}]`]) {
        const { code, text } = echoOf(json);
        assertEquals(code, 12, json);
        assertStringIncludes(`${text}`, number.slice(0, 40));
      }
    }
  }
});

Deno.test("numbers: any JSON value comes back with the digits of its integers", async () => {
  await fc.assert(
    fc.property(jsonWithIntegers, ({ text, value }) => {
      const test = new TestNode(echo);
      const lines: string[] = [];
      test.node.connect({ send: (line) => lines.push(line) });
      test.node.receive(echoLine(text));
      assertStringIncludes(lines[0]!, `"echo":${text},"in_reply_to"`);
      assertEquals(echoOf(text)["echo"], value);
    }),
    { numRuns: 500 },
  );
});

Deno.test("numbers: an integer may have 1,000 digits", () => {
  for (const sign of ["", "-"]) {
    const longest = sign + "9".repeat(1000);
    assertEquals(echoOf(longest)["echo"], BigInt(longest));
    for (const more of ["9", "9".repeat(5_000_000)]) {
      const { code, text } = echoOf(`[12345678901234567891,${longest}${more}]`);
      assertEquals(code, 12);
      assertStringIncludes(`${text}`, "more than 1000 digits");
    }
  }
});

Deno.test("numbers: a message with a bigint loses its null ids too", () => {
  const body = '{"type":"a","in_reply_to":null,"n":12345678901234567891}';
  assertEquals(decode(`{"src":"a","dest":"b","body":${body}}`).body, {
    type: "a",
    n: 12345678901234567891n,
  });
});

Deno.test("numbers: other spellings of a number are read, and so are strings", () => {
  const kept = [
    ...["9007199254740992", "1541815603606036500", "1.5418156036060365e18"],
    ...["-0", "0e999", "0.000000000000000000", "1.500000000000000000", "1E300"],
    ...["0.10000000000000001", "4.9E-324", "5.6843418860808015E-14"], // C and Java
    ...['"9007199254740993"', '{"\\"9007199254740993":"1e400"}'],
  ];
  for (const json of kept) {
    const padded = `[${json},0.30000000000000004]`;
    assertEquals(
      JSON.stringify(echoOf(padded)["echo"]),
      JSON.stringify(JSON.parse(padded)),
    );
  }
});

Deno.test("numbers: a node reads every number that a node writes", async () => {
  const finite = fc.double({ noNaN: true, noDefaultInfinity: true });
  const number = fc.oneof(finite, fc.bigInt().map(Number));
  await fc.assert(fc.property(number, (value) => {
    const json = JSON.stringify(value);
    assertEquals(JSON.stringify(echoOf(json)["echo"]), json);
  }));
});

Deno.test("numbers: any literal comes back exactly, or as the float that it spells, or is refused", async () => {
  const literal = fc.stringMatching(
    /^-?(0|[1-9]\d{0,21})(\.\d{1,21})?(e-?[0-4]?\d{1,2})?$/,
    { size: "medium" },
  );
  await fc.assert(
    fc.property(literal, (json) => {
      const { code, echo } = echoOf(json);
      if (code === 12) return assert(/[.e]/.test(json));
      const value = exactValue(json);
      if (typeof echo === "bigint") return assertEquals(`${echo}`, json);
      if (exactValue(JSON.stringify(echo)) === value) return;
      assert(/[.e]/.test(json) && /[.e]/.test(`${echo}`));
      const spellings = Array.from(
        { length: 17 },
        (_, i) => exactValue((echo as number).toPrecision(i + 1)),
      );
      assert(spellings.includes(value));
    }),
    { numRuns: 500 },
  );
});
