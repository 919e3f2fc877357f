/** The lines of the user's code that the repeat of a failed run has shown: `lines` in `results.json`. */
import type { Role } from "../../../testing/explain/pointers.ts";
import type { Stack } from "../../languages/shared/observer.ts";
import type { Place } from "../../languages/shared/place.ts";

export interface SourceLines {
  sent: SentBy[];
  /** The lines that sent the most messages, if there were too many. */
  frequent: FrequentLine[];
  /** The blocks that ran in no node. */
  neverRan: Block[];
  /** The handlers of the failure's messages, and the functions that they call, by importance. */
  functions?: Block[];
  stuck: StuckAt[];
  /** An error that has ended a task, if only the repeat shows it or its line. */
  uncaught?: Uncaught | undefined;
  /** The lines that took a lock, and returned without releasing it. */
  unreleased?: { node: string; stack: Stack }[] | undefined;
  /** Whether the repeat was in real time. */
  isRealTime?: true | undefined;
  /** Set if the lines come from a run with other messages than the stored one. */
  fromOtherRun?: "all" | undefined;
  /** The reason why some or all lines are missing. */
  lack?: Lack | undefined;
}

/** Whether a repeat has found any place besides that of an error. */
export function hasPlaces(lines: SourceLines): boolean {
  const { sent, frequent, neverRan, stuck, unreleased = [], functions = [] } =
    lines;
  const lists = [sent, frequent, neverRan, stuck, unreleased, functions];
  return lists.some((list) => list.length > 0);
}

/** A marked message, and the calls that sent it. */
export interface SentBy {
  role: Exclude<Role, "evidence" | "context">;
  src: string;
  /** Its number among the stored messages, or those of the other run. A rejected line has no number, receiver or type. */
  m?: number;
  dest?: string;
  type?: string;
  operation?: number | undefined;
  stack: Stack;
  /** Whether the stack is that of an equal line before the rejected one. */
  isEarlierCopy?: true;
}

/** A source line that sent many messages of one type. */
export interface FrequentLine {
  stack: Stack;
  type: string;
  count: number;
  /** Its share of the messages between nodes, and with services. */
  share: number;
}

/** Consecutive lines of a file. */
export interface Block extends Place {
  file: string;
  line: number;
  lastLine: number;
}

/** The place at which a node was when it should have replied. */
export interface StuckAt {
  node: string;
  /** Whether it was computing, and not waiting. */
  isRunning: boolean;
  stack: Stack;
  /** The type of the request that it has sent just before. */
  sent?: string;
  /** The type of the request without a reply, if the stack is only that of its handler. */
  handles?: string;
}

/** An error that ended one of a node's tasks. */
export interface Uncaught {
  node: string;
  text: string;
  stack: Stack;
}

/** The reason why a repeat found no lines, or not all of them. */
export type Lack =
  /** Gyre has no observer for the language, or needs the source for it. */
  | { kind: "language" | "source" }
  | { kind: "virtual-time" | "build" | "error" | "tool"; reason: string }
  /** The repeat did not fail in the same way, or was ended. */
  | { kind: "passed" | "other-failure" | "no-verdict" | "slow" | "interrupted" }
  /** The repeat had other messages, which don't prove the failed run's cause. */
  | { kind: "no-cause" }
  | { kind: "no-report" };

/** The stacks of a run's messages. */
export interface Senders {
  /** The distinct stacks. Each starts with the call that distinguishes its messages from the others. */
  stacks: readonly Stack[];
  /** For each message, including those of the set-up: the index of its stack, if that is known. */
  byMessage: readonly (number | undefined)[];
}

/** Returns the calls that sent the message with the number `m`, or none if they are unknown. */
export function senderStackOf(
  m: number,
  { stacks, byMessage }: Senders,
): Stack {
  const index = byMessage[m];
  return index === undefined ? [] : stacks[index] ?? [];
}
