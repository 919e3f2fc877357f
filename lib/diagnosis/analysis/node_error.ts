/** Finds and describes the crash or uncaught error of a node. */
import type { ThreadError } from "../../runner/log_errors.ts";
import type { NodeCrash, NodeErrors, TestResult } from "../../runner/result.ts";
import { seconds } from "../words/cause_lines.ts";
import type { Note } from "../words/note.ts";

/** An exception or a panic, as a verdict quotes it. */
export interface NodeError {
  text: string;
  /** Whether it has ended the process, and not only a thread. */
  isCrash: boolean;
}

/** The number of characters to keep at each end of a long error. */
const KEPT = 300;

/** Returns the error that has ended a node, or else one of its threads. */
export function nodeErrorOf(
  { pipeEvents, threadError }: NodeErrors,
): NodeError | undefined {
  const crash = pipeEvents.find(({ e }) => e === "exit")?.text;
  if (crash) return { text: crash, isCrash: true };
  return threadError && { text: shortened(threadError.text), isCrash: false };
}

/** Returns a node's crash, unless Gyre has caused it: it ends a node that loops, and refuses some system calls. */
export function crashOf(
  { crash, looping, outcome }: TestResult,
): NodeCrash | undefined {
  return looping === undefined && outcome !== "unknown" ? crash : undefined;
}

/**
 * Describes a thread's uncaught error, unless the same error is reported as a
 * crash.
 *
 * @param hasClock Whether to include the error's time, which helps only if the
 * verdict shows other times.
 */
export function threadErrorNotes(
  { threadError: error, pipeEvents }: NodeErrors,
  hasClock = true,
): Note[] {
  if (!error || pipeEvents.some(({ text }) => text === error.text)) return [];
  return [{ label: "Seen", text: threadErrorText(error, hasClock) }];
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

/**
 * Cuts out the middle of a long error, because its source location may be at
 * either end.
 */
export function shortened(text: string): string {
  return text.length > 2 * KEPT
    ? `${text.slice(0, KEPT)}…${text.slice(-KEPT)}`
    : text;
}
