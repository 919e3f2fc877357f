import { assertEquals } from "@std/assert";
import { listSpellings } from "../../lib/util/secrets.ts";

Deno.test("secrets: a value counts by itself from six characters on", () => {
  assertEquals(listSpellings("12345"), []);
  assertEquals(new Set(listSpellings("123456")), new Set(["123456"]));
});

Deno.test("secrets: the spellings are those of JSON, Python and Go, escaped once and twice", () => {
  assertEquals(listSpellings('key"é<'), [
    'key"é<',
    'key\\"é<',
    'key\\"\\u00e9<',
    'key\\"é\\u003c',
    'key\\\\\\"é<',
    'key\\\\\\"\\\\u00e9<',
    'key\\\\\\"é\\\\u003c',
  ]);
});
