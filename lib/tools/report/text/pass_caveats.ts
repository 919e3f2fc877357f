/** The facts that qualify a pass of a test or a search: its cluster's size, and its error replies. */
import {
  type ErrorReplies,
  totalOf,
} from "../../diagnosis/analysis/error_replies.ts";
import type { Summary } from "../../diagnosis/analysis/summary.ts";
import { shown } from "../../../testing/explain/phrases.ts";
import { nodeCountOf } from "../../../testing/maelstrom/challenges.ts";
import { plural } from "../../../util/plural.ts";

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
