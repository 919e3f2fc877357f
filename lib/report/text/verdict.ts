/** The verdict of a test in words. */
import { NOT_CHECKED } from "../terminal/command_result.ts";
import { canonical } from "../../util/canonical.ts";
import { plural } from "../../util/plural.ts";
import type { Finding, HistoryEntry } from "../../checkers/history.ts";
import { CHALLENGES } from "../../maelstrom/challenges.ts";
import type { TestWorkload } from "../../maelstrom/test_workload.ts";
import { createWorkload } from "../../maelstrom/workloads.ts";
import { OUTPUT_CHECK } from "../../runner/conclusion.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import { listed } from "../../util/listed.ts";
import { causeLines, seconds } from "../../diagnosis/words/cause_lines.ts";
import type { Figures } from "../../diagnosis/analysis/figures.ts";
import { beginnerMistakeNotes } from "./beginner_mistakes.ts";
import { noteLines } from "../../diagnosis/words/note.ts";
import { gapText, shownText } from "../../diagnosis/words/gap_words.ts";
import {
  cautionsOf,
  MAX_LINE,
  MAX_SHOWN,
  rejectionsOf,
} from "../../diagnosis/hints.ts";
import { lagText } from "../../diagnosis/analysis/lag.ts";
import { limitLines } from "./limits_table.ts";
import { threadErrorNotes } from "../../diagnosis/analysis/node_error.ts";
import type { Stuck } from "../../diagnosis/analysis/stuck.ts";
import { gradeOf, type Summary } from "../../diagnosis/summary.ts";
import { causesOfTest, problemsOf } from "../../diagnosis/test_causes.ts";
import { threadLines } from "../../diagnosis/words/thread_lines.ts";
import { lackLines, serviceLines } from "./traffic_lines.ts";

const HEADINGS: Readonly<Record<TestResult["outcome"], string>> = {
  valid: "Valid",
  invalid: "Invalid",
  unknown: "No verdict",
  failed: "Failed",
};

/** The maximum number of stuck nodes that are named. */
const MAX_STUCK = 5;

const PARTIAL_LATENCIES =
  "These latencies count only successful reads. They don't show that all nodes got the messages.";

/**
 * Returns the verdict as lines of text.
 *
 * @param last The previous run of the challenge.
 */
export function verdictLines(
  result: TestResult,
  options: TestOptions,
  summary: Summary,
  last?: Pick<Summary, "limits" | "traffic">,
): string[] {
  const { outcome, history } = result;
  const { limits, hints, figures, passed } = summary;
  const cost = costOf(summary);
  const headline = (text: string) => headlineOf(summary, text, options.nodeIds);
  if (outcome !== "valid") {
    const [first, ...others] = problemLines(result);
    return [
      `${headline(first!)}.`,
      ...others.map((line) => `  ${line}`),
      ...causeLines(causesOfTest(result), seconds),
      ...noteLines([
        ...threadErrorNotes(result),
        ...beginnerMistakeNotes(result),
      ]),
      ...threadLines(result),
      ...result.failure === undefined ? [cost, ...lateLines(summary)] : [],
      ...challengeNotes(summary),
    ];
  }
  const { gap, traffic, challenge } = summary;
  const workload = createWorkload(options.workload, options);
  const claim = workload.summary(history);
  const shown = shownText(gap, claim);
  const figureLines = limits.length > 0
    ? [
      ...limitLines(limits, traffic, last?.limits ?? []),
      ...gap ? [PARTIAL_LATENCIES] : [],
    ]
    : traffic && CHALLENGES.get(challenge?.id ?? "")?.showsRequests
    ? [...serviceLines(traffic, last?.traffic), ...lackLines(traffic)]
    : gap
    ? []
    : latencyLines(figures);
  const table = [...figureLines, ...lateLines(summary)];
  const hintLines = hints.flatMap((hint) =>
    `Hint: ${hint.replaceAll("\n", "\n  ")}`.split("\n")
  );
  if (passed) {
    const first = `${headline(shown)}. ${cost}`;
    return [
      first,
      ...table,
      ...hintLines,
      ...uncheckedLines(result, workload, options),
      ...challengeNotes(summary),
    ];
  }
  const but = summary.undecided ? "but the limits can't be judged" : "but";
  const reasons = limits.every(({ met }) => met)
    ? [
      `${headline(shown)}, but --strict allows no hints:`,
      ...hintLines,
      ...table,
    ]
    : [`${headline(shown)}, ${but}:`, ...table, ...hintLines];
  return [...reasons, cost, ...challengeNotes(summary)];
}

