/** Tests the parts of `@std` that Gyre uses, for the real packages and the stand-ins. */
import {
  assert,
  assertEquals,
  AssertionError,
  assertMatch,
  assertNotMatch,
  assertRejects,
  assertStrictEquals,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { TextLineStream } from "@std/streams/text-line-stream";
import { TextLineStream as Own } from "../../lib/core/stdio/text_line_stream.ts";

for (
  const [name, Lines] of Object.entries({
    TextLineStream,
    "the TextLineStream of lib/": Own,
  })
) {
  const lines = (...chunks: string[]) =>
    Array.fromAsync(ReadableStream.from(chunks).pipeThrough(new Lines()));

  Deno.test(`${name} splits on LF and CRLF and keeps empty lines`, async () => {
    assertEquals(await lines("a\nb\r\n\n\r\nc\n"), ["a", "b", "", "", "c"]);
  });

  Deno.test(`${name} joins lines and CRLFs that are split between chunks`, async () => {
    assertEquals(await lines("a", "b\r", "\nc", "", "\n"), ["ab", "c"]);
  });

  Deno.test(`${name} returns a last line without newline and keeps a lone CR`, async () => {
    assertEquals(await lines("a\nb\rc"), ["a", "b\rc"]);
    assertEquals(await lines("a\n"), ["a"]);
    assertEquals(await lines(), []);
  });
}

Deno.test("@std/assert: each assertion passes and fails correctly", async () => {
  assert(1);
  assertThrows(() => assert(0), AssertionError);
  assertEquals({ a: [1] }, { a: [1] });
  assertThrows(
    () => assertEquals<unknown>({ a: 1 }, { a: "1" }),
    AssertionError,
  );
  assertStrictEquals(NaN, NaN);
  assertThrows(() => assertStrictEquals({}, {}), AssertionError);
  assertStringIncludes("abc", "b");
  assertThrows(() => assertStringIncludes("abc", "x"), AssertionError);
  assertMatch("abc", /b/);
  assertThrows(() => assertMatch("abc", /x/), AssertionError);
  assertNotMatch("abc", /x/);
  assertThrows(() => assertNotMatch("abc", /b/), AssertionError);
  assertThrows(() => assertThrows(() => {}), AssertionError);
  const error = assertThrows(
    () => {
      throw new RangeError("too big");
    },
    RangeError,
    "big",
  );
  assertEquals(error.message, "too big");
  await assertRejects(
    () => Promise.reject(new TypeError("no")),
    TypeError,
    "no",
  );
  await assertRejects(
    () => assertRejects(() => Promise.resolve()),
    AssertionError,
  );
});

Deno.test("@std/assert: without a class, an error has no type", async () => {
  const fail = () => Promise.reject(new RangeError("no"));
  const thrown = assertThrows(() => JSON.parse(""), "a message");
  // @ts-expect-error: the error is `unknown`
  assertEquals(thrown.name, "SyntaxError");
  // @ts-expect-error: as above
  assertEquals((await assertRejects(fail)).message, "no");
  // @ts-expect-error: a type argument needs the class
  await assertRejects<RangeError>(fail);
});

Deno.test("@std/assert: a function that throws at once doesn't count as a rejection", async () => {
  const throwAtOnce = () => {
    throw new RangeError("no");
  };
  await assertRejects(() => assertRejects(throwAtOnce), AssertionError);
});

Deno.test("@std/assert: instances differ by their getters, and errors by their stacks", () => {
  class Box {
    readonly #value: number;
    constructor(value: number) {
      this.#value = value;
    }
    get value() {
      return this.#value;
    }
  }
  assertEquals({ boxes: [new Box(1)] }, { boxes: [new Box(1)] });
  for (
    const [a, b] of [
      [{ boxes: [new Box(1)] }, { boxes: [new Box(2)] }],
      [new Map([[1, new Box(1)]]), new Map([[1, new Box(2)]])],
      [new Error("same"), new Error("same")],
    ]
  ) assertThrows(() => assertEquals(a, b), AssertionError);
});
