/** Repeats a failed run to find the lines of the user's code behind it. That takes at most two runs and one build. */
import { readFileSync } from "node:fs";
import type { Lack } from "../diagnosis/analysis/source_lines.ts";
import { FLOOD_RULES } from "../diagnosis/causes/floods.ts";
import type { Diagnosed } from "../diagnosis/diagnose.ts";
import { isBetweenNodes } from "../diagnosis/messages/message.ts";
import { hasLine } from "../diagnosis/selection.ts";
import { areAlike } from "../diagnosis/symptoms.ts";
import type { Machine } from "../process/machine.ts";
import { lackOfNative } from "../process/native/open.ts";
import { firstLine, isWebAssembly } from "../process/program_file.ts";
import type { FoundLines } from "../report/evidence/told_run.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { tableOf } from "../runner/trace.ts";
import type { Runtime, Source } from "../runtimes/runtime.ts";
import { programFile, runtimeOf, RUNTIMES } from "../runtimes/runtimes.ts";
import type { Place } from "../runtimes/shared/place.ts";
import {
  InterruptedBuild,
  UnbuiltProgram,
} from "../runtimes/shared/toolchain.ts";
import { neverRan } from "./never_ran.ts";
import { observedRun } from "./observed_run.ts";
import { type Places, placesOf, quoter, type Repeat } from "./places.ts";
import { matchMessages } from "./same_run.ts";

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
    const places = placesOf(first);
    found = inFailedRun(failed, first, places);
    const { isOmission, keepsCallback } = first.diagnosis.symptoms!;
    // A block must be tied to a function or a message of the story.
    const isTied = keepsCallback ||
      blamedIn(first, places).length + typesIn(first).length > 0;
    if (!isOmission || !isTied) return found;

    const counted = source && !buildsFirst
      ? await repeat(failed, await build(source), signal)
      : first;
    const all = counted === first ? places : placesOf(counted);
    const blocks = neverRan(counted, options, {
      blamed: blamedIn(counted, all),
      types: typesIn(counted),
      helperFiles: all.helperFiles,
      keepsCallback,
    });
    if (!blocks) {
      const reason = counted.processes[0]?.report?.needsTool;
      if (reason) throw new NoLines({ kind: "tool", reason });
      if (!source && runtimes.every(({ compiler }) => compiler)) {
        throw new NoLines({ kind: "source" });
      }
    }
    if (!blocks?.length) return found;
    const quote = quoter(counted);
    all.lines.neverRan = blocks.map((block) => ({
      ...quote(block),
      opener: block.opener && quote(block.opener),
    }));
    // The other build may have run differently, so all lines come from its run.
    return inFailedRun(failed, counted, all);
  } catch (error) {
    return { ...found, lines: { ...found.lines, lack: lackAfter(error) } };
  }
}

/** @throws {NoLines} The repeat did not fail in the same way. */
async function repeat(
  { options, summary, source, play, grade }: FailedRun,
  bin: string,
  interruption: AbortSignal,
): Promise<Repeat> {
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

/** Returns the places that a repeat's story names. */
function blamedIn({ result }: Repeat, { lines, shared }: Places): Place[] {
  const { sent, stuck, frequent } = lines;
  return [
    ...[...sent, ...stuck, ...frequent.slice(0, 1)].flatMap(({ stack }) =>
      stack
    ),
    ...shared,
    ...(result.stacks ?? []).flatMap(({ waits }) =>
      waits.map(({ frame }) => frame)
    ),
  ];
}

/** Returns the types of the blamed messages between nodes. */
function typesIn({ result, diagnosis }: Repeat): string[] {
  return diagnosis.marks.filter(hasLine).map(({ m }) => tableOf(result).at(m)!)
    .filter(isBetweenNodes).map(({ body }) => body.type);
}

/**
 * Gives the messages of a repeat the numbers that they have in the failed run, if the two are the same.
 * Otherwise, the repeat takes that run's place in the story, if it has more to say.
 *
 * @throws {NoLines} Only the failed run proves a cause.
 */
function inFailedRun(
  failed: FailedRun,
  { result, diagnosis }: Repeat,
  { lines, senders }: Places,
): FoundLines {
  const numbers = matchMessages(failed.result, result);
  if (numbers === undefined) {
    if (failed.summary.diagnosis.cause && !diagnosis.cause) {
      throw new NoLines({ kind: "no-cause" });
    }
    const { sent, frequent, stuck, neverRan } = lines;
    if ([sent, frequent, stuck, neverRan].flat().length === 0) return { lines };
    const other = { result, diagnosis };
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
