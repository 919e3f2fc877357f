/** Decides whether a program passes some samples. */
import type { Sample } from "../../../testing/maelstrom/test_workload.ts";
import type { Message } from "../../../core/rpc/message.ts";
import { canonical } from "../../../util/canonical.ts";
import { tryParseExact } from "../../../util/exact_json.ts";
import { type Difference, firstDifference } from "./difference.ts";
import type { Output, Piping } from "./pipe.ts";

/** A handler may race with the end of the input, so a sample runs more than once. */
const RUNS = { "real-time": 20, "virtual-time": 2, "once": 1 } as const;
/** The number of runs with stdin open. A single one would blame the end of the input for a crash that happens by chance. */
const OPEN_RUNS = 5;
/** The runs of a sample end sooner if they have taken this long, in ms. */
const BUDGET_MS = 1000;
/** The wait for missing lines while stdin stays open, in ms. It exceeds the usual timeouts of RPCs. */
const OPEN_MS = 3000;

/** Runs a sample in a new process. */
export type Pipe = (piping: Piping) => Promise<Output>;

/** The run of a sample that has failed, or else its first run. */
export interface SampleResult extends Output {
  sample: Sample;
  /** The number of all its runs. */
  runs: number;
  difference: Difference | undefined;
  /** Whether lines are missing only if the input ends. */
  losesAtEnd?: boolean;
}

/** Runs a sample until it fails, or has passed often enough. */
export async function checkSample(
  sample: Sample,
  pipe: Pipe,
  mode: keyof typeof RUNS,
): Promise<SampleResult> {
  const run = async (
    runs: number,
    favoursMain = false,
  ): Promise<SampleResult> => {
    const output = await pipe({ ...sample, favoursMain });
    const difference = firstDifference(sample.expected, output.lines);
    return { ...output, sample, runs, difference };
  };
  const first = await run(1);
  if (first.difference || !first.exit) return first;
  // In virtual time, a write is so fast that a handler may always end before the main thread.
  const isSlowed = mode === "virtual-time";
  let { runs, ms } = first;
  while (runs < RUNS[mode] && (isSlowed || ms < BUDGET_MS)) {
    const result = await run(++runs, isSlowed);
    // Threads that are held up print in orders that a real machine rarely shows.
    if (isSlowed ? hasExitedEarly(result) : result.difference) return result;
    ms += result.ms;
  }
  return { ...first, runs };
}

function hasExitedEarly({ exit, lines, sample }: SampleResult): boolean {
  return exit !== undefined && lines.length < sample.expected.length;
}

/** Sets `losesAtEnd` for the first sample whose process has exited too early. More would take too long. */
export async function explainEarlyExit(
  results: readonly SampleResult[],
  pipe: Pipe,
): Promise<void> {
  const early = results.find(hasExitedEarly);
  if (early) early.losesAtEnd = await completesIfOpen(early.sample, pipe);
}

async function completesIfOpen(sample: Sample, pipe: Pipe): Promise<boolean> {
  const timeoutMs = Math.min(sample.timeoutMs, OPEN_MS);
  for (let run = 0; run < OPEN_RUNS; run++) {
    const { lines, ms } = await pipe({ ...sample, timeoutMs, staysOpen: true });
    if (kindsOf(lines) !== kindsOf(sample.expected)) return false;
    if (ms > BUDGET_MS) break;
  }
  return true;
}

/** Keeps only the type of a message, because concurrent handlers print in any order, and so with other ids. */
function kindsOf(lines: readonly string[]): string {
  const kindOf = (line: string) => {
    const message = tryParseExact(line) as Partial<Message> | undefined;
    return canonical(message?.body?.type ?? message ?? line.trimEnd());
  };
  return lines.map(kindOf).sort().join();
}
