import { assertEquals, assertThrows } from "@std/assert";
import { sanitizeForTerminal } from "../../../lib/tools/util/sanitize_for_terminal.ts";
import { hexCode } from "../../../lib/util/unicode_escape.ts";

Deno.test("sanitizeForTerminal: it drops colours and the carriage return of a line break", () => {
  assertEquals(sanitizeForTerminal("\x1b[1;31ma\x1b[m\tb\r\n"), "a\tb\n");
});

Deno.test("sanitizeForTerminal: it spells out characters that control a terminal or reorder text", () => {
  assertEquals(
    sanitizeForTerminal("\x1b[2J\ra\u202e"),
    "\\u001b[2J\\u000da\\u202e",
  );
});

Deno.test("hexCode: it takes a whole code point, and needs one", () => {
  assertEquals(hexCode("\u{e0001}"), "e0001");
  assertThrows(() => hexCode(""), RangeError, "empty string");
});
