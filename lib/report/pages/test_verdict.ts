/** The verdict of a test for its report: a headline, and then the causes before all else. */
import { createWorkload, WORKLOADS } from "../../maelstrom/workloads.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import { listed } from "../../util/listed.ts";
import {
  crashOf,
  shortened,
  threadErrorNotes,
} from "../../diagnosis/analysis/node_error.ts";
import { gradeOf, shadeOf, type Summary } from "../../diagnosis/summary.ts";
import { causesOfTest, problemsOf } from "../../diagnosis/test_causes.ts";
import { beginnerMistakeNotes } from "../text/beginner_mistakes.ts";
import { causeNotes, seconds } from "../../diagnosis/words/cause_lines.ts";
import { preciseSeconds } from "../text/event_words.ts";
import { shownText } from "../../diagnosis/words/gap_words.ts";
import { FIGURE_NAMES } from "../text/limits_table.ts";
import type { Note } from "../../diagnosis/words/note.ts";
import { switchNote } from "../../diagnosis/words/switch_lines.ts";
import {
  briefVerdict,
  capitalized,
  challengeNotes,
  gradeText,
  lateLines,
  missedCases,
  problemLines,
  stuckText,
} from "../text/verdict.ts";
import type { Verdict } from "./first_screen.ts";

const DATA_RACE =
  "two threads used the same memory, at least one of them wrote it, and no lock or channel ordered them.";

/** @param remarks The facts that come from other runs of a search. */
export function verdictOf(
  result: TestResult,
  options: TestOptions,
  summary: Summary,
  remarks: readonly string[] | undefined,
): Verdict {
  const { verdict, stuck, hints } = summary;
  const [text, notes] = verdict === "valid"
    ? [validText(result, options, summary), hints.map(hintNote)]
    : problemOf(result);
  const sentence = `${capitalized(text, options.nodeIds)}.`;
  const rest = [
    ...caveatsOf(options),
    ...remarks ?? [...lateLines(summary), ...challengeNotes(summary)],
  ];
  return {
    shade: options.staleBuild && summary.passed ? "unknown" : shadeOf(summary),
    word: stuck ? undefined : wordOf(summary),
    headline: stuck ? `${stuckText(stuck, gradeOf(summary))}.` : sentence,
    notes: [
      ...notes,
      ...stuck ? [{ text: sentence }] : [],
      ...rest.length > 0 ? [{ text: rest.join(" ") }] : [],
    ],
  };
}

/** A gap is already in the headline. */
function wordOf(summary: Summary): string {
  return summary.passed && !summary.gap
    ? briefVerdict(summary)
    : gradeText(summary);
}

function validText(
  { history }: TestResult,
  options: TestOptions,
  { passed, undecided, limits, gap }: Summary,
): string {
  if (passed) {
    // The simulator has workloads that programs don't have.
    const claim = options.workload in WORKLOADS
      ? createWorkload(options.workload, options).summary(history)
      : "no check has failed";
    return shownText(gap, claim);
  }
  if (undecided) return "the run is valid, but the limits can't be judged";
  const misses = limits.filter(({ met, doubtful }) => !met && !doubtful)
    .map(({ figure }) => FIGURE_NAMES[figure]);
  return misses.length > 0
    ? `the run is valid, but misses the limit on ${listed(misses)}`
    : "the run is valid, but --strict allows no hints";
}

function hintNote(hint: string): Note {
  const [text, ...rows] = hint.split("\n");
  return { label: "Hint", text: text!, rows };
}

function problemOf(result: TestResult): [string, Note[]] {
  const { outcome, isShort, threadSwitch, causes } = result;
  const crash = crashOf(result);
  const [first, ...rows] = problemLines(result);
  const timeOf = isShort ? preciseSeconds : seconds;
  const notes: Note[] = [
    ...crash ? [{ label: "Error", text: shortened(crash.text) } as const] : [],
    ...threadSwitch ? [switchNote(threadSwitch)] : [],
    ...causesOfTest(result).flatMap((cause) =>
      causeNotes(cause, timeOf, causes !== undefined)
    ),
    ...threadErrorNotes(result),
    ...beginnerMistakeNotes(result),
    ...rows.length > 0 ? [{ label: "More", text: "", rows } as const] : [],
    ...raceNotes(result),
  ];
  const isCrash = crash && outcome === "failed";
  return [isCrash ? `${crash.node} crashed: it ${crash.how}` : first!, notes];
}

function raceNotes(result: TestResult): Note[] {
  if (!result.races?.length) return [];
  return problemsOf(result)[0]?.kind === "data-race"
    ? [{ label: "Cause", text: DATA_RACE }]
    : [{ label: "Also", text: "a data race, which may be a separate bug." }];
}

function caveatsOf({ staleBuild, substitute }: TestOptions): string[] {
  return [
    ...staleBuild
      ? [`The build is older than its source. ${staleBuild.step}.`]
      : [],
    ...substitute
      ? [`Gyre used ${substitute.used} in place of ${substitute.wanted}.`]
      : [],
  ];
}

/** Lists the kinds of bugs that one passed test can't rule out. */
export function uncheckedOf(
  result: TestResult,
  options: TestOptions,
): string[] {
  const { workload, nodeIds } = options;
  const { unchecked = [], leakLoad } = WORKLOADS[workload]?.create(options) ??
    {};
  const had = (...kinds: string[]) =>
    result.causedFaults.some(({ kind }) => kinds.includes(kind));
  const faults = [
    ...nodeIds.length > 1 && !had("partition") ? ["partitions"] : [],
    ...had("kill", "crash") ? [] : ["restarts of nodes"],
  ];
  return [
    ...missedCases(result),
    ...unchecked,
    "rare orders of messages and threads, as a test tries only one (use gyre sim)",
    ...nodeIds.length === 1 ? ["several nodes, as this run had only one"] : [],
    ...faults.length > 0 ? [`${listed(faults)}, as this run had none`] : [],
    options.named && leakLoad ? "leaks (use gyre leaks)" : "leaks",
  ];
}