/** Returns the verdict in a word or two. */
export function gradeText(summary: Summary): string {
  if (gradeOf(summary) === "unknown") return "no verdict";
  return summary.passed ? "passed" : "failed";
}

/** Returns the verdict for a row of a table. */
export function shortVerdict(result: TestResult, summary: Summary): string {
  const { verdict, passed, stuck, gap } = summary;
  const text = briefVerdict(summary);
  if (stuck || gap) return text;
  if (verdict !== "valid") return `${text}: ${problemLines(result)[0]}`;
  return passed && cautionsOf(result).has("stuck")
    ? `${text}: a request got no reply`
    : text;
}

/** Returns the start of that verdict, which needs only the stored results. */
export function briefVerdict(summary: Summary): string {
  const { verdict, passed, hints, limits, stuck, gap } = summary;
  const count = plural(hints.length, "hint");
  if (stuck) return stuckText(stuck, gradeOf(summary));
  if (passed && gap) return `passed, but ${gapText(gap)}`;
  if (passed && hints.length > 0) return `passed, with ${count}`;
  if (summary.undecided) {
    return "no verdict on the limits: Gyre lacked CPU time";
  }
  if (passed || verdict !== "valid") return gradeText(summary);
  return `failed: ${limits.every(({ met }) => met) ? count : "over a limit"}`;
}

/** Puts the verdict before a text that starts in lower case. */
function headlineOf(
  summary: Summary,
  text: string,
  nodeIds: readonly string[],
): string {
  const { challenge, verdict, passed, stuck } = summary;
  const sentence = capitalized(text, nodeIds);
  const name = challenge
    ? `Challenge ${challenge.id}, ${CHALLENGES.get(challenge.id)!.title}: `
    : "";
  if (stuck) return `${name}${stuckText(stuck, gradeOf(summary))}. ${sentence}`;
  if (challenge === undefined) {
    const isStrict = verdict === "valid" && !passed;
    return `${isStrict ? "Invalid" : HEADINGS[verdict]}: ${text}`;
  }
  return `${name}${gradeText(summary)}. ${sentence}`;
}

