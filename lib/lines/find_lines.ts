/** Repeats a failed run to find the lines of the user's code behind it. That takes at most two runs and one build. */
import { readFileSync } from "node:fs";
import type {
  FoundLines,
  Lack,
  Senders,
  SourceLines,
} from "../diagnosis/analysis/source_lines.ts";
import { FLOOD_RULES } from "../diagnosis/causes/floods.ts";
import type { Diagnosed, Diagnosis } from "../diagnosis/diagnose.ts";
import { areAlike } from "../diagnosis/symptoms.ts";
import type { Machine } from "../process/machine.ts";
import { lackOfNative } from "../process/native/open.ts";
import { firstLine, isWebAssembly } from "../process/program_file.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import type { Runtime, Source } from "../runtimes/runtime.ts";
import { programFile, runtimeOf, RUNTIMES } from "../runtimes/runtimes.ts";
import {
  InterruptedBuild,
  UnbuiltProgram,
} from "../runtimes/shared/toolchain.ts";
import { neverRan } from "./never_ran.ts";
import { type ObservedRun, observedRun } from "./observed_run.ts";
import { placesOf, quoter } from "./places.ts";
import { matchMessages } from "./same_run.ts";
import { SenderIndex } from "./senders.ts";

/** A repeat may take this many times as long as the failed run, or else this many ms. */
const TIME_LIMIT = { factor: 5, leastMs: 60_000 };
/** The names of programs that start a node in any language. */
const SHELL = /^((ba|da|z|k)?sh|env|busybox)$/;

export interface FailedRun {
  /** The options of a repeat in virtual time. */
  options: TestOptions;
  result: TestResult;
  summary: Diagnosed;
  source: Source | undefined;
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
class NoLines extends Error {
  readonly lack: Lack;

