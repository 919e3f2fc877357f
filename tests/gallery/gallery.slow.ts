/** Checks all that users read about the gallery's nodes. */
import { assert, assertEquals } from "@std/assert";
import { WORKLOAD_NAMES } from "../../lib/testing/maelstrom/workloads.ts";
import { seed } from "../support/form.ts";
import { test } from "../support/permissions.ts";
import { assertProperties, assertRepaired, play } from "./check_entry.ts";
import { reached } from "./claims/audit.ts";
import { KINDS_OF_ENTRIES } from "./claims/coverage.ts";
import { entriesIn, withSeed } from "./entry.ts";
import { startGyre } from "./gyre.ts";
import { WANTED } from "./selection.ts";
import { hasMatched } from "./stored_run.ts";
import { assertBugNamed, assertExpected } from "./transcript.ts";

function heightOf(text: string): number {
  return text.trimEnd().split("\n")
    .reduce(
      (rows, { length }) => rows + Math.max(1, Math.ceil(length / 100)),
      0,
    );
}

test("gallery", async (t) => {
  await using gyre = startGyre();
  const missing = new Set<unknown>(WORKLOAD_NAMES);
  const heights: number[] = [];
  for (const entry of entriesIn("entries")) {
    await t.step(entry.name, async (t) => {
      const played = await play(gyre, entry);
      for (const { results } of played.runs) missing.delete(results.workload);
      heights.push(
        ...played.runs.flatMap(({ printed, results }) =>
          results.passed ? [] : heightOf(printed)
        ),
      );
      await t.step("claims, figures and evidence", async () => {
        assertProperties(played);
        if (seed !== 1) {
          assertProperties(await play(gyre, withSeed(entry, seed)));
        }
      });
      assertExpected(entry, played.transcripts.join("\n"));
      assertBugNamed(entry, played.transcripts[0]!);
      await assertRepaired(gyre, entry);
    });
  }
  await t.step({
    name: "nine of ten failures fit a screen of 100 × 30",
    ignore: WANTED !== undefined,
    fn() {
      const tall = heights.filter((rows) => rows > 30);
      assert(
        tall.length <= heights.length / 10,
        `${tall} of ${heights.length}`,
      );
    },
  });
  await t.step({
    name: "each kind of claim, workload and checked sentence has an entry",
    ignore: WANTED !== undefined,
    fn: () =>
      assertEquals([
        ...missing,
        ...KINDS_OF_ENTRIES.filter((kind) => !reached.has(kind)),
        ...[...hasMatched.keys()].filter((one) => !hasMatched.get(one)),
      ], []),
  });
});
