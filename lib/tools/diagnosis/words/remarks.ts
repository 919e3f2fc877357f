/**
 * Puts facts about a whole run into words: its size, its cost, its error
 * replies and missing replies, and Gyre's own delays.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { formatValue } from "../../../testing/causes/phrases.ts";
import { CHALLENGES } from "../../../testing/maelstrom/challenges.ts";
import { formatThousands } from "../../util/format_thousands.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { plural } from "../../../util/plural.ts";
import {
  commonCode,
  type ErrorReplies,
  sumCounts,
} from "../analysis/error_replies.ts";
import { type LateRun, TOLERATED } from "../analysis/lag.ts";
import {
  type MissingReplies,
  totalMissing,
} from "../analysis/missing_replies.ts";
import type { ReplyPace } from "../analysis/slow_replies.ts";
import type { CheckedLimit, Summary } from "../analysis/summary.ts";
import { createNotes, type Note } from "./note.ts";

/** The maximum number of kinds of errors that are named. */
const MAX_KINDS = 3;

const NO_SPLIT: Note = {
  kind: "no-split",
  text:
    "The partitions always left a path between all nodes, so they may not have needed retries. Try more seeds.",
  suggests: ["sim"],
};

/** The advice on slow replies, for a workload whose nodes need not wait. */
export const NEEDLESS_WAIT: Note = {
  kind: "needless-wait",
  text:
    "No reply in this workload has to wait. Look for a sleep or slow work in the loop that reads stdin, in a handler, or while a lock is held.",
};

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
  const missing = late > 0 ? "no reply in time" : "no reply";
  return `${plural(count, "request")} got ${missing}`;
}

/** Describes the errors and the missing or slow replies of a valid test or search, and partitions that were too mild. */
export function shortfallNotes(
  facts: Pick<
    Summary,
    "errorReplies" | "missingReplies" | "slowReplies" | "lacksSplit"
  >,
): Note[] {
  const { errorReplies = [], missingReplies = [], slowReplies, lacksSplit } =
    facts;
  return [
    ...createNotes("error-replies", errorsText(errorReplies)),
    ...createNotes("missing-replies", missingText(missingReplies)),
    ...slowReplies ? [slowRepliesNote(slowReplies), NEEDLESS_WAIT] : [],
    ...lacksSplit ? [NO_SPLIT] : [],
  ];
}

function slowRepliesNote({ planned, sent, slow, atLeastMs }: ReplyPace): Note {
  const replies = slow === sent ? "Each reply" : `${slow} replies`;
  const text =
    `${replies} took ${atLeastMs} ms or more, so Gyre could send only ${sent} requests instead of about ${planned}. That proves little.`;
  return { kind: "slow-replies", text };
}

/** Names the most frequent error replies, if there are any. */
function errorsText(errors: readonly ErrorReplies[]): string | undefined {
  if (errors.length === 0) return undefined;
  const kinds = errors.slice(0, MAX_KINDS).map(({ count, type, example }) => {
    const intro = count > 1 ? "such as " : "";
    return `${count} "${type}" (${intro}${formatValue(example)})`;
  });
  const rest = sumCounts(errors.slice(MAX_KINDS));
  if (rest > 0) kinds.push(`and ${rest} more`);
  const all = { count: sumCounts(errors), code: commonCode(errors) };
  return `${briefErrorsText(all)}: ${kinds.join(", ")}.`;
}

function missingText(missing: readonly MissingReplies[]): string | undefined {
  if (missing.length === 0) return undefined;
  const kinds = missing.map(({ count, of, type }) =>
    `${count} of ${of} "${type}"`
  );
  return `${briefMissingText(totalMissing(missing))}: ${kinds.join(", ")}.`;
}

/**
 * Explains why a run may exceed the limit on messages per operation.
 *
 * @param inflated That limit, if Gyre has waived it because the test was shorter or
 * slower than the official one.
 */
export function inflatedNotes(inflated: CheckedLimit | undefined): Note[] {
  if (inflated === undefined) return [];
  const { value = 0, limit } = inflated;
  const figure = `${value.toFixed(1)} messages per operation`;
  return createNotes(
    "inflated",
    `This run had ${figure}, but the limit of ${limit} doesn't apply. A shorter or slower test can inflate that figure, so check it with the official options.`,
  );
}

/** Describes the size of a run, such as "2 nodes, 3 requests, no faults". */
export function sizeText(
  nodes: number,
  requests: number,
  faults: number,
): string {
  const describe = (count: number, noun: string) =>
    count === 0 ? `no ${noun}s` : plural(count, noun);
  return [
    describe(nodes, "node"),
    describe(requests, "request"),
    describe(faults, "fault"),
  ].join(", ");
}

/**
 * Counts the clients' own requests. Final reads, probes and follow-up requests
 * don't count, because a search can't remove them to shrink a run.
 */
export function requestCount(history: readonly HistoryEntry[]): number {
  return history.filter(({ final, probe, follows }) =>
    !final && !probe && follows === undefined
  ).length;
}

/** Says that Gyre's own delays have changed the figures. */
export function lateLines({ late, slowReplies }: Summary): string[] {
  return late
    ? [
      `${lagText(late, slowReplies)}. That changes the figures.`,
      "For figures that don't depend on the machine, add --virtual-time if your platform supports it.",
    ]
    : [];
}

/** Says how late Gyre was. It is not to blame for the requests that slow replies have cost. */
function lagText(
  { share, longestMs, sent, planned }: LateRun,
  slowReplies: ReplyPace | undefined,
): string {
  const delay = `its timers were up to ${formatThousands(longestMs)} ms late`;
  const hasSkippedRequests = share > TOLERATED.share && sent < planned &&
    !slowReplies;
  if (!hasSkippedRequests) return `Gyre lacked CPU time: ${delay}`;
  const requests = `${formatThousands(sent)} of ${formatThousands(planned)}`;
  return `Gyre lacked CPU time: it sent only ${requests} requests, and ${delay}`;
}

/** Says how a run differs from the official challenge. */
export function challengeLines(
  { challenge, verdict, limits }: Summary,
): string[] {
  if (challenge === undefined || challenge.changed.length === 0) return [];
  const flags = joinWithAnd(challenge.changed.map((name) => `--${name}`));
  const text = `This run differs from the official challenge in ${flags}.`;
  const hasLimits = CHALLENGES.get(challenge.id)?.limits !== undefined;
  // `limits` has those that were checked, and a test with faults checks none.
  const isExempt = hasLimits && verdict === "valid" && limits.length === 0;
  return [isExempt ? `${text} The limits don't apply with faults.` : text];
}

/** Describes the cost of a test, such as "100 requests, 2.5 messages each, 10 s in 0.4 s." */
export function describeCost(
  { figures, durationMs, virtualMs }: Summary,
): string {
  const requests = plural(figures.operations, "request");
  const messages = `${figures.messagesPerOperation.toFixed(1)} messages each`;
  const realTime = `${(durationMs / 1000).toFixed(1)} s`;
  const time = virtualMs === undefined
    ? realTime
    : `${Math.round(virtualMs / 1000)} s in ${realTime}`;
  return `${requests}, ${messages}, ${time}.`;
}
