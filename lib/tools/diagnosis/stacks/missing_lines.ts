/**
 * Explains why a verdict lacks source lines. Gyre finds such lines in a repeat,
 * which is a second run of a failed test.
 */
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { RUNTIMES } from "../../languages/runtimes.ts";
import type { Place } from "../../languages/shared/place.ts";
import { findCrash } from "../analysis/node_error.ts";
import {
  hasPlaces,
  type Lack,
  type SourceLines,
} from "../analysis/source_lines.ts";
import { createNotes, type Note } from "../words/note.ts";
import type { StackedRun } from "./rule.ts";

const NO_REPEAT =
  "Gyre has not looked for lines: it skips that in a table, and after Ctrl-C. The command “Repeat this run” looks for them.";
const NO_SUSPECT =
  "No lines of your code: the messages don't show which step of the protocol went wrong.";

/**
 * Says why there was no repeat, why it has added no lines, or what its lines
 * can't show.
 *
 * @param shown The places that the verdict shows, from any source.
 */
export function explainMissingLines(
  { result, lines, awaitsLines, lacksSuspect }: StackedRun,
  shown: readonly Place[],
): Note[] {
  if (findCrash(result)) return []; // the rule for crashes explains it
  if (lines && lacksSuspect) {
    return createNotes("no-lines", NO_SUSPECT);
  }
  if (lines) return lackNotes(lines, shown);
  if (!awaitsLines) return [];
  return [{ kind: "no-lines", text: NO_REPEAT, only: "report" }];
}

function lackNotes(lines: SourceLines, shown: readonly Place[]): Note[] {
  const hasRepeatLines = hasPlaces(lines);
  const hasOtherLines = shown.some(({ line }) => line);
  const reason = lines.lack ? describeLack(lines.lack, lines) : undefined;
  if (!hasRepeatLines && !hasOtherLines) {
    const why = reason ??
      "a second run showed no handler or sender of these messages";
    return createNotes("no-lines", `No lines of your code: ${why}.`);
  }
  if (!reason) return [];
  // A repeat that has found lines can only lack the counts of how often each line ran.
  return hasRepeatLines
    ? createNotes(
      "no-counts",
      `Not checked for code that never ran: ${reason}.`,
    )
    : createNotes("no-lines", `No further lines: ${reason}.`);
}

function describeLack(lack: Lack, { isRealTime }: SourceLines): string {
  const run = `a second run in ${isRealTime ? "real" : "virtual"} time`;
  switch (lack.kind) {
    case "language":
      return `Gyre finds them only in ${listObservableLanguages()}`;
    case "source":
      return "for that, --bin must name the source";
    case "virtual-time":
      return `they need a second run in virtual time, but ${lack.reason}`;
    case "build":
      return `the build for a second run failed (${lack.reason})`;
    case "error":
      return `Gyre could not repeat the run (${lack.reason})`;
    case "passed":
      return `${run} passed, so the failure may depend on timing`;
    case "other-failure":
      return `${run} failed in another way`;
    case "no-cause":
      return isRealTime
        ? `${run} failed without this cause`
        : `${run} failed without this cause; add --virtual-time`;
    case "no-verdict":
      return `${run} had no verdict`;
    case "slow":
      return `${run} took too long`;
    case "interrupted":
      return "the second run was interrupted";
    case "no-report":
      return "Gyre could not observe this program in a second run";
  }
}

function listObservableLanguages(): string {
  const observable = RUNTIMES.filter(({ observer }) => observer);
  return joinWithAnd(observable.map(({ name }) => name).sort());
}
