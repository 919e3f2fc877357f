/** The reports of claims that are false, and of those that no check knows. */
import { assertEquals } from "@std/assert";
import { blankRun } from "./audit.ts";
import { failedClaims } from "./check.ts";
import type { Run } from "./run.ts";
import { FACTS } from "./table.ts";

const SILENT = 'n0 got "read" at 0.000 s, and sent nothing afterwards.';

/** Returns the lines of the last report about a note, in a run without messages. */
function reportOn(kind: string, text: string): string[] | undefined {
  const run = blankRun();
  const notes = [{ kind, text }];
  const story = { ...run.story, opening: [], caveats: [], remarks: [], notes };
  const reports = failedClaims({ ...run, story } as Run);
  return reports.at(-1)?.split("\n").map((line) => line.trim());
}

Deno.test("a claim that its check refutes is reported as false, with the fact that it needs", () => {
  assertEquals(reportOn("silent", SILENT), [
    `False claim: silent: ${SILENT}`,
    `needs: ${FACTS.get("silent")?.fact}`,
  ]);
});

Deno.test("an unknown sentence is reported as unchecked, with the file for its check", () => {
  assertEquals(reportOn("silent", "n0 hangs."), [
    "Unchecked claim: silent: n0 hangs.",
    'No check knows this sentence. Add one to the checks of "silent" in tests/gallery/claims/facts/replies.ts.',
  ]);
});

Deno.test("an unknown kind is reported as unchecked, with the folder for its fact", () => {
  assertEquals(reportOn("guess", "n0 hangs."), [
    "Unchecked claim: guess: n0 hangs.",
    'No check knows this kind. Add a fact for "guess" to a file in tests/gallery/claims/facts/.',
  ]);
});

Deno.test("a hint's unknown advice is reported as unchecked, with the folder for its check", () => {
  assertEquals(reportOn("silent", `${SILENT} Fix: wake it.`), [
    "Unchecked claim: fix: wake it.",
    "No check knows this advice. Add one to the fact of its Remedy in tests/gallery/claims/facts/.",
  ]);
});
