/** Checks a workload's own samples before its test. */
import { join } from "node:path";
import { type Problem, toFindings } from "../../../testing/checkers/finding.ts";
import type { Finding } from "../../../testing/checkers/history.ts";
import type { Sample } from "../../../testing/maelstrom/test_workload.ts";
import type { TestOptions } from "../options.ts";
import type { ProcessesContext } from "../processes.ts";
import {
  checkSample,
  explainEarlyExit,
  type Pipe,
  type SampleResult,
} from "./check.ts";
import { pipeSample } from "./pipe.ts";
import { evidenceLines, failureText } from "./words.ts";

export const SAMPLES_CHECK = "samples";

/** @throws {Error} The program can't be started, or the signal has aborted. */
export async function runWorkloadSamples(
  samples: readonly Sample[],
  { bin: file, args, env, script, pace }: TestOptions,
  { machine, logDirectory, isStalled }: Pick<
    ProcessesContext,
    "machine" | "logDirectory" | "isStalled"
  >,
  signal: AbortSignal,
): Promise<SampleResult[]> {
  const pipeWith = (logFile?: string): Pipe => (piping) => {
    const program = { file, env, isStalled, ...logFile && { logFile } };
    return pipeSample(piping, program, machine, signal);
  };
  // A search repeats the samples with each of its seeds.
  const mode = script ? "once" : pace ? "virtual-time" : "real-time";
  const results = await Promise.all(samples.map((sample, i) => {
    const logFile = logDirectory && join(logDirectory, `sample-${i + 1}.log`);
    return checkSample(sample, pipeWith(logFile), { mode, args });
  }));
  await explainEarlyExit(results, pipeWith(), args);
  return results;
}

export function sampleFindings(results: readonly SampleResult[]): Finding[] {
  if (results.length === 0) return [];
  const problems = results.flatMap((result): Problem[] => {
    if (!result.difference) return [];
    const { found, expected } = result.difference;
    const headline = `${result.sample.name}: ${failureText(result)}`;
    const text = [headline, ...evidenceLines(result)].join("\n");
    return [{ kind: "wrong-value", values: [found, expected], text }];
  });
  return toFindings(SAMPLES_CHECK, problems, `${results.length} sample cases`);
}