  constructor(lack: Lack) {
    super(lack.kind);
    this.lack = lack;
  }
}

/** Returns the reason why a program can't be observed on this machine, if there is one. */
export async function lackOfObserver(
  bin: string,
  source: Source | undefined,
): Promise<Lack | undefined> {
  const runtimes = runtimesOf(bin, source);
  if (runtimes.length === 0) return { kind: "language" };
  if (!source && runtimes.every(needsBuild)) return { kind: "source" };
  if (isWebAssembly(bin) || source?.compiler.wasmCommand) return undefined;
  const lack = await lackOfNative();
  if (lack === undefined) return undefined;
  return runtimes.every(({ compiler }) => compiler?.wasmCommand)
    ? { kind: "source" }
    : { kind: "virtual-time", reason: lack.reason };
}

/**
 * Never throws, because nothing here may change the verdict.
 *
 * @param build Builds the source with an observer's additions, and returns the program's path.
 */
export async function findLines(
  failed: FailedRun,
  build: (source: Source) => Promise<string>,
  signal: AbortSignal,
): Promise<FoundLines> {
  const { options, source } = failed;
  let found: FoundLines = {
    lines: { sent: [], frequent: [], neverRan: [], stuck: [] },
  };
  try {
    const lack = await lackOfObserver(options.bin, source);
    if (lack) throw new NoLines(lack);
    const runtimes = runtimesOf(options.bin, source);
    const canRun = isWebAssembly(options.bin) || !await lackOfNative();
    const buildsFirst = source && (!canRun || runtimes.some(needsBuild));
    const first = await repeat(
      failed,
      buildsFirst ? await build(source) : options.bin,
      signal,
    );
    const index = new SenderIndex(first);
    const { isOmission, keepsCallback } = first.diagnosis.symptoms!;
    found = inFailedRun(failed.result, first, placesOf(first, index));
    if (!isOmission) return found;

    const counted = source && !buildsFirst
      ? await repeat(failed, await build(source), signal)
      : first;
    const { lines } = found;
    const blamed = [
      ...[...lines.sent, ...lines.stuck].flatMap(({ stack }) => stack),
      ...(failed.result.stacks ?? []).flatMap(({ waits }) =>
        waits.map(({ frame }) => frame)
      ),
    ];
    const blocks = neverRan(counted, options, {
      blamed,
      helperFiles: index.helperFiles(),
      keepsCallback,
    });
    if (!blocks && !source && runtimes.every(({ compiler }) => compiler)) {
      throw new NoLines({ kind: "source" });
    }
    const quote = quoter(counted);
    lines.neverRan = (blocks ?? []).map((block) => ({
      ...quote(block),
      opener: block.opener && quote(block.opener),
    }));
    if (
      lines.neverRan.length > 0 && !matchMessages(failed.result, counted.result)
    ) lines.fromOtherRun ??= "never-ran";
    return found;
  } catch (error) {
    return { ...found, lines: { ...found.lines, lack: lackAfter(error) } };
  }
}

/** @throws {NoLines} The repeat did not fail in the same way. */
async function repeat(
  { options, summary, source, play, grade }: FailedRun,
  bin: string,
  interruption: AbortSignal,
): Promise<ObservedRun & { diagnosis: Diagnosis }> {
  const timeout = AbortSignal.timeout(
    Math.max(TIME_LIMIT.leastMs, TIME_LIMIT.factor * summary.durationMs),
  );
  const signal = AbortSignal.any([interruption, timeout]);
  const expected = summary.diagnosis.symptoms!;
  const { silent, isOmission = false } = expected;
  const run = await observedRun(
    { ...options, bin },
    {
      source,
      runtimes: runtimesOf(bin, source),
      needsCounts: isOmission,
      isStuck: silent !== undefined,
    },
    (options, machine) => play(options, machine, signal),
  );
  if (signal.aborted) {
    throw new NoLines({ kind: interruption.aborted ? "interrupted" : "slow" });
  }
  const { diagnosis } = grade(run.result);
  const { symptoms } = diagnosis;
  // In real time, a flood ends in all kinds of failures, but virtual time stops it early.
  const hadFlood = summary.diagnosis.notes.some(({ kind = "" }) =>
    kind in FLOOD_RULES
  );
  const isAlike = symptoms &&
    (areAlike(symptoms, expected) || symptoms.isFlood && hadFlood);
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

/** Gives the messages of a repeat the numbers that they have in the failed run, if the two are the same. */
function inFailedRun(
  failed: TestResult,
  other: NonNullable<FoundLines["other"]>,
  { lines, senders }: { lines: SourceLines; senders: Senders },
): FoundLines {
  const numbers = matchMessages(failed, other.result);
  if (numbers === undefined) {
    return { lines: { ...lines, fromOtherRun: "all" }, senders, other };
  }
  const sent = lines.sent.map((one) =>
    one.m === undefined ? one : { ...one, m: numbers.indexOf(one.m) }
  );
  return {
    lines: { ...lines, sent },
    senders: {
      ...senders,
      byMessage: numbers.map((m) => senders.byMessage[m]),
    },
  };
}

function lackAfter(error: unknown): Lack {
  if (error instanceof NoLines) return error.lack;
  if (error instanceof InterruptedBuild) return { kind: "interrupted" };
  const isBuild = error instanceof UnbuiltProgram;
  const text = isBuild ? error.output : (error as Error).message;
  const reason = text.split("\n").find((line) => !line.startsWith("#")) ?? "";
  return { kind: isBuild ? "build" : "error", reason };
}

/** Whether a runtime's observer must be built into the program. */
function needsBuild({ compiler, observer }: Runtime): boolean {
  return compiler !== undefined && observer!.reader === undefined;
}

/** Returns the runtimes with an observer that a program may have. A script may start any. */
function runtimesOf(bin: string, source: Source | undefined): Runtime[] {
  const observed = RUNTIMES.filter(({ observer }) => observer);
  if (source) {
    return observed.filter(({ compiler }) => compiler === source.compiler);
  }
  const file = programFile(bin, () => readFileSync(bin));
  if (!firstLine(bin).startsWith("#!") && !SHELL.test(file.name)) {
    const runtime = runtimeOf(file);
    return runtime?.observer ? [runtime] : [];
  }
  const own = RUNTIMES.find(({ scripts }) => scripts?.files.test(bin));
  return observed.filter((one) => one === (own ?? one));
}
