/**
 * Puts the problems of a run into words: a headline for the first problem, its
 * details, and one example of each other kind of problem.
 */
import { isFromCheck } from "../../../testing/checkers/check_name.ts";
import type {
  Finding,
  HistoryEntry,
} from "../../../testing/checkers/history.ts";
import { lookUpOperations } from "../../../testing/causes/messages/subject.ts";
import { MAX_QUOTED_LINE_LENGTH } from "../../../testing/causes/phrases.ts";
import { findWorkload } from "../../../testing/maelstrom/workloads.ts";
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import { plural } from "../../../util/plural.ts";
import { excerpt } from "../../../testing/util/shorten.ts";
import { OUTPUT_CHECK } from "../../runner/conclusion.ts";
import type { Rejection } from "../../runner/network.ts";
import type { TestOptions } from "../../runner/options.ts";
import { listChecks, type TestResult } from "../../runner/result.ts";
import {
  findDeadThread,
  findLoggedError,
  findSilencingError,
  shortened,
} from "../analysis/node_error.ts";
import { listProblems } from "../analysis/problems.ts";
import type { Summary } from "../analysis/summary.ts";
import { type Contrast, findContrast } from "../expected/contrast.ts";
import { briefText } from "../story/huge_values.ts";
import { shortfallText, shownText } from "./gap_words.ts";

/** The problems of a run, in words. */
export interface ProblemWords {
  /** The first problem, without a full stop. */
  headline: string;
  /** The claim that a valid run supports, even if it misses a limit. */
  claim?: string;
  /** The further lines of the first problem, and the facts that concern the whole run. */
  details: string[];
  /** The expected and the found part of the wrong reply. */
  contrast?: Contrast | undefined;
  /** The lines of the first problem of each other kind. */
  others: string[];
  /** The number of kinds of problem in `others`. */
  count: number;
}

/** Describes a run's problems, or else what it has shown. */
export function describeRun(
  result: TestResult,
  summary: Summary,
  options: TestOptions,
): ProblemWords {
  if (result.outcome !== "valid") {
    const words = problemWords(result);
    // The verdict leads with a stuck node, which matters more than an earlier reply.
    return summary.stuck ? { ...words, contrast: undefined } : words;
  }
  // The simulator has workloads that programs don't have.
  const workload = findWorkload(options.workload)?.create(options);
  const claim = shownText(
    summary.gap,
    workload?.summary?.(result.history, listChecks(result), result.hints) ||
      "no check has failed",
  );
  const headline = summary.passed ? claim : shortfallText(summary);
  return { headline, claim, details: [], others: [], count: 0 };
}

/**
 * Describes the problems of a run that is not valid. A dead thread replaces the
 * first problem in the headline.
 */
export function problemWords(result: TestResult): ProblemWords {
  const words = describeSymptoms(result);
  const dead = findDeadThread(result);
  if (dead === undefined) {
    const logged = findSilencingError(result);
    if (logged === undefined) return words;
    return {
      ...words,
      headline: `${words.headline}, after it had logged ${
        shortened(logged.text)
      }`,
    };
  }
  const unit = dead.endsThread ? "thread" : "thread or task";
  return {
    ...words,
    headline: `a ${unit} of ${dead.node} died of ${shortened(dead.text)}`,
    details: [`The failed check: ${words.headline}.`, ...words.details],
  };
}

/** Describes the problems as the checks see them. */
function describeSymptoms(result: TestResult): ProblemWords {
  const [first] = listProblems(result);
  // Rejected output takes the first place, and it has no expected value.
  const contrast = first && result.rejections.length === 0
    ? findContrast(first, result.history, result.dataKind)
    : undefined;
  const [firstLines = [], ...others] = describeProblems(result);
  const [text = "", ...details] = [
    ...firstLines,
    ...describeCircumstances(result),
  ];
  return {
    headline: contrast?.headline ?? text,
    details,
    contrast,
    others: others.flat(),
    count: others.length,
  };
}

/**
 * Returns the lines of each problem. Rejected output comes before the checkers'
 * findings, because it loses replies and so may have caused them.
 */
