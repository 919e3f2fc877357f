/**
 * Formats the timeline of a whole run: its faults, requests, messages and log
 * lines. To keep the timeline short, similar steps are folded: the first step
 * is shown, and the others are only counted.
 */
import { formatTimelineLine } from "../../../testing/causes/evidence_lines.ts";
import { formatPreciseSeconds } from "../../../testing/causes/phrases.ts";
import { groupBy } from "../../../util/group_by.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { isNonEmpty, lastItem } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import type { Examination, Logs } from "../examine.ts";
import { plainText } from "../../util/plain_text.ts";
import {
  eventSteps,
  type FoldingKeys,
  logSteps,
  type Step,
  Weight,
} from "./steps.ts";

const MAX_LINES = 300;

/** A line of the timeline: a step, and the later steps that were folded into it. */
interface Line {
  step: Step;
  folded: readonly Step[];
}

/**
 * Returns at most `maxLines` lines about the events of a run, followed by a
 * line that counts the omitted events.
 */
export function wholeRunLines(
  run: Examination,
  logs: Logs,
  maxLines: number = MAX_LINES,
): string[] {
  const { history, messages, messageCount } = run.result;
  const logLines = logs.lines.filter(({ isDump }) => !isDump);
  const firstRequestMs = history[0]?.invokedAt ?? -Infinity;
  const logged = logSteps(logLines, firstRequestMs);
  const steps = [...eventSteps(run), ...logged].sort((a, b) =>
    a.atMs - b.atMs || a.order - b.order
  );
  const lines = keepHeaviest(foldToFit(steps, maxLines), maxLines);

  const foldedCount = lines.reduce((sum, { folded }) => sum + folded.length, 0);
  const droppedSteps = steps.length - lines.length - foldedCount;
  const unstoredMessages = messageCount - messages.length;
  const droppedLogLines = logLines.length - logged.length;
  const droppedCount = droppedSteps + unstoredMessages + droppedLogLines;
  return [
    ...lines.map(formatLine),
    ...describeOmissions(foldedCount, droppedCount, logs),
  ];
}

/** Folds the steps by the finest key with which they fit, or else by the coarsest. */
function foldToFit(steps: readonly Step[], maxLines: number): Line[] {
  for (const level of ["exact", "anyValue"] as const) {
    const lines = fold(steps, level);
    if (lines.length <= maxLines) return lines;
  }
  return fold(steps, "anyNode");
}

/**
 * Folds each group of steps with the same key into its first step. A group of up to
 * `maxUnfolded` steps keeps a line for each.
 */
function fold(steps: readonly Step[], level: keyof FoldingKeys): Line[] {
  const groupKeyOf = (step: Step) => {
    // Evidence is never folded, so each such step is a group of its own.
    if (step.weight === Weight.evidence) return step;
    // A step that is related to the failure is folded only if it repeats exactly.
    if (step.weight === Weight.related) return step.keys.exact;
    return step.keys[level];
  };
  const groups = groupBy(steps, groupKeyOf);
  return steps.flatMap((step): Line[] => {
    const group = groups.get(groupKeyOf(step));
    if (!group || group.length <= step.maxUnfolded) {
      return [{ step, folded: [] }];
    }
    return step === group[0] ? [{ step, folded: group.slice(1) }] : [];
  });
}

/** Keeps the `maxLines` most important lines, in their original order. */
function keepHeaviest(lines: readonly Line[], maxLines: number): Line[] {
  const byWeight = lines.toSorted((a, b) => b.step.weight - a.step.weight);
  const kept = new Set(byWeight.slice(0, maxLines));
  return lines.filter((line) => kept.has(line));
}

function formatLine(line: Line): string {
  const { atMs, text } = line.step;
  const counts = describeFolded(line);
  const suffix = counts.length === 0 ? "" : ` (${counts.join("; ")})`;
  return formatTimelineLine(atMs, plainText(text) + suffix, formatTime);
}

function formatTime(ms: number): string {
  return isDuringSetUp(ms) ? "set-up" : formatPreciseSeconds(ms);
}

/** The timeline's clock starts when the nodes have been set up. */
function isDuringSetUp(ms: number): boolean {
  return ms < 0;
}

/**
 * Counts the folded steps of a line. Those of other nodes or receivers are counted
 * separately, so that the line doesn't attribute them to the nodes that it names.
 */
function describeFolded({ step, folded }: Line): string[] {
  const relationOf = ({ node, dest }: Step) => {
    if (node !== step.node) return dest ? "by other nodes" : "at other nodes";
    return dest === step.dest ? "more like this" : "to other receivers";
  };
  // The line's own step puts "more like this" first, but isn't counted.
  const groups = groupBy([step, ...folded], relationOf);
  return [...groups].flatMap(([relation, group]) => {
    const others = group.filter((other) => other !== step);
    if (!isNonEmpty(others)) return [];
    const { atMs } = lastItem(others);
    const until = isDuringSetUp(atMs)
      ? ""
      : `, until ${formatPreciseSeconds(atMs)}`;
    return `${others.length} ${relation}${until}`;
  });
}

function describeOmissions(
  foldedCount: number,
  droppedCount: number,
  { echoes }: Logs,
): string[] {
  const parts: string[] = [];
  if (foldedCount > 0) parts.push(plural(foldedCount, "similar line"));
  if (droppedCount > 0) parts.push(plural(droppedCount, "other line"));
  if (echoes > 0) {
    parts.push(`${plural(echoes, "log line")} with only a message`);
  }
  if (parts.length === 0) return [];
  const omitted = joinWithAnd(parts);
  return [`  Left out: ${omitted}. The report has the messages and logs.`];
}
