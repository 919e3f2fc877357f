/** `gyre test --samples`: pipes an exercise's samples into a program. */
import { MachineError } from "../../../tools/process/machine.ts";
import {
  type CommandResult,
  NOT_RUN,
} from "../../../tools/report/terminal/command_result.ts";
import type { TestOptions } from "../../../tools/runner/options.ts";
import {
  checkSample,
  explainEarlyExit,
  type Pipe,
  type SampleResult,
} from "../../../tools/runner/samples/check.ts";
import { pipeSample } from "../../../tools/runner/samples/pipe.ts";
import { UsageError } from "../../../util/command_line.ts";
import type { Request, RunContext } from "../../challenges/command.ts";
import { computer } from "../../shared/computer.ts";
import type { TEST } from "../../test_options/flags.ts";
import { randomSeed } from "../../test_options/options.ts";
import { fallBackToRealTime, type GradedTest } from "../run.ts";
import { readSamples } from "./files.ts";
import type { SampleSet } from "./sample.ts";
import { samplesVerdict } from "./verdict.ts";

/** The flags that `--samples` allows. All others concern a cluster, or several challenges. */
const ALLOWED_FLAGS: readonly string[] = [
  "samples",
  "bin",
  "env",
  "watch",
  "json",
  "verbose",
  "strict",
  "test-count",
  "virtual-time",
  "real-time",
  "seed",
  "date",
];

/**
 * Reads the samples of `--samples`, if a request has that flag.
 *
 * @throws {UsageError} They can't be read, or the request asks for something else, too.
 */
export function readRequestedSamples(
  { challenge, parsed: { given, labels, values } }: Request<typeof TEST.flags>,
): SampleSet | undefined {
  if (values.samples === undefined) return undefined;
  const refuse = (part: string) =>
    new UsageError(`--samples runs only the samples: leave out ${part}`);
  if (challenge) throw refuse("the challenge");
  const flag = given.find((name) => !ALLOWED_FLAGS.includes(name));
  if (flag) throw refuse(labels[flag] ?? `--${flag}`);
  return readSamples(values.samples);
}

/** Runs the samples in turn, and returns their verdict. After Ctrl-C, the verdict covers those that have run. */
export async function runSamples(
  set: SampleSet,
  graded: GradedTest,
  context: RunContext,
): Promise<CommandResult> {
  const { signal, progress } = context;
  const { samples } = set;
  const test = { ...graded.test, seed: graded.test.seed ?? randomSeed() };
  const pipe = createPipe(test, signal);
  const { args } = test;
  const mode = test.pace ? "virtual-time" : "real-time";
  const results: SampleResult[] = [];
  try {
    for (const sample of samples) {
      progress(`Sample ${results.length + 1} of ${samples.length}`);
      results.push(await checkSample(sample, pipe, { mode, args }));
    }
    progress("Looking for a cause");
    await explainEarlyExit(results, pipe, args);
  } catch (error) {
    if (!signal.aborted) {
      const needsRealTime = error instanceof MachineError;
      if (!needsRealTime || !graded.triesVirtualTime) throw error;
      return await runSamples(
        set,
        fallBackToRealTime(graded, context),
        context,
      );
    }
    // A watch cancels a round only to start the next one, or to end.
    if (graded.round) return NOT_RUN;
  }
  const run = {
    ...set,
    results,
    isInterrupted: signal.aborted,
    isStrict: graded.grading.strict,
  };
  return samplesVerdict(run, test, graded.invocation);
}

/**
 * Returns a function that runs the program once with some input. Each run gets the next
 * seed, and a machine of its own, so that it finds no files of earlier runs.
 */
function createPipe(test: TestOptions, signal: AbortSignal): Pipe {
  const { bin: file, env } = test;
  let { seed } = test;
  return async (piping) => {
    const machine = await computer.openMachine({ ...test, seed: seed++ });
    try {
      const output = await pipeSample(
        piping,
        { file, env },
        machine,
        signal,
      );
      if (output.unsupported === undefined) return output;
      throw new MachineError(`the program ${output.unsupported}`);
    } finally {
      machine.time.stop();
      machine.close();
    }
  };
}
