import { assertEquals } from "@std/assert";
import {
  baseType,
  COLOURS,
  FAILED_COLOUR,
  inColourOrder,
  looksLikeReply,
  REFUSED_COLOUR,
} from "../../../lib/testing/diagram/message_colours.ts";

Deno.test("colours: the palette has only distinct colours, and none of an error", () => {
  const all = [...COLOURS, FAILED_COLOUR, REFUSED_COLOUR];
  assertEquals(
    [...new Set(all)].filter((colour) => /^#[0-9a-f]{6}$/.test(colour)),
    all,
  );
});

Deno.test("colours: a reply's type ends in _ok or Reply", () => {
  const types = ["read_ok", "voteReply", "ReplyAll"];
  assertEquals(types.map(baseType), ["read", "vote", "ReplyAll"]);
  assertEquals(types.map((type) => looksLikeReply({ type })), [
    true,
    true,
    false,
  ]);
});

Deno.test("colours: the types of stores come first if a run writes", () => {
  for (const type of ["write", "cas"]) {
    assertEquals(inColourOrder(["add", type]), ["read", "write", "cas", "add"]);
  }
  assertEquals(inColourOrder(["add", "read"]), ["add", "read"]);
});
