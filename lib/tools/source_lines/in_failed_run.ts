/**
 * Carries the source lines that a repeat has found over to the failed run. The
 * repeat is a second run with observers. It may have other messages than the
 * failed run, which is the one that the user sees.
 */
import {
  hasPlaces,
  type SourceLines,
} from "../diagnosis/analysis/source_lines.ts";
import type { Failed } from "../diagnosis/examine.ts";
import { splitMarksByLine } from "../diagnosis/marks_by_line.ts";
import type { FoundLines } from "../diagnosis/story/create_story.ts";
import type { Repeat } from "./failed_repeat.ts";
import type { Places } from "./places.ts";
import { keepsProof, NoLines } from "./repeat.ts";
import { matchMessages } from "./same_run.ts";

/** The result of a search that has found no lines. */
export const NO_LINES: SourceLines = {
  sent: [],
  frequent: [],
  neverRan: [],
  stuck: [],
};

/**
 * Attaches a repeat's lines to the failed run if both runs had the same
 * messages. Otherwise the verdict describes the repeat instead, provided that
 * the repeat has found lines.
 *
 * @throws {NoLines} The failed run proves a cause, but the repeat doesn't.
 */
export function inFailedRun(
  first: Failed,
  run: Repeat,
  places: Places,
): FoundLines {
  const { senders, margin, lines: { unreleased } } = places;
  // The failed run has already shown the lines that wait for a lock.
  const lines = first.symptoms.waitsForLock
    ? { ...NO_LINES, unreleased }
    : places.lines;
  const numbers = matchMessages(first.result, run.result);
  if (numbers) return { ...renumber({ lines, senders }, numbers), margin };

  if (!keepsProof(first, run)) {
    // A forgotten lock is a fact about the program, whichever run shows it.
    if (unreleased?.length) return { lines: { ...NO_LINES, unreleased } };
    throw new NoLines({ kind: "no-cause" });
  }
  const countsWaits = first.symptoms.waitsForLock && margin !== undefined;
  if (!hasPlaces(lines) && !lines.uncaught && !countsWaits) return { lines };
  const other = splitMarksByLine(run, senders);
  return { lines: { ...lines, fromOtherRun: "all" }, senders, margin, other };
}

/**
 * Translates the numbers of a repeat's messages into those of the failed run.
 *
 * @param numbers For each message of the failed run, its number in the repeat.
 */
function renumber({ lines, senders }: Places, numbers: number[]): Places {
  const sent = lines.sent.map((send) =>
    send.m === undefined ? send : { ...send, m: numbers.indexOf(send.m) }
  );
  const byMessage = numbers.map((m) => senders.byMessage[m]);
  return { lines: { ...lines, sent }, senders: { ...senders, byMessage } };
}
