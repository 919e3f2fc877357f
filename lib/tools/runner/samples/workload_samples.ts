/**
 * Runs a workload's samples (fixed inputs with expected outputs) before its
 * test.
 */
import { type Problem, toFindings } from "../../../testing/checkers/finding.ts";
import type { Finding } from "../../../testing/checkers/history.ts";
import type { Sample } from "../../../testing/maelstrom/built_in.ts";
import type { TestOptions } from "../options.ts";
import { logFileIn, type ProcessesContext } from "../processes.ts";
import {
  checkSample,
  explainEarlyExit,
  isFailed,
  type Pipe,
  type SampleOptions,
  type SampleResult,
} from "./check.ts";
import { pipeSample } from "./pipe.ts";
import { evidenceLines, failureText } from "./words.ts";

/** The name of the check in the findings about samples. */
export const SAMPLES_CHECK = "samples";

/**
 * Checks the program against all samples at once, each in a process of its own.
 *
 * @throws {Error} The program can't be started, or the signal has aborted.
 */
export async function runWorkloadSamples(
  samples: readonly Sample[],
  { bin: file, args, env, script, pace }: TestOptions,
  { machine, logDirectory, checkForStall }: Pick<
    ProcessesContext,
    "machine" | "logDirectory" | "checkForStall"
  >,
  signal: AbortSignal,
): Promise<SampleResult[]> {
  const pipeWith = (logFile?: string): Pipe => (piping) => {
    const program = { file, env, checkForStall, logFile };
    return pipeSample(piping, program, machine, signal);
  };
  const mode = chooseMode({ script, pace });
  const results = await Promise.all(samples.map((sample, i) => {
    const logFile = logFileIn(logDirectory, `sample-${i + 1}`);
    return checkSample(sample, pipeWith(logFile), { mode, args });
  }));
  await explainEarlyExit(results, pipeWith(), args);
  return results;
}

function chooseMode(
  { script, pace }: Pick<TestOptions, "script" | "pace">,
): SampleOptions["mode"] {
  if (script) return "once"; // a search repeats the samples with each of its seeds
  return pace ? "virtual-time" : "real-time";
}

/**
 * Converts the results of samples to the findings of a test.
 *
 * Promise: A solution passes both sample cases.
 * Source: the exercise, "Sample Test Cases"
 */
export function sampleFindings(results: readonly SampleResult[]): Finding[] {
  if (results.length === 0) return [];
  const problems = results.filter(isFailed).map((result): Problem => {
    const { found, expected } = result.difference;
    const headline = `${result.sample.name}: ${failureText(result)}`;
    const text = [headline, ...evidenceLines(result)].join("\n");
    return { kind: "wrong-value", values: [found, expected], text };
  });
  return toFindings(SAMPLES_CHECK, problems, `${results.length} sample cases`);
}
