/**
 * Decides whether a program passes a sample: a fixed input with the lines that
 * the program must print for it.
 */
import type { Sample } from "../../../testing/maelstrom/built_in.ts";
import { isObject } from "../../../util/is_object.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { canonical } from "../../../util/canonical.ts";
import { compare, type Comparison } from "./compare.ts";
import type { Difference } from "./difference.ts";
import { FIRST_ID_FLAG, firstMsgId, startsWithRandomId } from "./first_id.ts";
import { isFailedExit, type Output, type Piping } from "./pipe.ts";
import { readJson } from "./messages.ts";
import { fillWildcards } from "./wildcards.ts";

/**
 * A handler may race with the end of the input, so a sample runs more than
 * once.
 */
const RUNS = { "real-time": 20, "virtual-time": 2, "once": 1 } as const;
/**
 * The number of runs with stdin open. A single one would blame the end of the
 * input for a crash that happens by chance.
 */
const OPEN_RUNS = 5;
/** The runs of a sample end sooner if they have taken this long, in ms. */
const BUDGET_MS = 1000;
/**
 * The wait for missing lines while stdin stays open, in ms. It exceeds the
 * usual timeouts of RPCs.
 */
const OPEN_MS = 3000;

/** Runs a sample in a new process. */
export type Pipe = (piping: Piping) => Promise<Output>;

export interface SampleOptions {
  mode: keyof typeof RUNS;
  /** The program's arguments. */
  args: readonly string[];
}

/**
 * The most telling run of a sample: the run that failed, or else the first run
 * with the fewest replies.
 */
export interface SampleResult extends Output, Comparison {
  sample: Sample;
  /** The number of times that the sample has run. */
  runs: number;
  /** The number of runs that left a request unanswered. */
  incompleteRuns?: number;
  /** The arguments that Gyre has added to the user's. */
  addedArgs?: readonly string[];
  /** Whether lines are missing only if the input ends. */
  losesAtEnd?: boolean;
}

/** The result of a sample whose output differs from the expected one. */
export interface FailedSample extends SampleResult {
  difference: Difference;
}

/** Whether the output of a sample differs from the expected one. */
export function isFailed(result: SampleResult): result is FailedSample {
  return result.difference !== undefined;
}

/**
 * Whether the program, or one of its threads, has crashed while a reply was
 * missing. That fails a sample even if the sample doesn't list the reply.
 *
 * Promise: A program doesn't crash instead of answering a request.
 * Source: docs/reference/verdicts.md#replies-that-a-sample-leaves-out
 */
export function hasCrashed(result: SampleResult): boolean {
  const { exit, error, unanswered, lines, sample } = result;
  const lacksReply = unanswered.length > 0 ||
    lines.length < sample.expected.length;
  return lacksReply && (isFailedExit(exit) || error !== undefined);
}

/**
 * Checks a sample. A node on Gyre's library starts with a random `msg_id`, in
 * case it has restarted. No restart can happen here, so if such a node fails, it
 * runs again with a flag that makes it start at 0.
 */
export async function checkSample(
  sample: Sample,
  pipe: Pipe,
  { mode, args }: SampleOptions,
): Promise<SampleResult> {
  const result = await runRepeatedly(sample, pipe, { mode, args });
  const hasFlag = args.some((arg) => arg.startsWith(FIRST_ID_FLAG));
  const needsFlag = result.difference !== undefined &&
    startsWithRandomId(result.lines);
  if (hasFlag || !needsFlag) return result;

  const addedArgs = [FIRST_ID_FLAG, "0"];
  const fromZero = await runRepeatedly(sample, pipe, {
    mode,
    args: [...args, ...addedArgs],
  });
  // Another program ignores the flag, or refuses it.
  const hasObeyed = firstMsgId(fromZero.lines) === 0;
  return hasObeyed ? { ...fromZero, addedArgs } : result;
}

/** Runs a sample until it fails, or has passed often enough. */
async function runRepeatedly(
  sample: Sample,
  pipe: Pipe,
  { mode, args }: SampleOptions,
): Promise<SampleResult> {
  const run = async (
    runs: number,
    { favoursMain }: { favoursMain: boolean },
  ): Promise<SampleResult> => {
    const output = await pipe({ ...sample, args, favoursMain });
    return { ...output, ...compare(sample, output.lines), sample, runs };
  };
  const first = await run(1, { favoursMain: false });
  if (first.difference || hasCrashed(first)) return first;
  // A process that doesn't exit can't race with the end of its input.
  if (!first.exit) return first;
  // In virtual time, a write is so fast that a handler may always finish before
  // the main thread exits. So the repeats favour the main thread.
  const isVirtual = mode === "virtual-time";
  const budgetMs = isVirtual ? Infinity : BUDGET_MS;
  const results: NonEmpty<SampleResult> = [first];
  let spentMs = first.ms;
  while (results.length < RUNS[mode] && spentMs < budgetMs) {
    const result = await run(results.length + 1, { favoursMain: isVirtual });
    // Threads that are held up print in orders that a real machine rarely
    // shows, so only missing lines count in such a run.
    const hasFailed = isVirtual
      ? hasExitedEarly(result)
      : result.difference !== undefined;
    if (hasFailed || hasCrashed(result)) return result;
    results.push(result);
    spentMs += result.ms;
  }
  return summarizePasses(results);
}

/** Returns the first run with the fewest replies, with the counts of all runs. */
function summarizePasses(results: NonEmpty<SampleResult>): SampleResult {
  const incomplete = results.filter(({ unanswered }) => unanswered.length > 0)
    .sort((a, b) => b.unanswered.length - a.unanswered.length);
  const worst = incomplete[0] ?? results[0];
  return { ...worst, runs: results.length, incompleteRuns: incomplete.length };
}

function hasExitedEarly({ exit, lines, sample }: SampleResult): boolean {
  return exit !== undefined && lines.length < sample.expected.length;
}

/**
 * Sets `losesAtEnd` for the first sample whose process has exited too early.
 * Examining more samples would take too long.
 */
export async function explainEarlyExit(
  results: readonly SampleResult[],
  pipe: Pipe,
  args: readonly string[],
): Promise<void> {
  const early = results.find(hasExitedEarly);
  if (early === undefined) return;
  const { sample, addedArgs = [] } = early;
  const piping = { ...sample, args: [...args, ...addedArgs] };
  early.losesAtEnd = await completesIfOpen(piping, pipe);
}

/**
 * Runs a sample with stdin left open, and returns whether no line is missing.
 */
async function completesIfOpen(piping: Piping, pipe: Pipe): Promise<boolean> {
  const timeoutMs = Math.min(piping.timeoutMs, OPEN_MS);
  for (let run = 0; run < OPEN_RUNS; run++) {
    const { lines, ms } = await pipe({ ...piping, timeoutMs, staysOpen: true });
    const expected = fillWildcards(piping.expected, lines);
    if (toKindsKey(lines) !== toKindsKey(expected)) return false;
    // One slow run uses up the time for further runs.
    if (ms > BUDGET_MS) break;
  }
  return true;
}

/**
 * Joins the kinds of some lines, in a fixed order, because concurrent handlers
 * print in any order.
 */
function toKindsKey(lines: readonly string[]): string {
  return lines.map((line) => canonical(kindOf(line))).sort().join();
}

/**
 * Returns only the type of a message, whose ids vary. Any other line counts in
 * full, even a body without an envelope.
 */
function kindOf(line: string): unknown {
  const value = readJson(line);
  const body = isObject(value) ? value["body"] : undefined;
  const type = isObject(body) ? body["type"] : undefined;
  return type ?? value ?? line.trimEnd();
}
