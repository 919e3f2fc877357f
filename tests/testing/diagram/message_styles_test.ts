import { assertEquals } from "@std/assert";
import {
  COLOURS,
  FAILED_COLOUR,
  REFUSED_COLOUR,
} from "../../../lib/testing/diagram/message_colours.ts";
import { MessageStyler } from "../../../lib/testing/diagram/message_styles.ts";

Deno.test("styles: a reply has its request's colour, and an error that of its certainty", () => {
  const styler = new MessageStyler({});
  const bodies = [
    { type: "a" },
    { type: "b" },
    { type: "a_ok" },
    { type: "error", code: 22 },
    { type: "error", code: 13 },
  ];
  const styles = bodies.map((body) => styler.style(body));
  assertEquals(styles.map(({ colour }) => colour), [
    COLOURS[0],
    COLOURS[1],
    COLOURS[0],
    REFUSED_COLOUR,
    FAILED_COLOUR,
  ]);
  assertEquals(styles.map(({ isReply }) => isReply), [
    false,
    false,
    true,
    true,
    true,
  ]);
});

Deno.test("styles: the palette starts over when it is used up", () => {
  const types = COLOURS.map((_, i) => `type${i}`);
  assertEquals(
    new MessageStyler({ types }).style({ type: "next" }).colour,
    COLOURS[0],
  );
});

Deno.test("styles: an error whose code is not a number is indefinite", () => {
  for (const code of ["22", [22], true, null, undefined]) {
    const { colour } = new MessageStyler({}).style({ type: "error", code });
    assertEquals(colour, FAILED_COLOUR);
  }
});
