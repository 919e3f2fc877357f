/**
 * Repeats a failed run with observers, in virtual or real time, and checks that
 * it fails in the same way.
 *
 * An observer records stacks and counts lines in a node, so that Gyre can show
 * the source lines of the failure.
 */
import { errorMessage } from "../../util/describe_error.ts";
import type { Lack } from "../diagnosis/analysis/source_lines.ts";
import { hadFlood } from "../diagnosis/case.ts";
import { type EndedRun, examine, type Failed } from "../diagnosis/examine.ts";
import { isSameFailure } from "../diagnosis/failure_identity.ts";
import type { Source } from "../languages/runtime.ts";
import { UnbuiltProgram } from "../languages/shared/program_errors.ts";
import { InterruptedBuild } from "../languages/shared/toolchain.ts";
import type { Machine } from "../process/machine.ts";
import { isHeavy } from "../runner/flood.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { listObservableRuntimes } from "./observable.ts";
import {
  type ObservedRun,
  observedRun,
  type ObserverOptions,
} from "./observed_run.ts";
import type { Repeat } from "./failed_repeat.ts";
import { openRequests } from "./waiting_senders.ts";

/**
 * A repeat may take this many times as long as the failed run, but gets at
 * least `leastMs`.
 */
const TIME_LIMIT = { factor: 5, leastMs: 60_000 };
/**
 * In real time, a failure may not recur. So a short run gets up to `most`
 * attempts, as many as fit into `withinMs`.
 */
const ATTEMPTS = { most: 4, withinMs: 12_000 };

/** The outcomes after which another attempt may still show the failure. */
const WORTH_RETRYING: readonly Lack["kind"][] = [
  "passed",
  "other-failure",
  "no-cause",
];

/** The reason why there are no lines, if a repeat has no symptoms to compare. */
const LACK_BY_OUTCOME = {
  valid: "passed",
  unknown: "no-verdict",
  invalid: "other-failure",
  failed: "other-failure",
} as const;

/** A failed run, and the means to repeat it. */
export interface FailedRun {
  /** The run as it ended. */
  ended: EndedRun;
  /** The diagnosis of that first run, with which its repeats are compared. */
  first: Failed;
  /**
   * The options of a repeat in virtual time. A repeat in real time leaves out
   * the `pace`.
   */
  options: TestOptions;
  source: Source | undefined;
  holdMs?: ObserverOptions["holdMs"];
  /**
   * Builds the source, and returns the program's path. A build for "lines" has all of
   * an observer's additions, and one for "counts" only has line counters.
   */
  build(source: Source, purpose: "lines" | "counts"): Promise<string>;
  /** Called before the repeats in real time, to tell the user how long they may take. */
  announce?(msPerAttempt: number, maxAttempts: number): void;
  /** Plays the run again, until it ends or the signal aborts. */
  play(
    options: TestOptions,
    machine: Machine,
    signal: AbortSignal,
  ): Promise<TestResult>;
}

/** The error that ends the search for source lines. `lack` has the reason. */
export class NoLines extends Error {
  readonly lack: Lack;

  constructor(lack: Lack) {
    super(lack.kind);
    this.lack = lack;
  }
}

/**
 * Repeats a failed run in real time, several times if it is short, until it
 * fails in the same way.
 *
 * @throws {NoLines} No attempt has failed in the same way.
 */
export async function repeatInRealTime(
  failed: FailedRun,
  signal: AbortSignal,
): Promise<Repeat> {
  const { options, first } = failed;
  const { elapsedMs } = first.result;
  const attemptsThatFit = Math.floor(ATTEMPTS.withinMs / elapsedMs);
  const attempts = Math.max(1, Math.min(ATTEMPTS.most, attemptsThatFit));
  const inRealTime = {
    ...options,
    pace: undefined,
    expectsFlood: hadFlood(first) && isHeavy(first.result),
  };
  failed.announce?.(elapsedMs, attempts);
  for (let attempt = 1;; attempt++) {
    try {
      const run = await repeat(failed, inRealTime, signal);
      if (keepsProof(first, run)) return run;
      throw new NoLines({ kind: "no-cause" });
    } catch (error) {
      const mayRecur = WORTH_RETRYING.includes(lackAfter(error).kind);
      if (attempt === attempts || !mayRecur) throw error;
    }
  }
}

