/** Checks the gallery's entries that need a real Python, Go or Node.js. */
import { assert, assertEquals } from "@std/assert";
import { assertProperties, assertRepaired, play } from "./check_entry.ts";
import { reached } from "./claims/audit.ts";
import { KINDS_OF_PROGRAMS } from "./claims/coverage.ts";
import { entriesIn } from "./entry.ts";
import { startGyre } from "./gyre.ts";
import { WANTED } from "./selection.ts";
import { assertBugNamed, assertExpected } from "./transcript.ts";

/** The figures of `gyre leaks`, which depend on the sizes of a runtime's objects. */
const AMOUNTS = /[\d,]+(?= (bytes|entries|requests)\b)/g;

/** The time of a row in a timeline. A row has none if it falls in the same ms as the row above. */
const TIME_OF_ROW =
  /^ {2}([ >?]) +(\d+\.\d+ s)? +(?=\S+ → |until |n\d+ (crashes|ends|has an uncaught))/gm;

/** Removes the parts that depend on the version of a runtime. */
function portable(transcript: string): string {
  return transcript
    .replace(TIME_OF_ROW, "  $1 ")
    .replace(/ +\d+(\.\d+)? s\b/g, " $N s")
    .replace(/--(from|to) [\d.]+/g, "--$1 $N")
    .replace(/^\$ gyre leaks [^]*/m, (text) => text.replace(AMOUNTS, "$N"));
}

Deno.test("gallery of real programs", async (t) => {
  await using gyre = startGyre(false);
  for (const entry of entriesIn("programs")) {
    await t.step(entry.name, async () => {
      const played = await play(gyre, entry);
      assertProperties(played);
      assert(
        !played.transcripts.join().includes("that differed"),
        "the observer has changed this run, so another interpreter may, too",
      );
      assertExpected(entry, portable(played.transcripts.join("\n")));
      assertBugNamed(entry, played.transcripts[0]!);
      await assertRepaired(gyre, entry);
    });
  }
  await t.step({
    name: "each kind of claim that needs a real program has an entry",
    ignore: WANTED !== undefined,
    fn: () =>
      assertEquals(KINDS_OF_PROGRAMS.filter((kind) => !reached.has(kind)), []),
  });
});
