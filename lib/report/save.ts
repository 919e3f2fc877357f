/** Writes the files of a test that has ended. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestResult } from "../runner/result.ts";
import { reportPage } from "./report.ts";
import { logsOf, type StoredResults, writeResults } from "./store.ts";

/**
 * Writes the results, the history and the report. The directory already has the nodes' logs.
 *
 * @param verdict The lines at the top of the report.
 */
export function saveTest(
  directory: string,
  stored: StoredResults,
  result: TestResult,
  nodeIds: readonly string[],
  verdict: readonly string[] = stored.text,
): void {
  writeResults(directory, stored, result.history);
  writeFileSync(
    join(directory, "index.html"),
    reportPage(result, {
      summary: stored,
      nodeIds,
      verdict,
      logs: logsOf(directory),
    }),
  );
}
