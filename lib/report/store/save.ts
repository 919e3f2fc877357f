/** Writes the files of a test that has ended. */
import {
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import type { FoundLines } from "../analysis/source_lines.ts";
import { REPEAT_FILE, writeMessages } from "./messages_file.ts";
import { reportPage } from "../pages/report_page.ts";
import { logsOf, type StoredResults, writeResults } from "./store.ts";
import { TimedLogs } from "./timed_logs.ts";

export interface EndedTest {
  stored: StoredResults;
  result: TestResult;
  options: TestOptions;
  logs: TimedLogs;
  /** The lines at the top of the report. The default is the stored text. */
  verdict?: readonly string[];
}

/** Writes the results, the history, the messages and the report. The directory already has the nodes' logs. */
export function saveTest(directory: string, test: EndedTest): void {
  const { stored, result, options, logs } = test;
  writeResults(directory, stored, result.history);
  writeMessages(
    directory,
    result,
    logs,
    options,
    stored.challenge?.id,
    stored.strict,
  );
  writeFileSync(join(directory, "index.html"), pageOf(directory, test));
}

/**
 * Adds the lines of the user's code to a stored test. If that fails, the test stays as it was.
 *
 * @param text The lines in words.
 */
export function saveLines(
  directory: string,
  test: EndedTest,
  { lines, senders, other }: FoundLines,
  text: readonly string[],
): void {
  const { result, options, logs } = test;
  const stored = {
    ...test.stored,
    text: [...test.stored.text, ...text],
    lines,
  };
  const verdict = [...test.verdict ?? test.stored.text, ...text];
  const draft = mkdtempSync(join(directory, "draft-"));
  try {
    writeResults(draft, stored, result.history);
    if (senders?.stacks.length) {
      writeMessages(
        draft,
        other ?? result,
        other ? new TimedLogs() : logs,
        options,
        stored.challenge?.id,
        stored.strict,
        senders,
        other && REPEAT_FILE,
      );
    }
    writeFileSync(
      join(draft, "index.html"),
      pageOf(directory, { ...test, stored, verdict }),
    );
    for (const name of readdirSync(draft)) {
      renameSync(join(draft, name), join(directory, name));
    }
  } finally {
    rmSync(draft, { recursive: true });
  }
}

function pageOf(
  directory: string,
  { stored, result, options, logs, verdict = stored.text }: EndedTest,
): string {
  return reportPage(result, {
    summary: stored,
    nodeIds: options.nodeIds,
    verdict,
    logs: logsOf(directory),
    logLines: logs.lines,
  });
}
