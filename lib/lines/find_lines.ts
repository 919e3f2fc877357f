/** Repeats a failed run to find the lines of the user's code behind it. In virtual time, that takes at most two runs and one build. */
import { readFileSync } from "node:fs";
import type { Lack, SourceLines } from "../diagnosis/analysis/source_lines.ts";
import { FLOOD_RULES } from "../diagnosis/causes/floods.ts";
import type { Diagnosed } from "../diagnosis/diagnose.ts";
import { isBetweenNodes } from "../diagnosis/messages/message.ts";
import { hasLine } from "../diagnosis/selection.ts";
import { areAlike } from "../diagnosis/symptoms.ts";
import type { Machine } from "../process/machine.ts";
import { lackOfNative } from "../process/native/open.ts";
import { firstLine, isWebAssembly } from "../process/program_file.ts";
import type { FoundLines } from "../report/evidence/told_run.ts";
import { isHeavy } from "../runner/flood.ts";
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
import { type Interests, neverRan } from "./never_ran.ts";
import { type ObservedRun, observedRun, type Subject } from "./observed_run.ts";
import { type Places, placesOf, quoter, type Repeat } from "./places.ts";
import { matchMessages } from "./same_run.ts";
import { openRequests } from "./waiting_senders.ts";

/** A repeat may take this many times as long as the failed run, or else this many ms. */
const TIME_LIMIT = { factor: 5, leastMs: 60_000 };
/** In real time, a failure may not come again. So a short run gets several attempts within this time, in ms. */
const ATTEMPTS = { most: 4, withinMs: 12_000 };
/** The names of programs that start a node in any language. */
const SHELL = /^((ba|da|z|k)?sh|env|busybox)$/;

const NO_LINES: SourceLines = {
  sent: [],
  frequent: [],
  neverRan: [],
  stuck: [],
};

export interface FailedRun {
  /** The options of a repeat in virtual time. One in real time leaves out the `pace`. */
  options: TestOptions;
  result: TestResult;
  summary: Diagnosed;
  source: Source | undefined;
  holdMs?: Subject["holdMs"];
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
  if (lack === undefined || runtimes.some(isPortable)) return undefined;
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
  let found: FoundLines = { lines: NO_LINES };
  let isRealTime: true | undefined;
  try {
    const lack = await lackOfObserver(options.bin, source);
    if (lack) throw new NoLines(lack);
    const runtimes = runtimesOf(options.bin, source);
    const canRun = isWebAssembly(options.bin) || !await lackOfNative();
    const { waitsForLock } = failed.summary.diagnosis.symptoms!;
    if (waitsForLock && !source) throw new NoLines({ kind: "source" });
    const buildsFirst = source &&
      (!canRun || waitsForLock || runtimes.some(needsBuild));
    isRealTime = !canRun && !source || undefined;
    const first = isRealTime
      ? await repeatInRealTime(failed, signal)
      : await repeat(
        failed,
        { ...options, bin: buildsFirst ? await build(source) : options.bin },
        signal,
      );
    const places = placesOf(first);
    if (waitsForLock) {
      // The failed run has shown the lines that wait.
      const { unreleased } = places.lines;
      places.lines = { ...NO_LINES, unreleased };
      return inFailedRun(failed, first, places);
    }
    places.lines.isRealTime = isRealTime;
    found = inFailedRun(failed, first, places);
    const { isOmission, keepsCallback } = first.diagnosis.symptoms!;
    const { blamed, types } = tiesOf(first, places);
    const isTied = keepsCallback || blamed.length + types.length > 0;
    if (!isOmission || !isTied) return found;

    const counted = source && !buildsFirst
      ? await repeat(failed, { ...options, bin: await build(source) }, signal)
      : first;
    const all = counted === first ? places : placesOf(counted);
    const blocks = neverRan(counted, options, {
      ...tiesOf(counted, all),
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
    const lack = lackAfter(error);
    return { ...found, lines: { ...found.lines, isRealTime, lack } };
  }
}

/** Returns the lines of a simulation, which was observed in a second run of its seed. */
export function linesIn(
  failed: Pick<FailedRun, "result" | "summary" | "grade">,
  run: ObservedRun,
): FoundLines {
  try {
    const repeat = graded(failed, run);
    return inFailedRun(failed, repeat, placesOf(repeat));
  } catch (error) {
    return { lines: { ...NO_LINES, lack: lackAfter(error) } };
  }
}

/** @throws {NoLines} */
async function repeatInRealTime(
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
async function repeat(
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
function graded(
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

/** Returns the places and messages of a repeat's story. A block that never ran must be tied to one. */
function tiesOf(
  run: Repeat,
  places: Places,
): Pick<Interests, "blamed" | "types"> {
  // A sender that still waits explains why a lost message was not repeated.
  const waits = places.lines.stuck.filter(({ sent }) => sent !== undefined)
    .map(({ stack }) => stack[0]!);
  return waits.length > 0 && !run.diagnosis.symptoms!.silent
    ? { blamed: waits, types: [] }
    : { blamed: blamedIn(run, places), types: typesIn(run) };
}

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
  failed: Pick<FailedRun, "result" | "summary">,
  { result, diagnosis }: Repeat,
  { lines, senders }: Places,
): FoundLines {
  const numbers = matchMessages(failed.result, result);
  if (numbers === undefined) {
    if (failed.summary.diagnosis.cause && !diagnosis.cause) {
      throw new NoLines({ kind: "no-cause" });
    }
    const { sent, frequent, stuck, neverRan, uncaught, unreleased } = lines;
    const all = [
      sent,
      frequent,
      stuck,
      neverRan,
      uncaught ?? [],
      unreleased ?? [],
    ];
    if (all.flat().length === 0) return { lines };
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

function isPortable({ observer }: Runtime): boolean {
  return observer!.isPortable === true;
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