/**
 * Plays a failed run once more, with observers in its nodes.
 *
 * @throws {NoLines} The repeat did not fail in the same way.
 */
export async function repeat(
  failed: FailedRun,
  options: TestOptions,
  interruption: AbortSignal,
): Promise<Repeat> {
  return examineRepeat(failed, await observe(failed, options, interruption));
}

/**
 * Like {@linkcode repeat}, but accepts any outcome.
 *
 * @throws {NoLines} The run was stopped before its end.
 */
export async function observe(
  failed: FailedRun,
  options: TestOptions,
  interruption: AbortSignal,
): Promise<ObservedRun> {
  const { first, source, holdMs, play } = failed;
  const timeout = AbortSignal.timeout(
    Math.max(TIME_LIMIT.leastMs, TIME_LIMIT.factor * first.summary.durationMs),
  );
  const unobserved = new AbortController();
  const signal = AbortSignal.any([interruption, timeout, unobserved.signal]);
  const observing = {
    source,
    runtimes: listObservableRuntimes(options.bin, source),
    ...chooseObservations(failed),
    holdMs,
    onUnobserved: () => unobserved.abort(),
  };
  const run = await observedRun(
    options,
    observing,
    (observed, machine) => play(observed, machine, signal),
  );
  if (interruption.aborted) throw new NoLines({ kind: "interrupted" });
  if (timeout.aborted) throw new NoLines({ kind: "slow" });
  if (unobserved.signal.aborted) throw new NoLines({ kind: "no-report" });
  return run;
}

/**
 * Chooses what the observers record. They cost time and may change a run, so
 * they record only what the failure needs.
 */
export function chooseObservations(
  { first }: Pick<FailedRun, "first">,
): Pick<ObserverOptions, "isStuck" | "hasCrashed" | "mayWait"> {
  const isStuck = first.symptoms.silent !== undefined;
  return {
    isStuck,
    hasCrashed: first.result.crash !== undefined,
    mayWait: isStuck || openRequests(first).length > 0,
  };
}

/**
 * Examines a repeat, and compares it with the failed run.
 *
 * @throws {NoLines} The repeat did not fail in the same way.
 */
export function examineRepeat(
  { ended, first }: Pick<FailedRun, "ended" | "first">,
  run: ObservedRun,
): Repeat {
  // Gyre's lag can make a missed limit doubtful. But the failed run has already
  // shown that miss, and the repeat only supplies its lines.
  const grading = { ...ended.grading, ignoresLag: true };
  const examined = examine({ ...ended, result: run.result, grading });
  const { symptoms, result: { outcome } } = examined;
  if (symptoms === undefined) {
    throw new NoLines({ kind: LACK_BY_OUTCOME[outcome] });
  }
  // A flood of messages in real time can end in any kind of failure. Its repeat
  // is stopped before that, so it only has to flood too.
  const isAlike =
    isSameFailure(first.symptoms.failure, symptoms.failure, "kind") ||
    (symptoms.isFlood && hadFlood(first));
  if (!isAlike) throw new NoLines({ kind: "other-failure" });
  if (!run.processes.some(({ report }) => report)) {
    throw new NoLines({ kind: "no-report" });
  }
  return { ...run, ...examined, symptoms, stuckNode: first.stacks?.node };
}

/**
 * Whether a repeat is as conclusive as the failed run: if the failed run proves
 * a cause, the repeat must prove one too.
 */
export function keepsProof(first: Failed, run: Repeat): boolean {
  const proves = ({ notes }: Failed) =>
    notes.some(({ label }) => label === "Cause");
  return proves(run) || !proves(first);
}

/** Turns an error of a repeat into the reason why there are no lines. */
export function lackAfter(error: unknown): Lack {
  if (error instanceof NoLines) return error.lack;
  if (error instanceof InterruptedBuild) return { kind: "interrupted" };
  if (error instanceof UnbuiltProgram) {
    return { kind: "build", reason: firstTellingLine(error.output) };
  }
  return { kind: "error", reason: firstTellingLine(errorMessage(error)) };
}

/**
 * Returns the first line of an error, without the lines such as "# package"
 * with which Go's compiler starts.
 */
function firstTellingLine(text: string): string {
  return text.split("\n").find((line) => !line.startsWith("#")) ?? "";
}
