/** Writes the files of a test that has ended. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestResult } from "../runner/result.ts";
import { reportPage } from "./report.ts";
import { logsOf, type StoredResults, writeResults } from "./store.ts";

/** Writes the results, the history and the report. The directory already has the nodes' logs. */
export function saveTest(
  directory: string,
  stored: StoredResults,
  result: TestResult,
  nodeIds: readonly string[],
): void {
  writeResults(directory, stored, result.history);
  writeFileSync(
    join(directory, "index.html"),
    reportPage(result, {
      summary: stored,
      nodeIds,
      verdict: stored.text,
      logs: logsOf(directory),
    }),
  );
}
