/** The step after the verdict of `gyre test` or `gyre sim`, which adds the lines of the user's code. */
import {
  type FailedRun,
  findLines,
  lackOfObserver,
} from "../lines/find_lines.ts";
import type { Machine } from "../process/machine.ts";
import { type EndedTest, saveLines } from "../report/store/save.ts";
import { progressText } from "../report/terminal/progress.ts";
import { isWorthAdding, placeLines } from "../report/text/place_lines.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import type { TestRun } from "../runner/run.ts";
import { sourceAt } from "../runtimes/source.ts";
import { build } from "./build.ts";
import type { RunContext, TaskResult } from "./challenges/command.ts";
import { USUAL_PACE } from "./test_options.ts";

/** The time between updates of the progress line, in ms. */
const PROGRESS_MS = 100;

/** The parts of that step in which the commands differ. */
export interface Repeater extends Pick<FailedRun, "grade"> {
  /** The arguments of `gyre` that repeat the run and show its lines, for a shell. */
  args: string;
  /** Whether Ctrl-C ends a watch, and not just this step. */
  isWatched?: boolean;
  /** Plays the run again, and passes its test to `watch`. */
  play(
    options: TestOptions,
    machine: Machine,
    watch: (test: TestRun) => void,
  ): Promise<TestResult>;
  /** Returns the output of `--json`, given the new results and the text of their lines. */
  jsonWith(stored: EndedTest["stored"], text: readonly string[]): object;
}

/** Returns the step for a stored test, if it needs one. A row of a table only gets the command for it. */
export async function linesStep(
  directory: string,
  test: EndedTest,
  repeater: Repeater,
  { isPrinted, signal }: RunContext,
): Promise<Pick<TaskResult<never>, "addLines" | "forLines">> {
  const { options: { bin, named }, stored: { diagnosis } } = test;
  if (!named || signal.aborted || !diagnosis.needsLines) return {};
  if (isPrinted) {
    return {
      addLines: (context) => addLines(directory, test, repeater, context),
    };
  }
  return await lackOfObserver(bin, sourceAt(named.bin))
    ? {}
    : { forLines: repeater.args };
}

async function addLines(
  directory: string,
  test: EndedTest,
  { play, grade, jsonWith, isWatched }: Repeater,
  { signal, progress, note }: RunContext,
): Promise<{ text: string[]; json: object }> {
  const { options, result, stored: summary } = test;
  let describe = () => "starting";
  const skip = isWatched ? "" : " (Ctrl-C skips this)";
  const timer = setInterval(
    () => progress(`Looking for your lines${skip}: ${describe()}`),
    PROGRESS_MS,
  );
  const found = await findLines({
    options: { ...options, pace: options.pace ?? USUAL_PACE },
    result,
    summary,
    source: sourceAt(options.named!.bin),
    grade,
    play: (options, machine, stop) =>
      play(options, machine, (repeat) => {
        describe = () => progressText(repeat.progress, options.timeLimitMs);
        stop.onabort = () => repeat.abandon("interrupted");
        if (stop.aborted) repeat.abandon("interrupted");
      }),
  }, (source) => {
    describe = () => `building ${source.typed}`;
    return build(source, "lines", () => {});
  }, signal);
  clearInterval(timer);
  const { lines } = found;
  const text = isWorthAdding(lines, result) ? placeLines(lines) : [];
  const stored = { ...summary, text: [...summary.text, ...text], lines };
  const verdict = [...test.verdict ?? summary.text, ...text];
  const withLines = { ...test, stored, verdict };
  try {
    if (!signal.aborted) await saveLines(directory, withLines, found);
  } catch (error) {
    note(`The lines can't be stored: ${(error as Error).message}`);
  }
  return { text, json: jsonWith(stored, text) };
}
