/** The messages that a report's player marks. */
import { assertEquals } from "@std/assert";
import { findBlamed } from "../../../../lib/tools/report/pages/blamed.ts";
import { lostValue } from "../../../support/report/reports.ts";

const { tested: { result, summary: { diagnosis } } } = await lostValue("");

function listBlamed(changes: Partial<typeof diagnosis> = {}): string[] {
  return [...findBlamed(result, { ...diagnosis, ...changes })].map((
    [{ line }, label],
  ) => `${JSON.parse(line).body.type}: ${label.replace(/\d+/, "N")}`);
}

Deno.test("blamed: the player marks the red arrows of the diagram, and none of its other messages", () => {
  assertEquals(diagnosis.story.arrows.length, 5);
  assertEquals(listBlamed(), ["tell: lost", "read_ok: lacks the value N"]);
});

Deno.test("blamed: a loss alone doesn't blame a message that is only context", () => {
  const marks = diagnosis.marks.map((mark) => ({
    ...mark,
    role: "context" as const,
  }));
  assertEquals(listBlamed({ marks }), ["read_ok: lacks the value N"]);
});

Deno.test("blamed: neither a repeat nor the set-up has messages in the player", () => {
  const { story } = diagnosis;
  assertEquals(listBlamed({ story: { ...story, run: "repeat" } }), []);
  const arrows = story.arrows.map((arrow) => ({ ...arrow, m: 0 }));
  assertEquals(listBlamed({ story: { ...story, arrows } }), []);
});
