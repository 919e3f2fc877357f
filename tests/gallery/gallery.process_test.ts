/** Checks all that users read about the gallery's nodes. */
import { assertEquals } from "@std/assert";
import { test } from "../support/permissions.ts";
import { entriesIn } from "./entry.ts";
import { startGyre } from "./gyre.ts";
import {
  assertBugNamed,
  assertExpected,
  folderFor,
  transcriptOf,
} from "./transcript.ts";

test("gallery", async (t) => {
  await using gyre = startGyre();
  for (const entry of entriesIn("entries")) {
    await t.step(entry.name, async () => {
      const folder = folderFor(entry, entry.source);
      const parts: string[] = [];
      for (const args of entry.commands) {
        parts.push(transcriptOf(args, await gyre.run(folder, args), folder));
      }
      assertExpected(entry, parts.join("\n"));
      assertBugNamed(entry, parts[0]!);
      if (!entry.bug?.repaired) return;
      const { code, stdout, stderr } = await gyre.run(
        folderFor(entry, entry.bug.repaired),
        [...entry.commands[0]!, "--strict"],
      );
      assertEquals(code, 0, `the repaired node fails: ${stderr}${stdout}`);
    });
  }
});
