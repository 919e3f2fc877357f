/** The verdict of a run in words, for each output. */
import type { Stuck } from "../analysis/stuck.ts";
import { gradeOf, type Summary } from "../analysis/summary.ts";
import { gapText } from "./gap_words.ts";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import type { TestResult } from "../../runner/result.ts";
import { listed } from "../../../util/listed.ts";
import { plural } from "../../../util/plural.ts";
import { briefErrorsText, otherSizeText } from "./remarks.ts";
import type { EndedRun, Examination } from "../examine.ts";
import type { Headline } from "../story/story.ts";
import { crashOf, shortened } from "../analysis/node_error.ts";

const HEADINGS: Readonly<Record<TestResult["outcome"], string>> = {
  valid: "Valid",
  invalid: "Invalid",
  unknown: "No verdict",
  failed: "Failed",
};

/** The maximum number of stuck nodes that are named. */
const MAX_STUCK = 5;

export function headlineOf(
  run: Examination,
  { options, search }: EndedRun,
): Headline {
  const { summary, result, problems: { headline: problem, claim } } = run;
  const { verdict, passed, stuck, gap } = summary;
  const isValid = verdict === "valid";
  const line = search
    ? search.verdict + (isValid ? "" : `: ${problem}`)
    : testLine(summary, claim ?? problem, options.nodeIds);
  // The error of a crash is too long for a heading.
  const crash = isValid ? undefined : crashOf(result);
  const text = crash && verdict === "failed"
    ? `${crash.node} ${crash.how}`
    : problem;
  const sentence = `${capitalized(text, options.nodeIds)}.`;
  // A gap is in the sentence already.
  const word = passed && !gap ? briefVerdict(summary) : gradeText(summary);
  return {
    line,
    row: search ? `${line}.` : testRow(run),
    heading: stuck ? `${stuckText(stuck, summary)}.` : sentence,
    word: stuck ? undefined : word,
    error: crash && shortened(crash.text),
    rest: stuck && sentence,
  };
}

/** Returns the verdict in a few words. */
function gradeText(summary: Summary): string {
  if (gradeOf(summary) === "unknown") return "no verdict";
  return summary.passed ? `passed${otherSizeText(summary)}` : "failed";
}

function testRow({ summary, notes, problems }: Examination): string {
  const { verdict, passed, stuck, gap, errorReplies = [] } = summary;
  const text = briefVerdict(summary);
  const errors = passed && errorReplies.length > 0
    ? `; ${briefErrorsText(errorReplies)}`
    : "";
  if (stuck || gap) return text + errors;
  if (verdict !== "valid") return `${text}: ${problems.headline}`;
  return passed && notes.some(({ kind }) => kind === "stuck")
    ? `${text}: a request got no reply${errors}`
    : text + errors;
}

/** Returns the start of a row, which needs only the stored results. */
export function briefVerdict(summary: Summary): string {
  const { verdict, passed, hints, limits, stuck, gap } = summary;
  const count = plural(hints.length, "hint");
  if (stuck) return stuckText(stuck, summary);
  if (passed && gap) return `${gradeText(summary)}, but ${gapText(gap)}`;
  if (passed && hints.length > 0) return `${gradeText(summary)}, with ${count}`;
  if (summary.undecided) {
    return "no verdict on the limits: Gyre lacked CPU time";
  }
  if (passed || verdict !== "valid") return gradeText(summary);
  return `failed: ${limits.every(({ met }) => met) ? count : "over a limit"}`;
}

/** Puts the challenge and the verdict before the headline. */
function testLine(
  summary: Summary,
  text: string,
  nodeIds: readonly string[],
): string {
  const { challenge, verdict, passed, stuck } = summary;
  const sentence = capitalized(text, nodeIds);
  const name = challenge
    ? `Challenge ${challenge.id}, ${CHALLENGES.get(challenge.id)!.title}: `
    : "";
  if (stuck) return `${name}${stuckText(stuck, summary)}. ${sentence}`;
  if (challenge === undefined) {
    const isStrict = verdict === "valid" && !passed;
    return `${isStrict ? "Invalid" : HEADINGS[verdict]}: ${text}`;
  }
  return `${name}${gradeText(summary)}. ${sentence}`;
}

/** Returns the verdict of a run with stuck nodes. */
function stuckText(
  { nodes, waitsForLock }: Stuck,
  summary: Summary,
): string {
  const grade = gradeOf(summary);
  const who = nodes.length > MAX_STUCK
    ? `${nodes[0]} and ${nodes.length - 1} other nodes`
    : listed(nodes);
  const [one, many] = waitsForLock
    ? ["is", "are"]
    : ["seems to be", "seem to be"];
  const verdict = grade === "valid"
    ? `although Maelstrom accepts the run${otherSizeText(summary)}`
    : grade === "unknown"
    ? "and the test has no verdict"
    : "and the test failed";
  return `${who} ${nodes.length === 1 ? one : many} stuck, ${verdict}`;
}

/** Capitalizes a text, unless its first word is one of the case-sensitive `ids`. */
export function capitalized(text: string, ids: readonly string[]): string {
  return ids.includes(text.split(/[ ':,]/, 1)[0]!)
    ? text
    : text.charAt(0).toUpperCase() + text.slice(1);
}
