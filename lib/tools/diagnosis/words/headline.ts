/**
 * Writes the headline of a run for the terminal, for the row of a table, and
 * for the report. A headline has the verdict and the first problem. For a pass,
 * it may instead name a stuck node, or a gap: a reason why the run proves
 * little.
 */
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { plural } from "../../../util/plural.ts";
import type { TestResult } from "../../runner/result.ts";
import { endingOf } from "../analysis/ending.ts";
import { findCrash, shortened } from "../analysis/node_error.ts";
import { findReservation, type Reservation } from "../analysis/reservations.ts";
import { gradeOf, type Summary } from "../analysis/summary.ts";
import type { EndedRun, Examination, SearchWords } from "../examine.ts";
import type { Headline } from "../story/story.ts";
import { passText, sizeQualifier, stuckText } from "./ending_words.ts";

/**
 * The heading of a run that did not pass. If such a run is valid, it has missed
 * a limit, or has failed `--strict`.
 */
const FAILURE_HEADINGS: Readonly<Record<TestResult["outcome"], string>> = {
  valid: "Invalid",
  invalid: "Invalid",
  unknown: "No verdict",
  failed: "Failed",
};

/** Words a run's verdict and first problem for the terminal, a table and the report. */
export function createHeadline(
  run: Examination,
  { options: { nodeIds }, search }: EndedRun,
): Headline {
  const { summary, result, problems: { headline: problem, claim } } = run;
  const { verdict } = summary;
  const line = search
    ? searchLine(search, summary, problem)
    : testLine(summary, claim ?? problem, nodeIds);
  const crash = verdict === "valid" ? undefined : findCrash(result);
  // If a crash made the run fail, the problem quotes its error, which is too
  // long for a heading.
  const text = crash && verdict === "failed"
    ? `${crash.node} ${crash.how}`
    : problem;
  return {
    line,
    row: search ? `${line}.` : testRow(summary, problem),
    error: crash ? shortened(crash.text) : undefined,
    ...createHeading(summary, text, nodeIds),
  };
}

/** Returns the terminal's line for a search, which is a use of `gyre sim`. */
function searchLine(
  search: SearchWords,
  { verdict }: Summary,
  problem: string,
): string {
  return verdict === "valid" ? search.verdict : `${search.verdict}: ${problem}`;
}

/** Returns the top of a report: a short verdict (`word`), the `heading`, and a sentence below it (`rest`). */
function createHeading(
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

/** Whether the headline starts with the nodes that have stopped answering. */
function leadsWithStuck(summary: Summary): boolean {
  return summary.passed
    ? hasReservation(summary, "stuck")
    : summary.stuck !== undefined;
}

/** Whether the headline starts with a gap. A stuck node matters more. */
function leadsWithGap(summary: Summary): boolean {
  return hasReservation(summary, "proves-little") && !leadsWithStuck(summary);
}

function hasReservation(summary: Summary, kind: Reservation["kind"]): boolean {
  return findReservation(endingOf(summary).reservations, kind) !== undefined;
}

/**
 * Writes the headline for a pass that has a gap.
 *
 * @param word The verdict, such as "Valid".
 * @param claim The claim of the run. It starts with the words of the gap, so
 * the verdict must not repeat them.
 */
function gapLine(word: string, summary: Summary, claim: string): string {
  const size = sizeQualifier(endingOf(summary).reservations);
  return `${word}${size}, but ${claim}`;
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

/** Returns a test's verdict for a table's row, with the problem that made it fail. */
function testRow(summary: Summary, problem: string): string {
  const text = briefVerdict(summary);
  const needsProblem = summary.verdict !== "valid" && !summary.stuck;
  return needsProblem ? `${text}: ${problem}` : text;
}

/**
 * Returns the verdict for a table's row, such as "failed: over a limit". It
 * needs only the stored summary.
 */
export function briefVerdict(summary: Summary): string {
  const { verdict, passed, hints, limits, stuck } = summary;
  const failsOnLimitsOrHints = verdict === "valid" && !passed && !stuck;
  if (!failsOnLimitsOrHints) return verdictWords(summary);
  if (gradeOf(summary) === "unknown") {
    return "no verdict on the limits: Gyre lacked CPU time";
  }
  const meetsLimits = limits.every(({ met }) => met);
  const reason = meetsLimits ? plural(hints.length, "hint") : "over a limit";
  return `failed: ${reason}`;
}

/** Returns the terminal's line for a test: the challenge, the verdict, and `text`. */
function testLine(
  summary: Summary,
  text: string,
  nodeIds: readonly string[],
): string {
  const sentence = capitalized(text, nodeIds);
  const challenge = nameChallenge(summary);
  if (challenge === undefined) return workloadLine(summary, text, sentence);
  const rest = leadsWithGap(summary)
    ? gapLine("passed", summary, text)
    : `${verdictWords(summary)}. ${sentence}`;
  return `${challenge}: ${rest}`;
}

/** Returns a name such as "Challenge 1, Echo", if the test is a known challenge. */
function nameChallenge({ challenge }: Summary): string | undefined {
  if (!challenge) return undefined;
  const title = CHALLENGES.get(challenge.id)?.title;
  return title ? `Challenge ${challenge.id}, ${title}` : undefined;
}

/**
 * Returns the terminal's line for a test that is not a challenge.
 *
 * @param sentence The capitalized form of `text`.
 */
function workloadLine(
  summary: Summary,
  text: string,
  sentence: string,
): string {
  const { verdict, passed, stuck } = summary;
  if (stuck) return `${verdictWords(summary)}. ${sentence}`;
  if (!passed) return `${FAILURE_HEADINGS[verdict]}: ${text}`;
  if (leadsWithGap(summary)) return gapLine("Valid", summary, text);
  const words = passText(endingOf(summary).reservations, "Valid");
  const isUnqualified = words === "Valid";
  return isUnqualified ? `Valid: ${text}` : `${words}. ${sentence}`;
}

/** Capitalizes a text, unless its first word is one of the case-sensitive `ids`. */
export function capitalized(text: string, ids: readonly string[]): string {
  const [firstWord] = text.split(/[ ':,]/, 1);
  return ids.some((id) => id === firstWord)
    ? text
    : text.charAt(0).toUpperCase() + text.slice(1);
}
