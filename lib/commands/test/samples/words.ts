/**
 * Writes the lines below the verdict of `gyre test --samples`. A sample is an
 * exercise's input with its expected output. A doubt is a line of a sample that
 * looks wrong, for example because it was copied badly.
 */
import { formatValue } from "../../../testing/causes/phrases.ts";
import { commonCode } from "../../../tools/diagnosis/analysis/error_replies.ts";
import type { Reservation } from "../../../tools/diagnosis/analysis/reservations.ts";
import { mainQualifier } from "../../../tools/diagnosis/words/ending_words.ts";
import { plainText } from "../../../tools/util/plain_text.ts";
import {
  hasCrashed,
  isFailed,
  type SampleResult,
} from "../../../tools/runner/samples/check.ts";
import { wholeLine } from "../../../tools/runner/samples/marked_lines.ts";
import {
  readMessage,
  type Request,
} from "../../../tools/runner/samples/messages.ts";
import {
  addedArguments,
  errorLines,
  evidenceLines,
  exitHints,
  failureText,
  runQualifier,
} from "../../../tools/runner/samples/words.ts";
import { escapeInvisible } from "../../../tools/util/characters.ts";
import { plural } from "../../../util/plural.ts";
import { describeDoubt, type Doubt } from "./doubts.ts";
import { listFiles } from "./files.ts";

const MAX_NAME_LENGTH = 60;

/** The result of a sample, weighed against the doubts about its file. */
export interface Judged extends SampleResult {
  /** The first sample has number 1. */
  number: number;
  /** An unclear sample has failed, but its file is probably at fault. */
  outcome: "passed" | "failed" | "unclear";
  doubt: Doubt | undefined;
}

/** Returns the cells of a sample's row: its number, its outcome and its name. */
export function tableRow(result: Judged): string[] {
  const { number, outcome, sample } = result;
  const name = plainText(sample.name.slice(0, MAX_NAME_LENGTH));
  const reservations = outcome === "passed" ? replyReservations([result]) : [];
  const qualifier = mainQualifier(reservations);
  return [String(number), outcome + qualifier, name];
}

/**
 * Returns the reasons for which a pass proves less than it should. They concern
 * requests whose reply no sample lists, and that got no reply or an error.
 */
export function replyReservations(results: readonly Judged[]): Reservation[] {
  const count = results.flatMap(({ unanswered }) => unanswered).length;
  const errors = results.flatMap(({ unhandled }) => unhandled);
  const reservations: Reservation[] = [];
  if (count > 0) reservations.push({ kind: "missing-replies", count, late: 0 });
  if (errors.length > 0) {
    const code = commonCode(errors);
    reservations.push({ kind: "errors", count: errors.length, code });
  }
  return reservations;
}

/** Returns the evidence of a failure, or the remarks on a pass. */
export function describeSample(result: Judged, isVerbose: boolean): string[] {
  const { number, doubt, uncompared, unanswered: [request] } = result;
  const describeFailure = (heading: string, evidence: readonly string[]) => {
    const advice = doubt ? [adviseOnDoubt(doubt)] : [];
    return formatParagraph(number, `${heading}.`, [...evidence, ...advice]);
  };
  if (isFailed(result)) {
    return describeFailure(failureText(result), evidenceLines(result));
  }
  if (request && hasCrashed(result)) {
    const heading = `${describeRequest(request)} got no reply`;
    return describeFailure(heading + runQualifier(result), errorLines(result));
  }
  if (!isVerbose || uncompared.length === 0) return [];
  const messages = uncompared.map((line) => wholeLine(line));
  return formatParagraph(number, "not compared:", messages);
}

function formatParagraph(
  sampleNumber: number,
  heading: string,
  body: readonly string[],
): string[] {
  const indented = body.map((line) => `  ${line}`);
  return ["", `Sample ${sampleNumber}: ${heading}`, ...indented];
}

function adviseOnDoubt(doubt: Doubt): string {
  const flaw = describeDoubt(doubt);
  if (doubt.blamesFile) {
    return `The sample may be at fault: ${flaw}. Compare that line with the exercise, and correct or remove it.`;
  }
  return doubt.flaw.kind === "pattern"
    ? `Note: ${flaw}.`
    : `Note: ${flaw}. Check that the exercise has that, too.`;
}

/**
 * Says what Gyre has left out or added.
 *
 * @param skippedFiles The files that belong to no sample.
 */
export function collectRemarks(
  results: readonly Judged[],
  skippedFiles: readonly string[],
  isVerbose: boolean,
): string[] {
  return [
    uncomparedRemark(results, isVerbose),
    wildcardRemark(results),
    harmlessDoubtRemark(results),
    addedArgumentsRemark(results),
    skippedFilesRemark(skippedFiles),
  ].filter((remark) => remark !== undefined);
}