function describeProblems(result: TestResult): string[][] {
  const { failure, rejections, history } = result;
  const problems = listProblems(result);
  const [first] = problems;
  const rejected = describeRejections(rejections);
  if (first === undefined) {
    return failure === undefined ? rejected : [[failure], ...rejected];
  }
  // Several nodes usually miss the same values, so the first stands for all.
  const isAboutSet = result.dataKind === "set" && isFromCheck(first, "set");
  if (isAboutSet && first.kind === "missing-values") {
    return [...rejected, [describeMissing(first, history)]];
  }
  const findings = problems.filter((problem) =>
    !repeatsRejection(problem, result)
  );
  return [...rejected, ...describeFindings(findings)];
}

/** Whether a finding says no more than the rejected output does. */
function repeatsRejection(
  { check, kind, type }: Finding,
  { rejections }: TestResult,
): boolean {
  return check === OUTPUT_CHECK ||
    (kind === "none-succeeded" && type === rejections[0]?.type);
}

/** Returns the lines about an early end, and about an error in a node's log. */
function describeCircumstances(result: TestResult): string[] {
  const { outcome, failure, stoppedEarly } = result;
  const [first] = listProblems(result);
  const lines: string[] = [];
  if (outcome === "invalid" && failure !== undefined) {
    lines.push(
      `The test ended early (${failure}), so only the replies until then were checked.`,
    );
  }
  // A finding that repeats a rejection isn't listed as a problem. If the test
  // stopped before the finding was decided, it is mentioned here.
  const isOmittedAndOpen = first?.outcome === "unknown" &&
    repeatsRejection(first, result);
  if (stoppedEarly && isOmittedAndOpen) lines.push(`So far, ${first.text}.`);
  const logged = findLoggedError(result);
  // The headline already names an error that silenced its node.
  if (logged && !findSilencingError(result)) {
    const error = excerpt(logged.text, 0, MAX_QUOTED_LINE_LENGTH);
    lines.push(`The log of ${logged.node}: ${error}`);
  }
  return lines;
}

/** Returns the lines of the first finding of each kind. A user's own check may name no kinds. */
function describeFindings(findings: readonly Finding[]): string[][] {
  const byKind = groupBy(
    findings.filter(({ unlisted }) => unlisted === undefined),
    ({ check, kind, type }) => `${check} ${kind} ${type}`,
  );
  const texts = new Set(
    [...byKind.values()].map(([first]) => briefText(first)),
  );
  // A text can have several lines: it may list a cycle, or come from a user's
  // own check. Drop trailing colons, as callers end the first line with a period.
  return [...texts].map((text) => text.split(/:?\n/));
}

/** Says how many values a set lacks, with an example. The broadcast workload calls its values messages. */
function describeMissing(
  { nodes = [], values = [], operations }: Finding,
  history: readonly HistoryEntry[],
): string {
  const [read] = lookUpOperations(history, operations);
  // If no final read succeeded, the check uses an earlier one, which can't know
  // of later additions.
  const earlyRead = read?.final === false ? read : undefined;
  const untilMs = earlyRead?.invokedAt ?? Infinity;
  const additions = history.filter(({ f, status, completedAt }) =>
    f === "add" && status === "ok" && completedAt <= untilMs
  );
  const reader = earlyRead
    ? `no final read succeeded, so the last other one counts: operation ${earlyRead.index}, a read of ${earlyRead.node},`
    : nodes[0];
  const acknowledged = new Set(additions.map(({ value }) => canonical(value)));
  // A value also counts once a read has returned it.
  const areAllAcknowledged = values.every((value) =>
    acknowledged.has(canonical(value))
  );
  const amount = areAllAcknowledged
    ? `${values.length} of ${plural(additions.length, "acknowledged message")}`
    : `${plural(values.length, "message")} that had been acknowledged or read`;
  return `${reader} is missing ${amount}, for example ${canonical(values[0])}`;
}

/** Describes the first rejected output of each kind, followed by the line that the node printed. */
export function describeRejections(
  rejections: readonly Rejection[],
): string[][] {
  const byKind = groupBy(rejections, ({ kind }) => kind);
  return [...byKind.values()].map((group) => {
    const [{ text, line }] = group;
    const printers = new Set(group.map(({ nodes }) => nodes[0]));
    const where = printers.size > 1 ? `, in ${printers.size} nodes` : "";
    const heading = group.length > 1
      ? `${text} (${group.length} times${where})`
      : text;
    if (line === "") return [heading];
    return [heading, excerpt(line, 0, MAX_QUOTED_LINE_LENGTH)];
  });
}
