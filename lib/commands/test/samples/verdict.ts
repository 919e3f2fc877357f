/** The verdict of `gyre test --samples`, as text and as JSON. */
import {
  checkEnding,
  type Ending,
  type Grade,
} from "../../../tools/diagnosis/analysis/ending.ts";
import type { Reservation } from "../../../tools/diagnosis/analysis/reservations.ts";
import { mainQualifier } from "../../../tools/diagnosis/words/ending_words.ts";
import {
  type Statement,
  uncheckedNote,
} from "../../../tools/diagnosis/words/note.ts";
import type { Invocation } from "../../../tools/report/invocation.ts";
import type { CheckResult } from "../../../tools/report/terminal/command_result.ts";
import type { TestOptions } from "../../../tools/runner/options.ts";
import {
  hasCrashed,
  type SampleResult,
} from "../../../tools/runner/samples/check.ts";
import { crashText } from "../../../tools/runner/samples/words.ts";
import { indentedTable } from "../../../tools/util/columns.ts";
import { plural } from "../../../util/plural.ts";
import { describeRepeat } from "../../suggestions/same_command.ts";
import { describeDoubt, doubtAboutInput, relevantDoubt } from "./doubts.ts";
import type { SampleSet } from "./sample.ts";
import {
  collectHints,
  collectRemarks,
  describeSample,
  type Judged,
  mistakeHints,
  replyReservations,
  tableRow,
} from "./words.ts";

/** The samples, and the results of the program. */
export interface SamplesRun extends SampleSet {
  /** The results of the samples, in their order. After an interruption, the last ones are missing. */
  results: readonly SampleResult[];
  isInterrupted: boolean;
  /** Whether the user has given `--strict`. */
  isStrict: boolean;
}

/** Grades a run, and returns its lines and its JSON. */
export function samplesVerdict(
  run: SamplesRun,
  options: TestOptions,
  { program, isVerbose = false }: Pick<Invocation, "program" | "isVerbose">,
): CheckResult {
  const { seed, date } = options;
  const judged = judge(run);
  const verdict = verdictOf(judged, run);
  const failsStrictly = verdict === "valid" && run.isStrict &&
    mistakeHints(judged).length > 0;
  const grade = failsStrictly ? "invalid" : verdict;
  const passed = grade === "valid";
  const hints = collectHints(judged);
  const ending = checkEnding(grade, options, listReservations(judged, hints));
  const summary = summarize(ending, judged, run);
  const lines: Statement[] = [
    summary,
    ...indentedTable(judged.map(tableRow)),
    ...judged.flatMap((result) => describeSample(result, isVerbose)),
    ...collectRemarks(judged, run.skipped, isVerbose),
    ...hints.map((text) => `Hint: ${text}.`),
  ];
  if (passed) lines.push(uncheckedNote(describeUnchecked(options)));
  // Only a run in virtual time can be repeated exactly.
  const isRepeatable = isInVirtualTime(options);
  const timing = isRepeatable ? { seed, date } : {};
  const json = {
    kind: "samples",
    program,
    verdict: verdict === "valid" || verdict === "invalid" ? verdict : "unknown",
    passed,
    ...timing,
    samples: judged.map(toJson),
    skipped: run.skipped,
    hints,
  };
  const repeat = isRepeatable ? describeRepeat(options) : undefined;
  return {
    kind: "check",
    ending,
    summary,
    lines,
    json,
    repeat,
    stored: undefined,
    nodeError: undefined,
  };
}

function isInVirtualTime({ pace }: TestOptions): boolean {
  return Boolean(pace);
}

function listReservations(
  judged: readonly Judged[],
  hints: readonly string[],
): Reservation[] {
  const reservations = replyReservations(judged);
  if (hints.length === 0) return reservations;
  return [...reservations, { kind: "risk", hints: hints.length }];
}

/** Gives each sample its outcome. A sample has failed if its output differs or the program has crashed, unless its file is probably at fault. It is then "unclear". */
function judge({ samples, results }: SamplesRun): Judged[] {
  return results.map((result, index) => {
    const { difference } = result;
    const doubts = samples[index]?.doubts ?? [];
    const isCrash = hasCrashed(result);
    const doubt = isCrash && !difference
      ? doubtAboutInput(doubts)
      : relevantDoubt(doubts, difference);
    const failure = doubt?.blamesFile ? "unclear" : "failed";
    const outcome = difference || isCrash ? failure : "passed";
    return { ...result, number: index + 1, outcome, doubt };
  });
}

function verdictOf(judged: readonly Judged[], run: SamplesRun): Grade {
  const has = (wanted: Judged["outcome"]) =>
    judged.some(({ outcome }) => outcome === wanted);
  if (run.isInterrupted) return "interrupted";
  if (has("failed")) return "invalid";
  return has("unclear") ? "refused" : "valid";
}

function summarize(
  { grade, reservations }: Ending,
  judged: readonly Judged[],
  { samples }: SamplesRun,
): string {
  const all = plural(samples.length, "sample");
  const failed = judged.filter(({ outcome }) => outcome === "failed").length;
  if (grade === "interrupted") {
    const failures = failed > 0 ? `, of which ${failed} failed` : "";
    return `No verdict: interrupted after ${judged.length} of ${all}${failures}.`;
  }
  if (failed > 0) {
    return `Invalid: ${failed} of ${all} failed.${describeFirstCrash(judged)}`;
  }
  if (grade === "invalid") {
    return `Invalid: ${all} passed, but --strict allows no such hints.`;
  }
  const doubt = judged.find(({ outcome }) => outcome === "unclear")?.doubt;
  return doubt
    ? `Unclear sample: ${describeDoubt(doubt)}.`
    : `Valid: ${all} passed${mainQualifier(reservations)}.`;
}

/** Returns a sentence that continues the summary, or "" if no failure is a crash. */
function describeFirstCrash(judged: readonly Judged[]): string {
  const crash = judged.find((result) =>
    result.outcome === "failed" && hasCrashed(result)
  );
  return crash ? ` In sample ${crash.number}, ${crashText(crash)}.` : "";
}

function describeUnchecked(options: TestOptions): string {
  const races = isInVirtualTime(options)
    ? "; races that change the order of lines (they need real time)"
    : "";
  return `any other input${races}. Only these samples ran, and the exercise may have more tests`;
}

function toJson(result: Judged): object {
  const { sample, lines, log, number: _, doubt, ...facts } = result;
  return {
    name: sample.name,
    passed: facts.outcome === "passed",
    ...facts,
    doubt: doubt ? describeDoubt(doubt) : undefined,
    stdout: lines,
    stderr: log,
  };
}
