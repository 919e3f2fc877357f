/** Finds the lines of the user's code behind a failed run. In virtual time, that takes at most two runs and one build. */
import type { SourceLines } from "../diagnosis/analysis/source_lines.ts";
import { isBetweenNodes } from "../../testing/explain/messages/message.ts";
import { hasLine } from "../diagnosis/selection.ts";
import { lackOfNative } from "../process/native/open.ts";
import { isWebAssembly } from "../process/program_file.ts";
import type { FoundLines } from "../report/evidence/told_run.ts";
import { tableOf } from "../runner/trace.ts";
import type { Source } from "../languages/runtime.ts";
import type { Place } from "../languages/shared/place.ts";
import { type Interests, neverRan } from "./never_ran.ts";
import { lackOfObserver, needsBuild, runtimesOf } from "./observable.ts";
import type { ObservedRun } from "./observed_run.ts";
import { type Places, placesOf, quoter, type Repeat } from "./places.ts";
import {
  type FailedRun,
  graded,
  lackAfter,
  NoLines,
  repeat,
  repeatInRealTime,
} from "./repeat.ts";
import { matchMessages } from "./same_run.ts";

const NO_LINES: SourceLines = {
  sent: [],
  frequent: [],
  neverRan: [],
  stuck: [],
};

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