function uncomparedRemark(
  results: readonly Judged[],
  isVerbose: boolean,
): string | undefined {
  const count = results.flatMap(({ uncompared }) => uncompared).length;
  if (count === 0) return undefined;
  const [verb, them] = count === 1 ? ["was", "it"] : ["were", "them"];
  const messages = plural(count, "further message");
  const advice = isVerbose ? "" : ` To see ${them}, add --verbose.`;
  return `${messages} ${verb} not compared, because a sample may list only the start of the output.${advice}`;
}

function wildcardRemark(results: readonly Judged[]): string | undefined {
  const count = results.filter(({ usesWildcard }) => usesWildcard).length;
  if (count === 0) return undefined;
  const samples = plural(count, "sample");
  return `In ${samples}, Gyre let ".*" in an expected string match any text.`;
}

/** Mentions the first input that looks wrong although its sample has passed. */
function harmlessDoubtRemark(results: readonly Judged[]): string | undefined {
  for (const { outcome, doubt } of results) {
    if (outcome !== "passed" || doubt === undefined) continue;
    // Such a line was not piped in, and gets a hint of its own.
    if (doubt.flaw.kind === "outside-sample") continue;
    return `${describeDoubt(doubt)}. Gyre piped it in as it is.`;
  }
  return undefined;
}

function addedArgumentsRemark(results: readonly Judged[]): string | undefined {
  const added = addedArguments(results);
  if (!added) return undefined;
  return `Gyre added ${added}, because your node otherwise starts with a random msg_id.`;
}

function skippedFilesRemark(files: readonly string[]): string | undefined {
  if (files.length === 0) return undefined;
  const names = listFiles(files);
  return `Skipped ${names}: the files of a sample have names such as input-1.jsonl and expected-1.txt.`;
}

/** Returns each kind of hint at most once, for the first sample that has it. */
export function collectHints(results: readonly Judged[]): string[] {
  return [
    ...mistakeHints(results),
    ...firstHint(results, emptySampleHint),
    ...firstHint(results, outsideLineHint),
    ...exitHints(results),
    ...firstHint(results, extraLineHint),
  ];
}

/** Returns the hints that show a mistake of the program. They fail a run with `--strict`. */
export function mistakeHints(results: readonly Judged[]): string[] {
  const passes = results.filter(({ outcome }) => outcome === "passed");
  return [
    ...firstHint(passes, unansweredHint),
    ...firstHint(passes, unhandledHint),
  ];
}

function firstHint(
  results: readonly Judged[],
  hintFor: (result: Judged) => string | undefined,
): string[] {
  return results.flatMap((result) => hintFor(result) ?? []).slice(0, 1);
}

function unansweredHint(result: Judged): string | undefined {
  const { number, unanswered: [request], runs, incompleteRuns = runs } = result;
  if (request === undefined) return undefined;
  const when = incompleteRuns < runs
    ? ` in ${incompleteRuns} of ${runs} runs`
    : "";
  const subject = `${describeRequest(request)} of sample ${number}`;
  return `${subject} got no reply${when}. The sample doesn't list that reply, but the exercise may still want it`;
}

function unhandledHint({ number, unhandled }: Judged): string | undefined {
  const [request] = unhandled;
  if (request === undefined) return undefined;
  const subject = `${describeRequest(request)} of sample ${number}`;
  return `${subject} got error ${request.code}. The sample doesn't list that reply, but the exercise may want another one`;
}

function emptySampleHint(result: Judged): string | undefined {
  const { number, sample, uncompared } = result;
  return sample.expected.length === 0 && uncompared.length > 0
    ? `sample ${number} lists no output, so Gyre compared nothing`
    : undefined;
}

/** Points out a line that seems to be output, but was read as lying outside the sample. */
function outsideLineHint({ outcome, doubt }: Judged): string | undefined {
  const isOutside = doubt?.flaw.kind === "outside-sample";
  if (outcome !== "passed" || !isOutside) return undefined;
  const flaw = describeDoubt(doubt);
  return `${flaw}. If it is part of the output, remove the text before it`;
}

function describeRequest({ type, line }: Request): string {
  const name = escapeInvisible(formatValue(type));
  return `the request ${name} in line ${line}`;
}

/** Explains why a line beyond the expected output has failed a sample. */
function extraLineHint({ difference, outcome }: Judged): string | undefined {
  if (!difference || outcome === "unclear") return undefined;
  const { expected, found, allowsMessages } = difference;
  if (expected !== undefined) return undefined;
  const isMessage = found !== undefined && readMessage(found) !== undefined;
  if (!isMessage) {
    return "Gyre checks all of stdout, so print logs to stderr";
  }
  return allowsMessages
    ? 'a message needs "src", "dest" and "body"'
    : "Gyre allows further messages only if a sample leaves a request unanswered";
}
