/** Writes the files of a test that has ended. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { Diagnosed, Diagnosis } from "../../diagnosis/diagnose.ts";
import type { EndedRun } from "../../diagnosis/examine.ts";
import { storedMark } from "../../diagnosis/marks.ts";
import type { FoundLines } from "../../diagnosis/story/create_story.ts";
import {
  type FileCounts,
  FILES_FOLDER,
  type NodeFiles,
} from "../../process/node_files.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Invocation } from "../invocation.ts";
import type { Report } from "../pages/first_screen.ts";
import { reportPage } from "../pages/report_page.ts";
import { restrictFiles } from "../secrets/env_file.ts";
import { createHider } from "../secrets/hider.ts";
import {
  hideInTimeline,
  withoutCommandValues,
} from "../secrets/shared_result.ts";
import { verdictText } from "../story/story.ts";
import { BRIEF } from "../story/style.ts";
import { readLogEnds } from "./log_ends.ts";
import { REPEAT_FILE, writeMessages } from "./messages_file.ts";
import { type StoredResults, writeResults } from "./results.ts";
import { markFinished } from "./running.ts";
import { isDiskFull } from "./store.ts";
import { TimedLogs } from "./timed_logs.ts";

/** A run, with the facts that only its files need. */
export interface StorableRun extends EndedRun {
  invocation: Invocation;
  logs: TimedLogs;
  /** The command that repeats the run. */
  repeat: string;
}

/** A run's results, and the commands that its report suggests. */
export interface Conclusion {
  results: StoredResults & Diagnosed;
  commands: Report["commands"];
  /** The diagnosis of the first run, if the story in `results` describes a repeat. */
  firstDiagnosis?: Diagnosis | undefined;
}

/** Returns the contents of `results.json`. Its verdict is as long as the user has asked for. */
export function resultsOf(
  { invocation, search }: StorableRun,
  diagnosed: Diagnosed,
): Conclusion["results"] {
  const { program, isVerbose = false } = invocation;
  const shared = hideInTimeline(
    withoutCommandValues(diagnosed),
    createHider(invocation),
  );
  const text = verdictText(shared, { ...BRIEF, isVerbose });
  return { kind: search ? "sim" : "test", program, ...diagnosed, text };
}

/** Writes the results, the history, the messages and the report. The directory already has the nodes' logs. */
export async function saveRun(
  directory: string,
  run: StorableRun,
  conclusion: Conclusion,
): Promise<void> {
  const { result, options, logs } = run;
  const { results } = conclusion;
  writeResults(directory, results, result.history);
  markFinished(directory);
  const facts = { challenge: results.challenge?.id, ...results.diagnosis };
  writeMessages(directory, result, logs, options, facts);
  const page = await renderReport(directory, run, conclusion);
  // `TextEncoder` encodes several times as fast as `writeFileSync` does in Deno.
  writeFileSync(join(directory, "index.html"), new TextEncoder().encode(page));
}

/**
 * Writes the files of a run's nodes. A file that can't be written is only
 * counted, but a full disk throws.
 */
export function saveNodeFiles(
  directory: string,
  { kept, dropped }: NodeFiles,
): FileCounts {
  let uncopied = 0;
  for (const [name, contents] of kept) {
    const path = join(directory, FILES_FOLDER, name);
    try {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, contents);
    } catch (error) {
      if (isDiskFull(error)) throw error;
      uncopied++;
    }
  }
  return { kept: kept.size - uncopied, dropped, uncopied };
}

/** Stores a run again, with the lines of the user's code. If that fails, the files stay as they were. */
export async function saveLines(
  directory: string,
  run: StorableRun,
  conclusion: Conclusion,
  repeatLines: FoundLines,
): Promise<void> {
  const { results } = conclusion;
  const page = await renderReport(
    directory,
    run,
    conclusion,
    repeatLines.other?.result,
  );
  const draft = mkdtempSync(join(directory, "draft-"));
  try {
    writeResults(draft, results, run.result.history);
    writeMessagesWithStacks(draft, run, results, repeatLines);
    writeFileSync(join(draft, "index.html"), page);
    restrictFiles(draft, run.invocation.env);
    for (const name of readdirSync(draft)) {
      renameSync(join(draft, name), join(directory, name));
    }
  } finally {
    rmSync(draft, { recursive: true });
  }
}

/**
 * Writes the messages again, now with the stacks that sent them. Gyre got the
 * stacks from a second run. If that run's messages differ, they go into a file
 * of their own.
 */
function writeMessagesWithStacks(
  directory: string,
  { result, options, logs }: StorableRun,
  results: Conclusion["results"],
  { senders, other }: FoundLines,
): void {
  const challenge = results.challenge?.id;
  if (other) {
    const marks = other.marks.map(storedMark);
    const facts = { challenge, blame: other.blame, marks };
    const file = { senders, name: REPEAT_FILE };
    writeMessages(
      directory,
      other.result,
      new TimedLogs(),
      options,
      facts,
      file,
    );
  } else if (senders?.stacks.length) {
    const facts = { challenge, ...results.diagnosis };
    writeMessages(directory, result, logs, options, facts, { senders });
  }
}

function renderReport(
  directory: string,
  run: StorableRun,
  { results, commands, firstDiagnosis }: Conclusion,
  repeat?: TestResult,
): Promise<string> {
  return reportPage(results, {
    ...run,
    logEnds: readLogEnds(directory),
    repeat,
    firstDiagnosis,
    commands: { "Repeat this run": run.repeat, ...commands },
  });
}
