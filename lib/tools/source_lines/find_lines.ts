/** Finds the lines of the user's code behind a failed run. In virtual time, that takes at most two runs and one build. */
import {
  hasPlaces,
  type Lack,
  type SourceLines,
} from "../diagnosis/analysis/source_lines.ts";
import type { Failed } from "../diagnosis/examine.ts";
import { splitMarksByLine } from "../diagnosis/marks_by_line.ts";
import type { FoundLines } from "../diagnosis/story/story_of.ts";
import { lackOfNative } from "../process/native/open.ts";
import { isWebAssembly } from "../process/program_file.ts";
import { neverRan } from "./never_ran.ts";
import { lackOfObserver, needsBuild, runtimesOf } from "./observable.ts";
import type { ObservedRun } from "./observed_run.ts";
import { findPlaces, type Places, type Repeat } from "./places.ts";
import { quoter } from "./quoter.ts";
import {
  examineRepeat,
  type FailedRun,
  keepsProof,
  lackAfter,
  NoLines,
  repeat,
  repeatInRealTime,
  wantsUnusedCode,
} from "./repeat.ts";
import { openSourceFiles, type SourceFiles } from "./source_files.ts";
import { matchMessages } from "./same_run.ts";

const NO_LINES: SourceLines = {
  sent: [],
  frequent: [],
  neverRan: [],
  stuck: [],
};

/** A repeat runs in real time, or in virtual time with the same program or with a build that has an observer. */
type Way = "real-time" | "same-program" | "new-build";

/** Never throws, because nothing here may change the verdict. */
export async function findLines(
  failed: FailedRun,
  signal: AbortSignal,
): Promise<FoundLines> {
  const { first, source } = failed;
  let found: FoundLines = { lines: NO_LINES };
  let isRealTime: true | undefined;
  let lack: Lack | undefined;
  try {
    const way = await wayToRepeat(failed);
    if (way === "real-time") isRealTime = true;
    const run = await repeatIn(way, failed, signal);
    const files = openSourceFiles();
    found = inFailedRun(first, run, findPlaces(run, files));
    if (wantsUnusedCode(failed)) {
      // A compiled program only counts its lines after a build with counters.
      const counted = source && way === "same-program"
        ? await repeatIn("new-build", failed, signal)
        : run;
      found = withUnusedCode(failed, counted, files) ?? found;
    }
  } catch (error) {
    lack = lackAfter(error);
  }
  return { ...found, lines: { ...found.lines, isRealTime, lack } };
}

/** @throws {NoLines} No observer can follow the program on this machine. */
async function wayToRepeat(
  { first, options: { bin }, source }: FailedRun,
): Promise<Way> {
  const { waitsForLock } = first.symptoms;
  const lack = await lackOfObserver(bin, source);
  if (lack) throw new NoLines(lack);
  if (waitsForLock && !source) throw new NoLines({ kind: "source" });
  const hasVirtualTime = isWebAssembly(bin) || !await lackOfNative();
  if (!source) return hasVirtualTime ? "same-program" : "real-time";
  const needsObserver = waitsForLock ||
    runtimesOf(bin, source).some(needsBuild);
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

/**
 * Returns the blocks that never ran, if there are any. Another build may have
 * run differently, so all other lines come from the same run.
 *
 * @throws {NoLines} The run could not count its lines.
 */
function withUnusedCode(
  failed: FailedRun,
  run: Repeat,
  files: SourceFiles,
): FoundLines | undefined {
  const places = findPlaces(run, files);
  const { functions = [] } = places.lines;
  const within = run.symptoms.keepsCallback ? "reaper" : functions;
  const blocks = neverRan(run, within, files);
  const lack = blocks === undefined && explainMissingCounts(failed, run);
  if (lack) throw new NoLines(lack);
  if (!blocks?.length) return undefined;
  const lines = { ...places.lines, neverRan: blocks.map(quoter(run, files)) };
  return inFailedRun(failed.first, run, { ...places, lines });
}

/** Returns the reason why a run has not counted its lines, if the user can change that. */
function explainMissingCounts(
  { options, source }: FailedRun,
  { processes }: Repeat,
): Lack | undefined {
  const reason = processes[0]?.report?.needsTool;
  if (reason) return { kind: "tool", reason };
  const needsSource = !source &&
    runtimesOf(options.bin, source).every(({ compiler }) => compiler);
  return needsSource ? { kind: "source" } : undefined;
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

/**
 * Gives the messages of a repeat the numbers that they have in the failed run, if the two are the same.
 * Otherwise, the repeat takes that run's place in the story, if it has more to say.
 *
 * @throws {NoLines} Only the failed run proves a cause.
 */
function inFailedRun(first: Failed, run: Repeat, places: Places): FoundLines {
  const { senders, lines: { unreleased } } = places;
  // The failed run has already shown the lines that wait for a lock.
  const lines = first.symptoms.waitsForLock
    ? { ...NO_LINES, unreleased }
    : places.lines;
  const numbers = matchMessages(first.result, run.result);
  if (numbers) return renumber({ lines, senders }, numbers);

  if (!keepsProof(first, run)) {
    // A forgotten lock is a fact about the program, whichever run shows it.
    if (unreleased?.length) return { lines: { ...NO_LINES, unreleased } };
    throw new NoLines({ kind: "no-cause" });
  }
  if (!hasPlaces(lines) && !lines.uncaught) return { lines };
  const other = splitMarksByLine(run, senders);
  return { lines: { ...lines, fromOtherRun: "all" }, senders, other };
}

/** @param numbers For each message of the failed run, its number in the repeat. */
function renumber({ lines, senders }: Places, numbers: number[]): Places {
  const sent = lines.sent.map((send) =>
    send.m === undefined ? send : { ...send, m: numbers.indexOf(send.m) }
  );
  const byMessage = numbers.map((m) => senders.byMessage[m]);
  return { lines: { ...lines, sent }, senders: { ...senders, byMessage } };
}
