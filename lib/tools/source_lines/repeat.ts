/** Repeats a failed run with observers, in virtual or real time, and checks that it fails in the same way. */
import type { Lack } from "../diagnosis/analysis/source_lines.ts";
import { FLOOD_RULES } from "../../testing/explain/causes/floods.ts";
import type { Diagnosed } from "../diagnosis/diagnose.ts";
import { areAlike } from "../diagnosis/symptoms.ts";
import type { Machine } from "../process/machine.ts";
import { isHeavy } from "../runner/flood.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import type { Source } from "../languages/runtime.ts";
import {
  InterruptedBuild,
  UnbuiltProgram,
} from "../languages/shared/toolchain.ts";
import { runtimesOf } from "./observable.ts";
import {
  type ObservedRun,
  observedRun,
  type ObserverOptions,
} from "./observed_run.ts";
import type { Repeat } from "./places.ts";
import { openRequests } from "./waiting_senders.ts";

/** A repeat may take this many times as long as the failed run, or else this many ms. */
const TIME_LIMIT = { factor: 5, leastMs: 60_000 };
/** In real time, a failure may not come again. So a short run gets several attempts within this time, in ms. */
const ATTEMPTS = { most: 4, withinMs: 12_000 };

export interface FailedRun {
  /** The options of a repeat in virtual time. One in real time leaves out the `pace`. */
  options: TestOptions;
  result: TestResult;
  summary: Diagnosed;
  source: Source | undefined;
  holdMs?: ObserverOptions["holdMs"];
  /** Called before repeats in real time, with the duration of one in ms, and their largest number. */
  announce?(ms: number, attempts: number): void;
  /** Plays the run again, until it ends or the signal aborts. */
  play(
    options: TestOptions,
    machine: Machine,
    signal: AbortSignal,
  ): Promise<TestResult>;
  /** Grades a repeat as the failed run was graded. */
  grade(result: TestResult): Diagnosed;
}

/** Ends the search for lines. */
export class NoLines extends Error {
  readonly lack: Lack;

  constructor(lack: Lack) {
    super(lack.kind);
    this.lack = lack;
  }
}

/** @throws {NoLines} */
export async function repeatInRealTime(
  failed: FailedRun,
  signal: AbortSignal,
): Promise<Repeat> {
  const { options, result: { elapsedMs }, summary } = failed;
  const attempts = Math.max(
    1,
    Math.min(ATTEMPTS.most, Math.floor(ATTEMPTS.withinMs / elapsedMs)),
  );
  const inRealTime = {
    ...options,
    pace: undefined,
    expectsFlood: hadFlood(summary) && isHeavy(failed.result),
  };
  failed.announce?.(elapsedMs, attempts);
  for (let left = attempts - 1;; left--) {
    try {
      const run = await repeat(failed, inRealTime, signal);
      if (run.diagnosis.cause || !summary.diagnosis.cause) return run;
      throw new NoLines({ kind: "no-cause" });
    } catch (error) {
      const mayRecur = ["passed", "other-failure", "no-cause"]
        .includes(lackAfter(error).kind);
      if (left === 0 || !mayRecur) throw error;
    }
  }
}

/** @throws {NoLines} The repeat did not fail in the same way. */
export async function repeat(
  failed: FailedRun,
  options: TestOptions,
  interruption: AbortSignal,
): Promise<Repeat> {
  const { result, summary, source, holdMs, play } = failed;
  const timeout = AbortSignal.timeout(
    Math.max(TIME_LIMIT.leastMs, TIME_LIMIT.factor * summary.durationMs),
  );
  const unobserved = new AbortController();
  const signal = AbortSignal.any([interruption, timeout, unobserved.signal]);
  const { silent, isOmission = false } = summary.diagnosis.symptoms!;
  const isStuck = silent !== undefined;
  const run = await observedRun(options, {
    source,
    runtimes: runtimesOf(options.bin, source),
    // In real time, Python tells a loop by the number of lines that run.
    needsCounts: isOmission || hadFlood(summary) || isStuck && !options.pace,
    isStuck,
    mayWait: isStuck || openRequests(result, summary.diagnosis).length > 0,
    holdMs,
    onUnobserved: () => unobserved.abort(),
  }, (options, machine) => play(options, machine, signal));
  if (interruption.aborted) throw new NoLines({ kind: "interrupted" });
  if (signal.aborted) {
    throw new NoLines({ kind: timeout.aborted ? "slow" : "no-report" });
  }
  return graded(failed, run);
}

/** @throws {NoLines} The repeat did not fail in the same way. */
export function graded(
  { summary, grade }: Pick<FailedRun, "summary" | "grade">,
  run: ObservedRun,
): Repeat {
  const expected = summary.diagnosis.symptoms!;
  const { diagnosis } = grade(run.result);
  const { symptoms } = diagnosis;
  const isAlike = symptoms &&
    (areAlike(symptoms, expected) || symptoms.isFlood && hadFlood(summary));
  if (!isAlike) {
    const outcome = symptoms ? "invalid" : run.result.outcome;
    throw new NoLines({
      kind: outcome === "valid"
        ? "passed"
        : outcome === "unknown"
        ? "no-verdict"
        : "other-failure",
    });
  }
  if (!run.processes.some(({ report }) => report)) {
    throw new NoLines({ kind: "no-report" });
  }
  return { ...run, diagnosis };
}

/** In real time, a flood ends in all kinds of failures, but its repeat is stopped early. */
function hadFlood({ diagnosis }: Diagnosed): boolean {
  return diagnosis.notes.some(({ kind = "" }) => kind in FLOOD_RULES);
}

export function lackAfter(error: unknown): Lack {
  if (error instanceof NoLines) return error.lack;
  if (error instanceof InterruptedBuild) return { kind: "interrupted" };
  const isBuild = error instanceof UnbuiltProgram;
  const text = isBuild ? error.output : (error as Error).message;
  const reason = text.split("\n").find((line) => !line.startsWith("#")) ?? "";
  return { kind: isBuild ? "build" : "error", reason };
}
