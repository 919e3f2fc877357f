/** Runs that `gyre test` of commits 2b1b3ab and 674ccfe, and `gyre leaks` of commit 7954fbe, have stored. */
import { match } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { runsPage } from "../../lib/tools/report/pages/runs_page.ts";
import { readResults } from "../../lib/tools/report/store/results.ts";
import { storedRuns } from "../../lib/tools/report/store/store.ts";
import { outcome } from "../support/outcome.ts";
import { root } from "../support/root.ts";
import { test } from "../support/permissions.ts";

test("gyre serve lists released runs with their verdicts", () => {
  const store = fileURLToPath(new URL("runs", import.meta.url));
  const page = runsPage(
    storedRuns(store).map((run) => ({
      ...run,
      results: readResults(store, run),
    })),
  );
  match(page, />3c broadcast<\/td><td class="invalid"[^>]*>leak</);
  match(page, />3a broadcast[^<]*<\/td><td class="unknown"[^>]*>passed, with /);
  match(page, />2 unique-ids[^<]*<\/td><td class="invalid"[^>]*>failed</);
});

test("gyre show has the marks and the lines of a released diagnosis", async () => {
  const run = new URL("runs/unique-ids/20261203T000000.000Z", import.meta.url);
  const { stdout } = await outcome(
    [Deno.execPath(), "run", "-A", "main.ts", "show", fileURLToPath(run)],
    { cwd: fileURLToPath(root) },
  );
  match(stdout, /generate_ok .*\[node\.py:10\] {2}<- the same id/);
});
