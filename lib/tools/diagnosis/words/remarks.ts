/** The facts about a run as a whole: its size, its cost, its error replies, and Gyre's own delays. */
import { type ErrorReplies, totalOf } from "../analysis/error_replies.ts";
import type { Summary } from "../analysis/summary.ts";
import { shown } from "../../../testing/explain/phrases.ts";
import {
  CHALLENGES,
  nodeCountOf,
} from "../../../testing/maelstrom/challenges.ts";
import { plural } from "../../../util/plural.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { type LateRun, TOLERATED } from "../analysis/lag.ts";
import { thousands } from "../../../util/thousands.ts";
import { listed } from "../../../util/listed.ts";

/** The maximum number of kinds of errors that are named. */
const MAX_KINDS = 3;

/** Returns the words after "passed" if the challenge has another number of nodes. */
export function otherSizeText(
  { challenge, nodeCount }: Pick<Summary, "challenge" | "nodeCount">,
): string {
  if (challenge === undefined || nodeCount === undefined) return "";
  const official = nodeCountOf(challenge.id);
  return nodeCount === official
    ? ""
    : ` on ${plural(nodeCount, "node")} instead of ${official}`;
}

/** Counts error replies in a few words, such as "34 requests got error 22". */
export function briefErrorsText(errors: readonly ErrorReplies[]): string {
  const [code, ...others] = new Set(errors.map(({ code }) => code));
  const name = code === undefined || others.length > 0
    ? "an error"
    : `error ${code}`;
  return `${plural(totalOf(errors), "request")} got ${name}`;
}

/** Returns a line with the most frequent error replies, if there are any. */
export function errorLines(errors: readonly ErrorReplies[] = []): string[] {
  if (errors.length === 0) return [];
  const kinds = errors.slice(0, MAX_KINDS).map(({ count, type, example }) =>
    `${count} "${type}" (${count > 1 ? "such as " : ""}${shown(example)})`
  );
  const rest = totalOf(errors.slice(MAX_KINDS));
  if (rest > 0) kinds.push(`and ${rest} more`);
  return [`${briefErrorsText(errors)}: ${kinds.join(", ")}.`];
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
  const [ms, some, all] = [longestMs, sent, planned].map(thousands);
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
  const flags = listed(challenge.changed.map((name) => `--${name}`));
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