/** Returns the verdict of a run with stuck nodes. */
export function stuckText(
  { nodes, waitsForLock }: Stuck,
  grade: TestResult["outcome"],
): string {
  const who = nodes.length > MAX_STUCK
    ? `${nodes[0]} and ${nodes.length - 1} other nodes`
    : listed(nodes);
  const [one, many] = waitsForLock
    ? ["is", "are"]
    : ["seems to be", "seem to be"];
  const verdict = grade === "valid"
    ? "although Maelstrom accepts the run"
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

/** Says that Gyre's own delays have changed the figures. */
export function lateLines({ late }: Summary): string[] {
  return late
    ? [
      `${lagText(late)}. That changes the figures.`,
      "For figures that don't depend on the machine, add --virtual-time.",
    ]
    : [];
}

/**
 * Returns the "Not checked" line for a workload with requirements that can't be
 * verified from messages.
 */
function uncheckedLines(
  result: TestResult,
  { unchecked }: TestWorkload,
  { workload }: TestOptions,
): string[] {
  if (unchecked === undefined) return [];
  const all = [
    ...missedCases(result),
    ...unchecked,
    `races between threads (use gyre sim -w ${workload})`,
    `memory that the counts leave out, such as old timestamps (use gyre leaks -w ${workload})`,
  ];
  return [`${NOT_CHECKED} ${all.join("; ")}.`];
}

/** Names the cases that a passed run was too short for, if there are any. */
export function missedCases({ findings }: TestResult): string[] {
  const cases = findings
    .filter(({ outcome, kind }) => outcome === "pass" && kind === "unchecked")
    .map(({ text }) => text);
  return cases.length > 0
    ? [`${listed(cases)}, as this run had too few requests`]
    : [];
}

/** Says how a run differs from the official challenge. */
export function challengeNotes(
  { challenge, verdict, limits }: Summary,
): string[] {
  if (challenge === undefined || challenge.changed.length === 0) return [];
  const flags = listed(challenge.changed.map((name) => `--${name}`));
  const isExempt = verdict === "valid" && limits.length === 0 &&
    CHALLENGES.get(challenge.id)!.limits !== undefined;
  return [
    `This run differs from the official challenge in ${flags}.${
      isExempt ? " The limits don't apply with faults." : ""
    }`,
  ];
}

/**
 * Returns the lines that describe a run's problems. Rejected output comes
 * before the checkers' findings, because it loses replies and so may have
 * caused them.
 */
export function problemLines(result: TestResult): string[] {
  const { failure, faults, history, warnings } = result;
  const problems = problemsOf(result);
  const [first] = problems;
  const isCrash = failure !== undefined && first === undefined;
  const lines = [
    ...isCrash ? [failure] : [],
    ...rejectionsOf(faults).flat(),
    ...first?.check === "set" && first.kind === "missing-values"
      ? [describeMissing(first, history)]
      : listOf(problems.filter(({ check }) => check !== OUTPUT_CHECK)),
    ...result.outcome === "invalid" && failure !== undefined
      ? [
        `The test ended early (${failure}), so only the replies until then were checked.`,
      ]
      : [],
  ];
  const isUnanswered = first?.kind === "no-final-read" ||
    first?.kind === "no-set-up" ||
    history.some(({ index, unanswered }) =>
      unanswered && index === first?.operations?.[0]
    );
  const node = [first?.nodes?.[0] ?? "", ...Object.keys(warnings)].find((id) =>
    id in warnings
  );
  if (isUnanswered && node !== undefined && !result.threadError) {
    lines.push(`The log of ${node}: ${warnings[node]!.slice(0, MAX_LINE)}`);
  }
  return lines;
}

/** Returns the texts of the first problems, and the number of the others. */
function listOf(problems: readonly Finding[]): string[] {
  const texts = problems.filter(({ unlisted }) => unlisted === undefined)
    .map(({ text }) => text);
  const shown = texts.slice(0, MAX_SHOWN);
  const others = texts.length - shown.length +
    problems.reduce((sum, { unlisted = 0 }) => sum + unlisted, 0);
  // A text can have several lines: it may list a cycle, or come from a user's
  // own check. Drop trailing colons, as callers end the first line with a period.
  const lines = shown.flatMap((text) => text.split(/:?\n/));
  return others > 0
    ? [...lines, `and ${plural(others, "other problem")}`]
    : lines;
}

function describeMissing(
  { nodes, values = [], operations = [] }: Finding,
  history: readonly HistoryEntry[],
): string {
  const adds = history.filter(({ f, status }) =>
    f === "add" && status === "ok"
  );
  const read = history.find(({ index }) => index === operations[0]);
  const who = read?.final === false
    ? `no final read succeeded, so the last other one counts: operation ${read.index}, a read of ${read.node},`
    : nodes![0];
  const acknowledged = new Set(adds.map(({ value }) => canonical(value)));
  // A value also counts once a read has returned it.
  const what = values.every((value) => acknowledged.has(canonical(value)))
    ? `${values.length} of ${plural(adds.length, "acknowledged message")}`
    : `${plural(values.length, "message")} that had been acknowledged or read`;
  return `${who} is missing ${what}, for example ${canonical(values[0])}`;
}

function costOf({ figures, durationMs, virtualMs }: Summary): string {
  const virtual = virtualMs === undefined
    ? ""
    : `${Math.round(virtualMs / 1000)} s in `;
  return `${plural(figures.operations, "request")}, ${
    figures.messagesPerOperation.toFixed(1)
  } messages each, ${virtual}${(durationMs / 1000).toFixed(1)} s.`;
}

/** Describes the time until all nodes knew a value. */
function latencyLines({ stableLatenciesMs: ms }: Figures): string[] {
  return ms === undefined ? [] : [
    `All nodes had a message ${ms[0.5]} ms (median), ${
      ms[1]
    } ms (maximum) after a client knew that it was stored.`,
  ];
}
