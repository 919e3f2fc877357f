/** The input of a diagnosis and the text of its verdict, for tests that run no command. */
import type { TestResult } from "../../lib/tools/runner/result.ts";
import type { TestOptions } from "../../lib/tools/runner/options.ts";
import type { Grading } from "../../lib/tools/diagnosis/analysis/summarize.ts";
import type { Diagnosed } from "../../lib/tools/diagnosis/diagnose.ts";
import { BRIEF, type Style } from "../../lib/tools/report/story/style.ts";
import { verdictText } from "../../lib/tools/report/story/story.ts";
import type { EndedRun } from "../../lib/tools/diagnosis/examine.ts";
import { TimedLogs } from "../../lib/tools/report/store/timed_logs.ts";

/** @param facts Those of a command line, of an earlier diagnosis, or of the run. */
export function endedRun(
  result: TestResult,
  options: TestOptions,
  {
    challenge,
    strict = false,
    wasFree = false,
    args = [],
    durationMs = 0,
    ...facts
  }:
    & Partial<Grading & Omit<EndedRun, "options">>
    & { args?: readonly string[] } = {},
): EndedRun {
  const command = ["gyre test", ...args].join(" ");
  const grading = { command, challenge, strict, wasFree };
  const { logs = new TimedLogs(), last, search } = facts;
  const invocation = { startedMs: Infinity };
  return {
    result,
    options,
    grading,
    durationMs,
    logs,
    invocation,
    last,
    search,
  };
}

export function verdictLines(
  run: Diagnosed,
  style: Partial<Style> = {},
): string[] {
  return verdictText(run, { ...BRIEF, isVerbose: true, ...style });
}
