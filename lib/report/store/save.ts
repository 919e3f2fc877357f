/** Writes the files of a test that has ended. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import { writeMessages } from "./messages_file.ts";
import { reportPage } from "../pages/report_page.ts";
import { logsOf, type StoredResults, writeResults } from "./store.ts";
import type { TimedLogs } from "./timed_logs.ts";

/**
 * Writes the results, the history, the messages and the report. The directory already has the nodes' logs.
 *
 * @param verdict The lines at the top of the report.
 */
export function saveTest(
  directory: string,
  stored: StoredResults,
  result: TestResult,
  options: TestOptions,
  timed: TimedLogs,
  verdict: readonly string[] = stored.text,
): void {
  writeResults(directory, stored, result.history);
  writeMessages(
    directory,
    result,
    timed,
    options,
    stored.challenge?.id,
    stored.strict,
  );
  writeFileSync(
    join(directory, "index.html"),
    reportPage(result, {
      summary: stored,
      nodeIds: options.nodeIds,
      verdict,
      logs: logsOf(directory),
      logLines: timed.lines,
    }),
  );
}
