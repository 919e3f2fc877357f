/** A node's own error in a run that did not pass. */
import type { ThreadError } from "../../runner/log_errors.ts";
import type { NodeErrors } from "../../runner/result.ts";
import { seconds } from "../text/cause_lines.ts";
import type { NodeError } from "../terminal/command_result.ts";

/** A longer error keeps this many characters at each end. */
const KEPT = 300;

/** Returns the error that has ended a node, or else one of its threads. */
export function nodeErrorOf(
  { pipeEvents, threadError }: NodeErrors,
): NodeError | undefined {
  const crash = pipeEvents.find(({ e }) => e === "exit")?.text;
  if (crash) return { text: crash, isCrash: true };
  return threadError && { text: shortened(threadError.text), isCrash: false };
}

/**
 * Shows the uncaught error of a thread, unless it is also that of a crash.
 *
 * @param hasClock Whether the verdict has other times to compare it with.
 */
export function threadErrorLines(
  { threadError: error, pipeEvents }: NodeErrors,
  hasClock = true,
): string[] {
  if (!error || pipeEvents.some(({ text }) => text === error.text)) return [];
  return [`Seen: ${threadErrorText(error, hasClock)}`];
}

export function threadErrorText(
  { node, text, atMs }: ThreadError,
  hasClock = true,
): string {
  const when = atMs < 0 ? " during the set-up" : ` at ${seconds(atMs)}`;
  return `a thread or task of ${node} had an uncaught error or a panic${
    hasClock ? when : ""
  }: ${shortened(text)}`;
}

/** Keeps both ends of a long error, as its place is at one of them. */
function shortened(text: string): string {
  return text.length > 2 * KEPT
    ? `${text.slice(0, KEPT)}…${text.slice(-KEPT)}`
    : text;
}
