/** Telling JSON from text in the lines of a sample. */
import { assertEquals } from "@std/assert";
import { isJson } from "../../../../lib/commands/test/samples/lines.ts";

Deno.test("samples: every kind of JSON value counts as JSON", () => {
  const values = '{} {"a":\n1} [] [1] "" "a" 0 -1.5e-3 2E+10 true false null';
  for (const text of values.split(" ")) {
    assertEquals([isJson(text), isJson(` ${text}\t`)], [true, true], text);
  }
  assertEquals(["{x}", "01", "\u00a0{}"].filter(isJson), []);
});

Deno.test("samples: a plainly broken line skips the parser, whose errors are slow", () => {
  const { parse } = JSON;
  const parsed: string[] = [];
  JSON.parse = (text) => {
    parsed.push(text);
    return parse(text);
  };
  try {
    assertEquals(["", "{", "}", '"', "-", "x", '{"a":1'].filter(isJson), []);
  } finally {
    JSON.parse = parse;
  }
  assertEquals(parsed, []);
});
