/** Writes the files of a test that has ended. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import { FILES_FOLDER } from "../../process/node_files.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import type { FoundLines } from "../evidence/told_run.ts";
import { type ReportContext, reportPage } from "../pages/report_page.ts";
import { type Story, verdictText } from "../story/story.ts";
import { BRIEF, VERBOSE } from "../story/style.ts";
import { nextCommands, type NextSteps } from "../terminal/command_result.ts";
import type { Frame } from "../text/frame.ts";
import { REPEAT_FILE, writeMessages } from "./messages_file.ts";
import { logsOf, type StoredResults, writeResults } from "./store.ts";
import { TimedLogs } from "./timed_logs.ts";

export interface EndedTest
  extends Pick<ReportContext, "invocation" | "remarks" | "unchecked"> {
  stored: StoredResults & Diagnosed;
  result: TestResult;
  options: TestOptions;
  logs: TimedLogs;
  frame: Frame;
  /** The command that repeats the run. */
  repeat: string;
  nextSteps: NextSteps | undefined;
}

type Unstored = Omit<EndedTest, "stored" | "repeat" | "nextSteps">;

export function storyOf(
  { result, options, frame, logs, invocation: { startedMs } }: Unstored,
  { diagnosis }: Diagnosed,
  found?: FoundLines,
): Story {
  return {
    result,
    diagnosis,
    found,
    options,
    frame,
    startedMs,
    logs: logs.lines,
  };
}

/** Returns a test's verdict as it is stored: as long as the user has asked for, and without colours. */
export function textOf(
  test: Unstored,
  summary: Diagnosed,
  found?: FoundLines,
): string[] {
  const style = test.invocation.isVerbose ? VERBOSE : BRIEF;
  return verdictText(storyOf(test, summary, found), style);
}

/** Writes the results, the history, the messages, the report and the nodes' files. The directory already has the nodes' logs. */
export async function saveTest(
  directory: string,
  test: EndedTest,
): Promise<void> {
  const { stored, result, options, logs } = test;
  writeResults(directory, stored, result.history);
  const facts = { challenge: stored.challenge?.id, ...stored.diagnosis };
  writeMessages(directory, result, logs, options, facts);
  // This encodes several times as fast as `writeFileSync` does in Deno.
  const page = new TextEncoder().encode(await pageOf(directory, test));
  writeFileSync(join(directory, "index.html"), page);
  for (const [name, contents] of result.files?.kept ?? []) {
    const path = join(directory, FILES_FOLDER, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, contents);
  }
}

/** Stores a test again, with the lines of the user's code. If that fails, the files stay as they were. */
export async function saveLines(
  directory: string,
  test: EndedTest,
  found: FoundLines,
): Promise<void> {
  const { senders, other } = found;
  const { stored, result, options, logs } = test;
  const page = await pageOf(directory, test, found);
  const draft = mkdtempSync(join(directory, "draft-"));
  try {
    writeResults(draft, stored, result.history);
    if (other || senders?.stacks.length) {
      writeMessages(
        draft,
        other?.result ?? result,
        other ? new TimedLogs() : logs,
        options,
        { challenge: stored.challenge?.id, ...(other ?? stored).diagnosis },
        senders,
        other && REPEAT_FILE,
      );
    }
    writeFileSync(join(draft, "index.html"), page);
    for (const name of readdirSync(draft)) {
      renameSync(join(draft, name), join(directory, name));
    }
  } finally {
    rmSync(draft, { recursive: true });
  }
}

function pageOf(
  directory: string,
  test: EndedTest,
  found?: FoundLines,
): Promise<string> {
  const { stored, result, logs, nextSteps, invocation } = test;
  // A report outlives the link store/latest, so its commands name the directory.
  const { sim, show, replay } = nextCommands(
    { show: [], ...nextSteps },
    relative("", directory),
    invocation.gyre,
  );
  return reportPage(result, {
    ...test,
    summary: stored,
    text: verdictText(storyOf(test, stored, found), VERBOSE),
    found,
    commands: {
      "Repeat this run": test.repeat,
      "Look for a short run": sim,
      "List messages and logs": show,
      [`Debug ${nextSteps?.replay}`]: replay,
    },
    logs: logsOf(directory),
    logLines: logs.lines,
  });
}
