/** Puts the story of a run together. */
import type { Senders, SourceLines } from "../analysis/source_lines.ts";
import type { EndedRun, Examination } from "../examine.ts";
import type { Story } from "./story.ts";
import type { StackedRun } from "../stacks/rule.ts";
import { STACK_RULES } from "../stacks/rules.ts";
import { capitalized, headlineOf } from "../words/headline.ts";
import {
  challengeLines,
  costOf,
  inflatedNotes,
  lateLines,
  requestCount,
  shortfallNotes,
  sizeText,
} from "../words/remarks.ts";
import { repeatErrorNotes } from "../stacks/errors.ts";
import { ALL_RULES } from "../../../testing/explain/causes/programs.ts";
import { uncheckedNotes, uncheckedOf } from "./unchecked.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { Summary } from "../analysis/summary.ts";
import { type Note, notesOf, onlyIn } from "../words/note.ts";
import { wholeRunLines } from "./whole_run.ts";
import { eventsOf } from "./events.ts";

/** The result of the search for lines. */
export interface FoundLines {
  lines: SourceLines;
  senders?: Senders;
  /** The repeat, if it differs from the failed run. The lines and senders are then its own. */
  other?: Examination;
}

export function storyOf(
  ended: EndedRun,
  first: Examination,
  found: FoundLines | undefined,
): Story {
  const { options, search, invocation: { startedMs } } = ended;
  const { summary, result: { history, causedFaults } } = first;
  const { bin, named, staleBuild } = options;
  const run = found?.other ?? first;
  const stacked: StackedRun = {
    ...run,
    lines: found?.lines,
    awaitsLines: named !== undefined && first.needsLines,
    first: first.result,
  };
  const places = STACK_RULES.flatMap((rule) => rule.places?.(stacked) ?? []);
  const logs = found?.other ? [] : ended.logs.lines; // a repeat keeps none
  const events = eventsOf(run, found?.senders, logs);
  const all = [...places, ...events.arrows.flatMap(({ senders }) => senders)];
  const isValid = summary.verdict === "valid";
  const hints = isValid
    ? [...first.notes, ...summary.passed ? uncheckedNotes(ended) : []]
    : [];
  const requests = search ? requestCount(history) : summary.figures.operations;
  return {
    isSearch: search !== undefined,
    headline: headlineOf(first, ended),
    opening: search ? search.opening ?? [] : hints,
    isComplete: search ? search.title === undefined : isValid,
    run: found?.other ? "repeat" : "first",
    aboutRepeat: repeatSentences(first, found, options),
    problems: run.problems,
    notes: [...run.notes, ...repeatErrorNotes(stacked)],
    size: sizeText(options.nodeIds.length, requests, causedFaults.length),
    title: search?.title,
    ...events,
    drawnOperations:
      run.causes.some(({ kind }) => ALL_RULES[kind].drawsOperations)
        ? run.involved.map(({ index }) => index)
        : [],
    places,
    caveats: STACK_RULES.flatMap((rule) => rule.caveats?.(stacked, all) ?? []),
    functions: found?.lines.functions ?? [],
    hasLookedForLines: found !== undefined,
    remarks: remarksOf(summary, ended),
    extras: extrasOf(first, ended),
    unchecked: isValid ? uncheckedOf(ended) : [],
    last: ended.last &&
      { limits: ended.last.limits, traffic: ended.last.traffic },
    // The variables may be secret.
    program: {
      bin,
      named: named && { bin: named.bin, args: named.args },
      staleBuild,
      startedMs,
    },
  };
}

/** Says that the repeat is described, if it is. Its problem follows if that has other words. */
function repeatSentences(
  first: Examination,
  found: FoundLines | undefined,
  options: TestOptions,
): string[] {
  if (!found?.other) return [];
  const { headline } = found.other.problems;
  const time = found.lines.isRealTime ? "real" : "virtual";
  const start = options.pace
    ? "The rest describes a repeat that differed, but failed in the same way"
    : `The rest describes a repeat in ${time} time, which failed in the same way`;
  return headline === first.problems.headline
    ? [`${start}.`]
    : [`${start}:`, `${capitalized(headline, options.nodeIds)}.`];
}

function remarksOf(summary: Summary, { options, search }: EndedRun): Note[] {
  const { staleBuild, substitute } = options;
  // The terminal has these in its opening, or before the run starts.
  const ofProgram = onlyIn("report", [
    ...shortfallNotes(summary, search !== undefined),
    ...inflatedNotes(summary.inflated),
    ...notesOf(
      "old-build",
      staleBuild && `The build is older than its source. ${staleBuild.step}.`,
    ),
    ...notesOf(
      "substitute",
      substitute &&
        `Gyre used ${substitute.used} in place of ${substitute.wanted}.`,
    ),
  ]);
  const unofficial = notesOf("unofficial", ...challengeLines(summary));
  if (!search) {
    const lag = summary.failure ? [] : notesOf("lag", ...lateLines(summary));
    return [...ofProgram, ...lag, ...unofficial];
  }
  // A search compares a failure with the challenge itself.
  const isCompared = ["invalid", "failed"].includes(summary.verdict);
  return [
    ...ofProgram,
    ...search.remarks ?? [],
    ...isCompared ? [] : onlyIn("report", unofficial),
  ];
}

function extrasOf(run: Examination, { search, logs }: EndedRun): string[] {
  const { summary } = run;
  if (search) {
    return search.title ? ["The whole run:", ...wholeRunLines(run, logs)] : [];
  }
  return summary.failure || summary.verdict === "valid"
    ? []
    : [costOf(summary)];
}
