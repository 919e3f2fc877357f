/** `gyre test --watch --samples` notices a change of the samples. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { Sources } from "../../../../lib/commands/test/watch/sources.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { test } from "../../../support/permissions.ts";
import { save } from "./running_watch.ts";

const FILES = { "task": "", "s/input-1.txt": "", "s/expected-1.txt": "2" };

test("watch: a page of samples counts, and so do the files in a folder of samples", () =>
  inFolder(FILES, async (cwd) => {
    const cases = { task: "task", s: "s/expected-1.txt" };
    for (const [samples, changed] of Object.entries(cases)) {
      const sources = new Sources(join(cwd, samples));
      save(join(cwd, changed), "3");
      assertEquals(
        await sources.waitForChanges(AbortSignal.timeout(60_000)),
        [join(cwd, changed)],
      );
    }
  }));
