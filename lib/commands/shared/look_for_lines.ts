/** Repeats a failed run to find the lines of the user's code, and shows the progress. */
import type { EndedRun, Failed } from "../../tools/diagnosis/examine.ts";
import type { FoundLines } from "../../tools/diagnosis/story/create_story.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import type { Machine } from "../../tools/process/machine.ts";
import { progressText } from "../../tools/report/terminal/progress.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import type { TestResult } from "../../tools/runner/result.ts";
import type { TestRun } from "../../tools/runner/run.ts";
import { findLines, linesIn } from "../../tools/source_lines/find_lines.ts";
import type { ObservedRun } from "../../tools/source_lines/observed_run.ts";
import type { FailedRun } from "../../tools/source_lines/repeat.ts";
import { build } from "../program/build.ts";
import type { RunContext } from "../challenges/command.ts";
import { USUAL_PACE } from "../test_options/options.ts";

/** The time between updates of the progress line, in ms. */
const PROGRESS_MS = 100;

/** The means to run a failed test again. */
export interface Repeatable extends Pick<FailedRun, "holdMs"> {
  /** Plays a run of the user's module again in the simulator. */
  observe?: (() => Promise<ObservedRun | undefined>) | undefined;
  /** Plays a run of a program again, and passes its test to `onStart`. */
  play(
    options: TestOptions,
    machine: Machine,
    onStart: (test: TestRun) => void,
  ): Promise<TestResult>;
  /** Whether Ctrl-C ends a watch, and not just this step. */
  isWatched?: boolean;
}

/**
 * Repeats a failed run under observation, to find the lines of the user's code
 * that took part.
 *
 * @param first The examination of the run that has failed.
 */
export async function lookForLines(
  run: EndedRun & Repeatable,
  first: Failed,
  { signal, progress, note }: RunContext,
  find: typeof findLines = findLines,
): Promise<FoundLines> {
  const { options, observe, play, holdMs, isWatched } = run;
  if (observe) return linesIn({ ended: run, first }, await observe(), signal);
  const skipHint = isWatched ? "" : " (Ctrl-C skips this)";
  // Each step replaces this function, which the timer calls for the progress line.
  let describeStep = () => "starting";
  const failedRun: FailedRun = {
    ended: run,
    first,
    options: { ...options, pace: options.pace ?? USUAL_PACE },
    source: options.named && sourceAt(options.named.bin),
    holdMs,
    build(source, purpose) {
      describeStep = () => `building ${source.typed}`;
      return build(source, purpose, () => {});
    },
    announce(ms, attempts) {
      const times = attempts > 1 ? `, up to ${attempts} times` : "";
      const seconds = Math.ceil(ms / 1000);
      note(
        `To find your lines, Gyre repeats the run in real time: about ${seconds} s${times}${skipHint}.`,
      );
    },
    play: (repeatOptions, machine, stop) =>
      play(repeatOptions, machine, (repeat) => {
        describeStep = () =>
          progressText(repeat.progress, repeatOptions.timeLimitMs);
        stop.onabort = () => repeat.abandon("interrupted");
        if (stop.aborted) repeat.abandon("interrupted");
      }),
  };
  const timer = setInterval(
    () => progress(`Looking for your lines${skipHint}: ${describeStep()}`),
    PROGRESS_MS,
  );
  try {
    return await find(failedRun, signal);
  } finally {
    clearInterval(timer);
  }
}
