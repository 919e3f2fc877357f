/** Runs that `gyre test` of commit 2b1b3ab and `gyre leaks` of commit 7954fbe have stored. */
import { match } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { runsPage } from "../../lib/tools/report/pages/runs_page.ts";
import { readResults, storedRuns } from "../../lib/tools/report/store/store.ts";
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
  match(page, />3a broadcast[^<]*<\/td><td class="valid"/);
});
