/**
 * Finds the lines of the user's code behind a failed run. It repeats the run
 * with an observer, which records stacks and counts lines. In virtual time,
 * that takes one run, and one more if a new build doesn't show the failure.
 */
import type { Lack } from "../diagnosis/analysis/source_lines.ts";
import type { FoundLines } from "../diagnosis/story/create_story.ts";
import { lackOfNative } from "../process/native/open.ts";
import { isWebAssembly } from "../process/program_file.ts";
import type { TestOptions } from "../runner/options.ts";
import { inFailedRun, NO_LINES } from "./in_failed_run.ts";
import {
  lackOfObserver,
  lacksCounters,
  listObservableRuntimes,
  needsBuild,
  showsNoObserver,
} from "./observable.ts";
import type { ObservedRun } from "./observed_run.ts";
import type { Repeat } from "./failed_repeat.ts";
import { findPlaces } from "./places.ts";
import {
  examineRepeat,
  type FailedRun,
  lackAfter,
  NoLines,
  observe,
  repeat,
  repeatInRealTime,
} from "./repeat.ts";
import { findSharedLinePrinter } from "./shared_line.ts";
import { openSourceFiles } from "./source_files.ts";
import { withUnusedReaper } from "./unused_reaper.ts";

/**
 * The way to repeat a run. All but the first use virtual time: with the same
 * program, or with a new build for "lines" or for "counts".
 */
type Way = "real-time" | "same-program" | Parameters<FailedRun["build"]>[1];

/** The lacks after which another way would take too long. */
const FINAL_LACKS: readonly Lack["kind"][] = ["interrupted", "slow"];

/**
 * Repeats a failed run, and returns the lines that it shows. It never throws,
 * because the search for lines must not change the verdict. Instead,
 * `lines.lack` says why lines are missing.
 */
export async function findLines(
  failed: FailedRun,
  signal: AbortSignal,
): Promise<FoundLines> {
  let found: FoundLines;
  let isRealTime: true | undefined;
  try {
    const { way, fallback } = await chooseWayToRepeat(failed);
    if (way === "real-time") isRealTime = true;
    found = await findLinesIn(way, failed, signal).catch((error) => {
      const isFinal = FINAL_LACKS.includes(lackAfter(error).kind);
      if (fallback === undefined || isFinal) throw error;
      return findLinesIn(fallback, failed, signal);
    });
  } catch (error) {
    found = { lines: { ...NO_LINES, lack: lackAfter(error) } };
  }
  return { ...found, lines: { ...found.lines, isRealTime } };
}

/**
 * Returns the lines of one repeat.
 *
 * @throws The build has failed, or the repeat did not show the failure.
 */
async function findLinesIn(
  way: Way,
  failed: FailedRun,
  signal: AbortSignal,
): Promise<FoundLines> {
  const { first } = failed;
  const files = openSourceFiles();
  const [rejection] = first.result.rejections;
  const { isFlood, isSlow, keepsCallback, waitsForLock } = first.symptoms;
  if (rejection?.sharedLine && !isFlood && !isSlow) {
    // Threads rarely collide twice, so this repeat need not fail.
    const run = await observeIn(way, failed, signal);
    const sent = findSharedLinePrinter(rejection, run, files);
    return { lines: { ...NO_LINES, sent } };
  }
  const run = await repeatIn(way, failed, signal);
  const places = findPlaces(run, files);
  // A node that waits for a lock is explained by that lock, and not by its reaper.
  const completed = keepsCallback && !waitsForLock
    ? withUnusedReaper(places, failed, run, files)
    : places;
  return inFailedRun(first, run, completed);
}

/**
 * Decides whether a repeat can use the same program, or needs real time or a
 * new build. The `fallback` is for a new build that doesn't show the failure.
 *
 * @throws {NoLines} No observer can follow the program on this machine.
 */
async function chooseWayToRepeat(
  { first, options: { bin }, source }: FailedRun,
): Promise<{ way: Way; fallback?: Way | undefined }> {
  const { waitsForLock } = first.symptoms;
  const lack = await lackOfObserver(bin, source);
  if (lack) throw new NoLines(lack);
  if (!source && showsNoObserver(first.result)) {
    throw new NoLines({ kind: "language" });
  }
  const runtimes = listObservableRuntimes(bin, source);
  // A compiled program needs a new build to follow or to count its locks.
  const isCompiled = runtimes.every(({ compiler }) => compiler !== undefined);
  if (waitsForLock && isCompiled && !source) {
    throw new NoLines({ kind: "source" });
  }
  const hasVirtualTime = isWebAssembly(bin) || !await lackOfNative();
  if (!source) return { way: hasVirtualTime ? "same-program" : "real-time" };
  if (runtimes.some(needsBuild)) {
    return { way: "lines" };
  }
  // Without virtual time for the program, the new build is WebAssembly.
  const fallback = hasVirtualTime ? "same-program" : undefined;
  if (waitsForLock) return { way: "lines", fallback };
  if (hasVirtualTime && !lacksCounters(bin, source)) {
    return { way: "same-program" };
  }
  return { way: "counts", fallback };
}

async function repeatIn(
  way: Way,
  failed: FailedRun,
  signal: AbortSignal,
): Promise<Repeat> {
  if (way === "real-time") return await repeatInRealTime(failed, signal);
  return await repeat(failed, await prepareOptions(way, failed), signal);
}

/** Plays a failed run once more with observers, and accepts any outcome. */
async function observeIn(
  way: Way,
  failed: FailedRun,
  signal: AbortSignal,
): Promise<ObservedRun> {
  if (way === "real-time") failed.announce?.(failed.first.result.elapsedMs, 1);
  return await observe(failed, await prepareOptions(way, failed), signal);
}

/** Returns the options of a repeat, after any build that it needs. */
async function prepareOptions(
  way: Way,
  { options, source, build }: FailedRun,
): Promise<TestOptions> {
  if (way === "real-time") return { ...options, pace: undefined };
  if (way === "same-program" || !source) return options;
  return { ...options, bin: await build(source, way) };
}

/**
 * Like {@linkcode findLines}, but for a simulation that the caller has already
 * repeated with an observer.
 */
export function linesIn(
  failed: Pick<FailedRun, "ended" | "first">,
  run: ObservedRun | undefined,
  signal: AbortSignal,
): FoundLines {
  try {
    if (signal.aborted) throw new NoLines({ kind: "interrupted" });
    if (run === undefined) throw new NoLines({ kind: "no-report" });
    const examined = examineRepeat(failed, run);
    const places = findPlaces(examined, openSourceFiles());
    return inFailedRun(failed.first, examined, places);
  } catch (error) {
    return { lines: { ...NO_LINES, lack: lackAfter(error) } };
  }
}
