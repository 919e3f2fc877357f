/** The facts about a run as a whole: its size, its cost, its shortfalls, and Gyre's own delays. */
import {
  commonCode,
  type ErrorReplies,
  totalOf,
} from "../analysis/error_replies.ts";
import {
  type MissingReplies,
  totalMissing,
} from "../analysis/missing_replies.ts";
import { type Note, notesOf } from "./note.ts";
import type { CheckedLimit, Summary } from "../analysis/summary.ts";
import { formatValue } from "../../../testing/explain/phrases.ts";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { plural } from "../../../util/plural.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { type LateRun, TOLERATED } from "../analysis/lag.ts";
import { formatThousands } from "../../../util/format_thousands.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";

/** The maximum number of kinds of errors that are named. */
const MAX_KINDS = 3;

/** Counts error replies in a few words, such as "34 requests got error 22". */
export function briefErrorsText(
  { count, code }: Pick<ErrorReplies, "count" | "code">,
): string {
  const name = code === undefined ? "an error" : `error ${code}`;
  return `${plural(count, "request")} got ${name}`;
}

/** Counts missing replies in a few words, such as "15 requests got no reply". */
export function briefMissingText(
  { count, late }: Pick<MissingReplies, "count" | "late">,
): string {
  return `${plural(count, "request")} got no reply${
    late > 0 ? " in time" : ""
  }`;
}

/** Describes the errors and the missing replies of a valid test or search, and partitions that were too mild. */
export function shortfallNotes(
  facts: Pick<Summary, "errorReplies" | "missingReplies" | "lacksSplit">,
  isSearch: boolean,
): Note[] {
  const { errorReplies = [], missingReplies = [], lacksSplit } = facts;
  return [
    ...notesOf("error-replies", errorsText(errorReplies)),
    ...notesOf("missing-replies", missingText(missingReplies)),
    ...notesOf("no-split", lacksSplit && noSplitText(isSearch)),
  ];
}

/** Names the most frequent error replies, if there are any. */
function errorsText(errors: readonly ErrorReplies[]): string | undefined {
  if (errors.length === 0) return undefined;
  const kinds = errors.slice(0, MAX_KINDS).map(({ count, type, example }) =>
    `${count} "${type}" (${count > 1 ? "such as " : ""}${formatValue(example)})`
  );
  const rest = totalOf(errors.slice(MAX_KINDS));
  if (rest > 0) kinds.push(`and ${rest} more`);
  const all = { count: totalOf(errors), code: commonCode(errors) };
  return `${briefErrorsText(all)}: ${kinds.join(", ")}.`;
}

function missingText(missing: readonly MissingReplies[]): string | undefined {
  if (missing.length === 0) return undefined;
  const kinds = missing.map(({ count, of, type }) =>
    `${count} of ${of} "${type}"`
  );
  return `${briefMissingText(totalMissing(missing))}: ${kinds.join(", ")}.`;
}

/** Says why a limit was not applied, if one wasn't. */
export function inflatedNotes(inflated: CheckedLimit | undefined): Note[] {
  if (inflated === undefined) return [];
  const { value = 0, limit } = inflated;
  const figure = `${value.toFixed(1)} messages per operation`;
  return notesOf(
    "inflated",
    `This run had ${figure}, but the limit of ${limit} doesn't apply. A shorter or slower test can inflate that figure, so check it with the official options.`,
  );
}

function noSplitText(isSearch: boolean): string {
  const step = isSearch
    ? "Try more seeds"
    : "To try more partitions, use gyre sim";
  return `The partitions always left a path between all nodes, so they may not have needed retries. ${step}.`;
}

/** Describes the size of a run, such as "2 nodes, 3 requests, no faults". */
export function sizeText(
  nodes: number,
  requests: number,
  faults: number,
): string {
  return Object.entries({ node: nodes, request: requests, fault: faults })
    .map(([what, count]) => count === 0 ? `no ${what}s` : plural(count, what))
    .join(", ");
}

/** Counts the requests that shrinking could remove. */
export function requestCount(history: readonly HistoryEntry[]): number {
  return history.filter(({ final, probe, follows }) =>
    !final && !probe && follows === undefined
  ).length;
}

/** Says that Gyre's own delays have changed the figures. */
export function lateLines({ late }: Summary): string[] {
  return late
    ? [
      `${lagText(late)}. That changes the figures.`,
      "For figures that don't depend on the machine, add --virtual-time if your platform supports it.",
    ]
    : [];
}

/** Says how late Gyre was. */
function lagText({ share, longestMs, sent, planned }: LateRun): string {
  const [ms, some, all] = [longestMs, sent, planned].map(formatThousands);
  const requests = share > TOLERATED.share && sent < planned
    ? `it sent only ${some} of ${all} requests, and `
    : "";
  return `Gyre lacked CPU time: ${requests}its timers were up to ${ms} ms late`;
}

/** Says how a run differs from the official challenge. */
export function challengeLines(
  { challenge, verdict, limits }: Summary,
): string[] {
  if (challenge === undefined || challenge.changed.length === 0) return [];
  const flags = joinWithAnd(challenge.changed.map((name) => `--${name}`));
  const isExempt = verdict === "valid" && limits.length === 0 &&
    CHALLENGES.get(challenge.id)!.limits !== undefined;
  return [
    `This run differs from the official challenge in ${flags}.${
      isExempt ? " The limits don't apply with faults." : ""
    }`,
  ];
}

export function costOf({ figures, durationMs, virtualMs }: Summary): string {
  const virtual = virtualMs === undefined
    ? ""
    : `${Math.round(virtualMs / 1000)} s in `;
  return `${plural(figures.operations, "request")}, ${
    figures.messagesPerOperation.toFixed(1)
  } messages each, ${virtual}${(durationMs / 1000).toFixed(1)} s.`;
}
