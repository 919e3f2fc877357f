/** Checks all that users read about the gallery's nodes. */
import { assertEquals } from "@std/assert";
import { ALL_RULES } from "../../lib/diagnosis/causes/programs.ts";
import { WORKLOAD_NAMES } from "../../lib/maelstrom/workloads.ts";
import { seed } from "../support/form.ts";
import { test, variable } from "../support/permissions.ts";
import { assertProperties, assertRepaired, play } from "./check_entry.ts";
import { entriesIn, withSeed } from "./entry.ts";
import { startGyre } from "./gyre.ts";
import { hasMatched } from "./stored_run.ts";
import { assertBugNamed, assertExpected } from "./transcript.ts";

test("gallery", async (t) => {
  await using gyre = startGyre();
  const missing = new Set<unknown>([
    ...Object.keys(ALL_RULES),
    ...WORKLOAD_NAMES,
  ]);
  for (const entry of entriesIn("entries")) {
    await t.step(entry.name, async (t) => {
      const played = await play(gyre, entry);
      for (const { results: { workload, diagnosis } } of played.runs) {
        missing.delete(workload);
        for (const { kind } of diagnosis.notes) missing.delete(kind);
      }
      await t.step("figures and evidence", async () => {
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
    name: "each kind of cause, workload and checked sentence has an entry",
    ignore: variable("GYRE_ENTRY") !== undefined,
    fn: () =>
      assertEquals([
        ...missing,
        ...[...hasMatched.keys()].filter((one) => !hasMatched.get(one)),
      ], []),
  });
});
