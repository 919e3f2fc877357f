/**
 * Finds the lines of the user's code behind a failed run. It repeats the run
 * with an observer, which records stacks and counts lines. In virtual time,
 * that takes at most two runs and one build.
 */
import type { Lack } from "../diagnosis/analysis/source_lines.ts";
import type { FoundLines } from "../diagnosis/story/create_story.ts";
import { lackOfNative } from "../process/native/open.ts";
import { isWebAssembly } from "../process/program_file.ts";
import { inFailedRun, NO_LINES } from "./in_failed_run.ts";
import {
  lackOfObserver,
  listObservableRuntimes,
  needsBuild,
} from "./observable.ts";
import type { ObservedRun } from "./observed_run.ts";
import { findPlaces, type Repeat } from "./places.ts";
import {
  examineRepeat,
  type FailedRun,
  lackAfter,
  NoLines,
  repeat,
  repeatInRealTime,
  wantsUnusedCode,
} from "./repeat.ts";
import { openSourceFiles } from "./source_files.ts";
import { withUnusedCode } from "./unused_code.ts";

/** A repeat runs in real time, or in virtual time with the same program or with a build that has an observer. */
type Way = "real-time" | "same-program" | "new-build";

/**
 * Repeats a failed run, and returns the lines that it shows. It never throws,
 * because the search for lines must not change the verdict. Instead,
 * `lines.lack` says why lines are missing.
 */
export async function findLines(
  failed: FailedRun,
  signal: AbortSignal,
): Promise<FoundLines> {
  const { first, source } = failed;
  let result: FoundLines = { lines: NO_LINES };
  let isRealTime: true | undefined;
  let lack: Lack | undefined;
  try {
    const way = await chooseWayToRepeat(failed);
    if (way === "real-time") isRealTime = true;
    const run = await repeatIn(way, failed, signal);
    const files = openSourceFiles();
    result = inFailedRun(first, run, findPlaces(run, files));
    if (wantsUnusedCode(failed)) {
      // A compiled program only counts its lines after a build with counters.
      const counted = source && way === "same-program"
        ? await repeatIn("new-build", failed, signal)
        : run;
      result = withUnusedCode(failed, counted, files) ?? result;
    }
  } catch (error) {
    lack = lackAfter(error);
  }
  return { ...result, lines: { ...result.lines, isRealTime, lack } };
}

/**
 * Decides whether a repeat can use the same program, or needs real time or a
 * new build.
 *
 * @throws {NoLines} No observer can follow the program on this machine.
 */
async function chooseWayToRepeat(
  { first, options: { bin }, source }: FailedRun,
): Promise<Way> {
  const { waitsForLock } = first.symptoms;
  const lack = await lackOfObserver(bin, source);
  if (lack) throw new NoLines(lack);
  if (waitsForLock && !source) throw new NoLines({ kind: "source" });
  const hasVirtualTime = isWebAssembly(bin) || !await lackOfNative();
  if (!source) return hasVirtualTime ? "same-program" : "real-time";
  const needsObserver = waitsForLock ||
    listObservableRuntimes(bin, source).some(needsBuild);
  return hasVirtualTime && !needsObserver ? "same-program" : "new-build";
}

async function repeatIn(
  way: Way,
  failed: FailedRun,
  signal: AbortSignal,
): Promise<Repeat> {
  if (way === "real-time") return await repeatInRealTime(failed, signal);
  const { options, source, build } = failed;
  const bin = source && way === "new-build" ? await build(source) : options.bin;
  return await repeat(failed, { ...options, bin }, signal);
}

/** Returns the lines of a simulation, which was observed in a second run of its seed. */
export function linesIn(
  failed: Pick<FailedRun, "ended" | "first">,
  run: ObservedRun | undefined,
  signal: AbortSignal,
): FoundLines {
  try {
    if (signal.aborted) throw new NoLines({ kind: "interrupted" });
    if (run === undefined) throw new NoLines({ kind: "no-report" });
    const repeat = examineRepeat(failed, run);
    const places = findPlaces(repeat, openSourceFiles());
    return inFailedRun(failed.first, repeat, places);
  } catch (error) {
    return { lines: { ...NO_LINES, lack: lackAfter(error) } };
  }
}
