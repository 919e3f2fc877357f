import { assertEquals } from "@std/assert";
import { LineEncoder } from "../../../../lib/testing/sim/cluster/line_encoder.ts";
import { encode, envelope, ScriptedRandom } from "./fakes.ts";

const VALID = envelope("ab");
const GARBLED = envelope("ab", { garbled: true });

/** Returns an encoder that is past its first line. */
function setUp({ crlf = false, maxLineBytes = 5 } = {}) {
  const random = new ScriptedRandom({ chances: [crlf] });
  const encoder = new LineEncoder(random, maxLineBytes);
  encoder.encode(VALID, "terminated");
  return { random, encoder };
}

Deno.test("LineEncoder: with CRLF, only terminated lines get a carriage return", () => {
  const { encoder } = setUp({ crlf: true });
  assertEquals(encoder.encode(VALID, "terminated"), encode("ab\r"));
  assertEquals(encoder.encode(VALID, "unterminated"), encode("ab"));
});

Deno.test("LineEncoder: a valid line is padded to exactly the limit, and never cut", () => {
  const { encoder, random } = setUp({ crlf: true });
  random.usually = true;
  assertEquals(encoder.encode(VALID, "terminated"), encode("ab  \r"));
  assertEquals(encoder.encode(VALID, "unterminated"), encode("ab   "));
  assertEquals(
    encoder.encode(envelope("abcdef"), "terminated"),
    encode("abcdef\r"),
  );
});

Deno.test("LineEncoder: pads only up to a limit of 100,000 bytes", () => {
  const lengths = [100_000, 100_001].map((maxLineBytes) => {
    const { encoder, random } = setUp({ maxLineBytes });
    random.usually = true;
    return encoder.encode(VALID, "terminated").length;
  });
  assertEquals(lengths, [100_000, 2]);
});

Deno.test("LineEncoder: a garbled line may get a mark, an invalid byte or too much padding", () => {
  const { encoder, random } = setUp();
  const damage = ({ mark = false, invalid = false, pad = false }) => {
    random.chances = [mark, invalid, pad];
    random.ints = [1];
    return encoder.encode(GARBLED, "terminated");
  };
  assertEquals(damage({ mark: true }), encode("\ufeffab"));
  assertEquals(damage({ invalid: true }), Uint8Array.of(0x61, 0xff));
  assertEquals(damage({ pad: true }), encode("ab     "));
  assertEquals(damage({}), encode("ab"));
  assertEquals(random.ints, [1]);
});

Deno.test("LineEncoder: the first line gets neither a mark nor padding", () => {
  const random = new ScriptedRandom();
  const encoder = new LineEncoder(random, 5);
  random.usually = true;
  assertEquals(
    encoder.encode(GARBLED, "terminated"),
    Uint8Array.of(0xff, 0x62),
  );
});
