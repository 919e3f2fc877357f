/** The verdict of a run in words, for each output. */
import { endingOf } from "../analysis/ending.ts";
import type { Reservation } from "../analysis/reservations.ts";
import { gradeOf, type Summary } from "../analysis/summary.ts";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import type { TestResult } from "../../runner/result.ts";
import { plural } from "../../../util/plural.ts";
import { passText, sizeQualifier, stuckText } from "./ending_words.ts";
import type { EndedRun, Examination } from "../examine.ts";
import type { Headline } from "../story/story.ts";
import { crashOf, shortened } from "../analysis/node_error.ts";

const HEADINGS: Readonly<Record<TestResult["outcome"], string>> = {
  valid: "Valid",
  invalid: "Invalid",
  unknown: "No verdict",
  failed: "Failed",
};

export function headlineOf(
  run: Examination,
  { options: { nodeIds }, search }: EndedRun,
): Headline {
  const { summary, result, problems: { headline: problem, claim } } = run;
  const { verdict } = summary;
  const isValid = verdict === "valid";
  const line = search
    ? search.verdict + (isValid ? "" : `: ${problem}`)
    : testLine(summary, claim ?? problem, nodeIds);
  // The error of a crash is too long for a heading.
  const crash = isValid ? undefined : crashOf(result);
  const text = crash && verdict === "failed"
    ? `${crash.node} ${crash.how}`
    : problem;
  return {
    line,
    row: search ? `${line}.` : testRow(summary, problem),
    error: crash && shortened(crash.text),
    ...headingOf(summary, text, nodeIds),
  };
}

/** Returns the top of a report. */
function headingOf(
  summary: Summary,
  text: string,
  nodeIds: readonly string[],
): Pick<Headline, "word" | "heading" | "rest"> {
  const sentence = `${capitalized(text, nodeIds)}.`;
  if (leadsWithStuck(summary)) {
    const heading = `${briefVerdict(summary)}.`;
    return { word: undefined, heading, rest: sentence };
  }
  if (leadsWithGap(summary)) {
    const heading = `${gapLine("Passed", summary, text)}.`;
    return { word: undefined, heading, rest: undefined };
  }
  return { word: verdictWords(summary), heading: sentence, rest: undefined };
}

function leadsWithStuck(summary: Summary): boolean {
  return summary.passed ? isReserved(summary, "stuck") : !!summary.stuck;
}

function leadsWithGap(summary: Summary): boolean {
  return isReserved(summary, "proves-little") && !leadsWithStuck(summary);
}

function isReserved(summary: Summary, kind: Reservation["kind"]): boolean {
  return endingOf(summary).reservations.some((found) => found.kind === kind);
}

/** @param claim It starts with the words of the gap, so the verdict must not repeat them. */
function gapLine(word: string, summary: Summary, claim: string): string {
  return `${word}${
    sizeQualifier(endingOf(summary).reservations)
  }, but ${claim}`;
}

/** Returns the verdict in a few words, without the reason for a failure. */
function verdictWords(summary: Summary): string {
  const { grade, reservations } = endingOf(summary);
  if (grade === "valid") return passText(reservations);
  const isUnknown = grade === "unknown";
  if (!summary.stuck) return isUnknown ? "no verdict" : "failed";
  const outcome = isUnknown ? "has no verdict" : "failed";
  return `${stuckText(summary.stuck)}, and the test ${outcome}`;
}

function testRow(summary: Summary, problem: string): string {
  const text = briefVerdict(summary);
  const needsProblem = summary.verdict !== "valid" && !summary.stuck;
  return needsProblem ? `${text}: ${problem}` : text;
}

/** Returns the start of a row, which needs only the stored results. */
export function briefVerdict(summary: Summary): string {
  const { verdict, passed, hints, limits, stuck } = summary;
  if (passed || stuck || verdict !== "valid") return verdictWords(summary);
  if (gradeOf(summary) === "unknown") {
    return "no verdict on the limits: Gyre lacked CPU time";
  }
  const meetsLimits = limits.every(({ met }) => met);
  return `failed: ${
    meetsLimits ? plural(hints.length, "hint") : "over a limit"
  }`;
}

/** Puts the challenge and the verdict before the headline. */
function testLine(
  summary: Summary,
  text: string,
  nodeIds: readonly string[],
): string {
  const { challenge, verdict, passed, stuck } = summary;
  const { reservations } = endingOf(summary);
  const sentence = capitalized(text, nodeIds);
  if (challenge !== undefined) {
    const { title } = CHALLENGES.get(challenge.id)!;
    const rest = leadsWithGap(summary)
      ? gapLine("passed", summary, text)
      : `${verdictWords(summary)}. ${sentence}`;
    return `Challenge ${challenge.id}, ${title}: ${rest}`;
  }
  if (stuck) return `${verdictWords(summary)}. ${sentence}`;
  if (!passed) {
    return `${verdict === "valid" ? "Invalid" : HEADINGS[verdict]}: ${text}`;
  }
  if (leadsWithGap(summary)) return gapLine("Valid", summary, text);
  const words = passText(reservations, "Valid");
  return words === "Valid" ? `Valid: ${text}` : `${words}. ${sentence}`;
}

/** Capitalizes a text, unless its first word is one of the case-sensitive `ids`. */
export function capitalized(text: string, ids: readonly string[]): string {
  return ids.includes(text.split(/[ ':,]/, 1)[0]!)
    ? text
    : text.charAt(0).toUpperCase() + text.slice(1);
}
