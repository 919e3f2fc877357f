import { assertEquals } from "@std/assert";
import {
  describeCharacter,
  escapeInvisible,
  oddCharacters,
  withPlainSpaces,
} from "../../../lib/tools/util/characters.ts";

Deno.test("characters: each has a name that a reader can see", () => {
  const names = {
    "“": "a curly quote (U+201C)",
    "’": "a curly quote (U+2019)",
    "\u00a0": "a non-breaking space (U+00A0)",
    "\u3000": "an unusual space (U+3000)",
    "\u200b": "a zero-width space (U+200B)",
    "\u202e": "an invisible character (U+202E)",
    "\ufffd": "a byte that is not UTF-8",
    "\x1b": "a control character (U+001B)",
    "\n": "a line break",
    "\r": "a line break",
    "'": "a single quote",
    "/": "'/'",
    "–": "'–' (U+2013)",
    "😀": "'😀' (U+1F600)",
  };
  for (const [character, name] of Object.entries(names)) {
    assertEquals(describeCharacter(character), name);
  }
});

Deno.test("characters: only those that copying adds are odd", () => {
  assertEquals(oddCharacters("é 日本 \"x\" 'y'\t–"), []);
  assertEquals(oddCharacters("“a\u00a0b\u00a0\u200b\ufffd"), [
    { character: "“", kind: "quote" },
    { character: "\u00a0", kind: "space" },
    { character: "\u200b", kind: "invisible" },
    { character: "\ufffd", kind: "undecodable" },
  ]);
  assertEquals(withPlainSpaces("a\u00a0b\u200bc"), "a bc");
  assertEquals(escapeInvisible("a b\u00a0\u200b"), "a b\\u00a0\\u200b");
});

Deno.test("escapeInvisible: a character beyond U+FFFF becomes a surrogate pair", () => {
  assertEquals(escapeInvisible("a\u{e0067}"), "a\\udb40\\udc67");
});
