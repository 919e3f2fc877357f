/** The step after the verdict of `gyre test` or `gyre sim`, which adds the lines of the user's code. */
import { join, relative } from "node:path";
import { nextStepsOf } from "../tools/debugging/next_steps.ts";
import { findLines, linesIn } from "../tools/source_lines/find_lines.ts";
import { lackOfObserver } from "../tools/source_lines/observable.ts";
import type { ObservedRun } from "../tools/source_lines/observed_run.ts";
import type { FailedRun } from "../tools/source_lines/repeat.ts";
import type { Machine } from "../tools/process/machine.ts";
import type { FoundLines } from "../tools/report/evidence/told_run.ts";
import { REPEAT_FILE } from "../tools/report/store/messages_file.ts";
import {
  type EndedTest,
  saveLines,
  storyOf,
  textOf,
} from "../tools/report/store/save.ts";
import type { NextSteps } from "../tools/report/terminal/command_result.ts";
import { progressText } from "../tools/report/terminal/progress.ts";
import type { TestOptions } from "../tools/runner/options.ts";
import type { TestResult } from "../tools/runner/result.ts";
import type { TestRun } from "../tools/runner/run.ts";
import { sourceAt } from "../tools/languages/source.ts";
import { build } from "./build.ts";
import type { Finished, RunContext, TaskResult } from "./challenges/command.ts";
import { USUAL_PACE } from "./test_options.ts";

/** The time between updates of the progress line, in ms. */
const PROGRESS_MS = 100;

/** The parts of that step in which the commands differ. */
export interface Repeater extends Pick<FailedRun, "grade" | "holdMs"> {
  /** The observed run, if the simulator has played it already. */
  observed?: ObservedRun | undefined;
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
  /** Returns the output of `--json`, given the new results. */
  jsonWith(stored: EndedTest["stored"]): object;
}

/** Returns the step for a stored test. A row of a table only gets the command for it. */
export async function linesStep(
  directory: string,
  test: EndedTest,
  repeater: Repeater,
  { isPrinted, signal }: RunContext,
): Promise<Pick<TaskResult<never>, "telling" | "forLines">> {
  const { options: { bin, named }, stored, frame: { opening } } = test;
  const needsLines = (named || repeater.observed) && !signal.aborted &&
    stored.diagnosis.needsLines;
  if (isPrinted) {
    const finish = (context: RunContext) =>
      needsLines
        ? addLines(directory, test, repeater, context)
        : Promise.resolve({ story: storyOf(test, stored) });
    return { telling: { opening, finish } };
  }
  return needsLines &&
      !(named && await lackOfObserver(bin, sourceAt(named.bin)))
    ? { forLines: repeater.args }
    : {};
}

async function addLines(
  directory: string,
  test: EndedTest,
  repeater: Repeater,
  context: RunContext,
): Promise<Finished> {
  const { result, stored: summary } = test;
  const { observed, grade, jsonWith } = repeater;
  const { signal, note } = context;
  const found = observed
    ? linesIn({ result, summary, grade }, observed)
    : await repeatProgram(test, repeater, context);
  const text = textOf(test, summary, found);
  const stored = { ...summary, text, lines: found.lines };
  let { nextSteps } = test;
  try {
    if (!signal.aborted) {
      nextSteps = nextStepsAfter(found, directory, test);
      await saveLines(directory, { ...test, stored, nextSteps }, found);
    }
  } catch (error) {
    nextSteps = test.nextSteps;
    note(`The lines can't be stored: ${(error as Error).message}`);
  }
  return {
    story: storyOf(test, summary, found),
    json: jsonWith(stored),
    nextSteps,
  };
}

async function repeatProgram(
  { options, result, stored: summary }: EndedTest,
  { play, grade, holdMs, isWatched }: Repeater,
  { signal, progress, note }: RunContext,
): Promise<FoundLines> {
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
    holdMs,
    announce(ms, attempts) {
      const times = attempts > 1 ? `, up to ${attempts} times` : "";
      const seconds = Math.ceil(ms / 1000);
      note(
        `To find your lines, Gyre repeats the run in real time: about ${seconds} s${times}${skip}.`,
      );
    },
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
  return found;
}

/** Points the suggested commands to the repeat, if the story is about that. */
function nextStepsAfter(
  { other }: FoundLines,
  directory: string,
  { nextSteps, options }: EndedTest,
): NextSteps | undefined {
  return nextSteps && other
    ? {
      ...nextSteps,
      ...nextStepsOf(other.result, options, other),
      run: relative("", join(directory, REPEAT_FILE)),
    }
    : nextSteps;
}
