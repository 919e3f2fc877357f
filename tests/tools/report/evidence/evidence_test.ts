/** The choice of the notes that a story shows. */
import { assertEquals } from "@std/assert";
import { chooseNotes } from "../../../../lib/tools/report/evidence/notes.ts";
import { withoutForeignCode } from "../../../../lib/tools/report/evidence/shareable.ts";
import { mark, sourcesOf } from "../../../support/source/sources.ts";
import { note } from "../../../support/report/story_parts.ts";

const texts = (items: { text: string }[]) =>
  items.map(({ text }) => text).join();

const NOTES = [
  note("Also", "also"),
  note("Hint", "hint"),
  note("Seen", "seen"),
  note("Fix", "fix"),
  note(undefined, "fact"),
  note(undefined, "optional", { isOptional: true }),
  note(undefined, "error", { kind: "repeat-error" }),
];

/** Returns the facts, the uncaught errors and the conclusion. */
function chosen(
  notes: typeof NOTES,
  { isComplete = false, isVerbose = false } = {},
) {
  const { facts, uncaught, conclusion } = chooseNotes(
    { notes, isComplete },
    { isVerbose },
  );
  return [facts, uncaught, conclusion].map(texts);
}

Deno.test("notes: an observation leads unless a cause is proven", () => {
  assertEquals(chosen(NOTES), ["fact", "error", "seen,fix,hint,also"]);
  assertEquals(chosen([...NOTES, note("Cause", "cause")]), [
    "fact",
    "error",
    "cause,seen,fix,hint,also",
  ]);
  assertEquals(chosen([...NOTES, note("Cause", "")]), chosen(NOTES));
});

Deno.test("notes: optional ones need --verbose, and a complete opening leaves only the repeat's errors", () => {
  assertEquals(chosen(NOTES, { isVerbose: true })[0], "fact,optional");
  assertEquals(chosen(NOTES, { isComplete: true }), ["", "error", ""]);
});

Deno.test("a shared story has no foreign code, in its places or in the evidence of their kind", () => {
  const evidence = ["secret()"];
  const { places, notes } = withoutForeignCode({
    places: [
      mark(1, { file: "lib.py", code: "secret()" }),
      mark(1, { kind: "sent", code: "own()" }),
    ],
    notes: [
      note("Seen", "a", { evidence }),
      note("Seen", "b", { kind: "sent", evidence }),
    ],
  }, sourcesOf({ "lib.py": "foreign" }));
  assertEquals(places.map(({ code }) => code), ["…", "own()"]);
  assertEquals(notes.map(({ evidence }) => evidence), [[], evidence]);
});
