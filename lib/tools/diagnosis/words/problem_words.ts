/** The problems of a run in words. */
import type {
  Finding,
  HistoryEntry,
} from "../../../testing/checkers/history.ts";
import { OUTPUT_CHECK } from "../../runner/conclusion.ts";
import type { Rejection } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import { plural } from "../../../util/plural.ts";
import { loggedErrorOf, problemsOf } from "../analysis/problems.ts";
import { lookUpOperations } from "../../../testing/explain/messages/subject.ts";
import { MAX_QUOTED_LINE_LENGTH } from "../../../testing/explain/phrases.ts";
import type { Summary } from "../analysis/summary.ts";
import { briefText } from "../story/brief_body.ts";
import type { TestOptions } from "../../runner/options.ts";
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import { shortfallText, shownText } from "./gap_words.ts";
import { type Contrast, contrastOf } from "../expected/contrast.ts";
import { excerpt } from "../../../util/shorten.ts";
import { deadThreadOf, shortened } from "../analysis/node_error.ts";

/** The maximum number of hints from checks. */
export const MAX_SHOWN = 5;

export interface ProblemWords {
  /** The first problem, without a full stop. */
  headline: string;
  /** The claim that a valid run supports, even if it misses a limit. */
  claim?: string;
  /** Its further lines, and the facts that concern the whole run. */
  details: string[];
  /** The expected and the found part of its reply. */
  contrast?: Contrast | undefined;
  /** The lines of the first problem of each other kind, and the number of those kinds. */
  others: string[];
  count: number;
}

/** Describes a run's problems, or else what it has shown. */
export function problemsIn(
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
  const workload = WORKLOADS[options.workload]?.create(options);
  const claim = shownText(
    summary.gap,
    workload?.summary(result.history) || "no check has failed",
  );
  const headline = summary.passed ? claim : shortfallText(summary);
  return { headline, claim, details: [], others: [], count: 0 };
}

/** Rejected output comes before the checkers' findings, because it loses replies and so may have caused them. */
export function problemWords(result: TestResult): ProblemWords {
  const { failure, rejections, history } = result;
  const problems = problemsOf(result);
  const [first] = problems;
  const isCrash = failure !== undefined && first === undefined;
  // These findings would only repeat the wrong output.
  const isRepeat = ({ check, kind, type }: Finding) =>
    check === OUTPUT_CHECK ||
    kind === "none-succeeded" && type === rejections[0]?.type;
  const listed = first?.check === "set" && first.kind === "missing-values"
    ? [[describeMissing(first, history)]]
    : listOf(problems.filter((one) => !isRepeat(one)));
  const contrast = first && rejections.length === 0
    ? contrastOf(first, history)
    : undefined;
  const [lines = [], ...others] = [
    ...isCrash ? [[failure]] : [],
    ...rejectionsOf(rejections),
    ...listed,
  ];
  if (result.outcome === "invalid" && failure !== undefined) {
    lines.push(
      `The test ended early (${failure}), so only the replies until then were checked.`,
    );
  }
  if (result.stoppedEarly && first?.outcome === "unknown" && isRepeat(first)) {
    lines.push(`So far, ${first.text}.`);
  }
  const logged = loggedErrorOf(result);
  if (logged) {
    lines.push(
      `The log of ${logged.node}: ${
        excerpt(logged.text, 0, MAX_QUOTED_LINE_LENGTH)
      }`,
    );
  }
  const [text = "", ...details] = lines;
  const symptom = contrast?.headline ?? text;
  const dead = deadThreadOf(result);
  return {
    headline: dead
      ? `a thread of ${dead.node} died of ${shortened(dead.text)}`
      : symptom,
    details: dead ? [`The failed check: ${symptom}.`, ...details] : details,
    contrast,
    others: others.flat(),
    count: others.length,
  };
}

/** Returns the lines of the first problem of each kind. A user's own check may name no kinds. */
function listOf(problems: readonly Finding[]): string[][] {
  const kinds = groupBy(
    problems.filter(({ unlisted }) => unlisted === undefined),
    ({ check, kind, type }) => `${check} ${kind} ${type}`,
  );
  const texts = new Set(
    [...kinds.values()].map(([first]) => briefText(first!)),
  );

  // A text can have several lines: it may list a cycle, or come from a user's
  // own check. Drop trailing colons, as callers end the first line with a period.
  return [...texts].map((text) => text.split(/:?\n/));
}

function describeMissing(
  { nodes, values = [], operations = [] }: Finding,
  history: readonly HistoryEntry[],
): string {
  const [read] = lookUpOperations(history, operations);
  const untilMs = read?.final === false ? read.invokedAt : Infinity;
  const adds = history.filter(({ f, status, completedAt }) =>
    f === "add" && status === "ok" && completedAt <= untilMs
  );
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

/** Describes the first rejected output of each kind, followed by the line that the node printed. */
export function rejectionsOf(rejections: readonly Rejection[]): string[][] {
  return [...groupBy(rejections, ({ kind }) => kind).values()].map((group) => {
    const [{ text, line }] = group as [Rejection];
    const printers = new Set(group.map(({ nodes }) => nodes[0]));
    const where = printers.size > 1 ? `, in ${printers.size} nodes` : "";
    const more = group.length > 1 ? ` (${group.length} times${where})` : "";
    return [
      text + more,
      ...line === "" ? [] : [excerpt(line, 0, MAX_QUOTED_LINE_LENGTH)],
    ];
  });
}
