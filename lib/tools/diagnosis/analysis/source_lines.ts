/**
 * The lines of the user's code that are involved in a failure. Gyre finds them
 * in a repeat: a second run of the failed test, in which it records stacks and
 * counts lines. `results.json` stores them in its field `lines`.
 */
import type { Role } from "../../../testing/causes/pointers.ts";
import type { Stack } from "../../languages/shared/observer.ts";
import type { Place } from "../../languages/shared/place.ts";

/** The source lines that a repeat has found. */
export interface SourceLines {
  /** The lines that sent the messages of the failure's timeline. */
  sent: SentBy[];
  /** The lines that sent the most messages, if the nodes sent too many. */
  frequent: FrequentLine[];
  /** The blocks of a reaper that ran in no node, if a node has kept a callback. */
  neverRan: Block[];
  /** The handlers of the failure's messages, and the functions that they call, by importance. */
  functions?: Block[];
  /** The places at which nodes were stuck. */
  stuck: StuckAt[];
  /**
   * An error that ended a task, if the first run showed no such error or no
   * line for it.
   */
  uncaught?: Uncaught | undefined;
  /** The way in which a crashed node has ended, if its log doesn't show that. */
  end?: NodeEnd | undefined;
  /** The lines that took a lock, and returned without releasing it. */
  unreleased?: { node: string; stack: Stack }[] | undefined;
  /** Whether the repeat was in real time. */
  isRealTime?: true | undefined;
  /** Set if the lines come from a run with other messages than the stored one. */
  fromOtherRun?: "all" | undefined;
  /** The reason why some or all lines are missing. */
  lack?: Lack | undefined;
}

/**
 * Whether a repeat has found any source line, apart from that of an uncaught
 * error.
 */
export function hasPlaces(lines: SourceLines): boolean {
  const { sent, frequent, neverRan, stuck, unreleased = [], functions = [] } =
    lines;
  const lists = [sent, frequent, neverRan, stuck, unreleased, functions];
  return lines.end !== undefined || lists.some((list) => list.length > 0);
}

/** A message of the failure's timeline, and the calls that sent it. */
export interface SentBy {
  role: Exclude<Role, "evidence" | "context" | "copy">;
  src: string;
  /**
   * The number of the message in the run from which the lines come. Output that
   * Maelstrom rejected has no `m`, `dest` or `type`.
   */
  m?: number;
  dest?: string;
  type?: string;
  operation?: number | undefined;
  stack: Stack;
  /**
   * Set if the stack belongs to an earlier, identical copy of the rejected
   * output.
   */
  isEarlierCopy?: true;
}

/** A source line that sent many messages of one type. */
export interface FrequentLine {
  stack: Stack;
  type: string;
  count: number;
  /**
   * The line's share of all messages between nodes and with services, from 0 to
   * 1.
   */
  share: number;
}

/** Consecutive lines of a file. */
export interface Block extends Place {
  file: string;
  line: number;
  lastLine: number;
  /** One of the lines that the timeline names, if there is any. */
  timelineLine?: number | undefined;
  /** Whether the rest of the function around these lines doesn't matter. */
  isPartial?: boolean | undefined;
}

/** The counts that stand beside the quoted code. All are from one node. */
export interface Margin {
  node: string;
  /** Whether the node was restarted, so that the counts start at its last restart. */
  isSinceRestart: boolean;
  files: readonly FileMargin[];
}

/** The margin of one file. The records have the numbers of lines as their keys. */
export interface FileMargin {
  file: string;
  /** The number of times that each line ran. A line whose count is unknown is missing. */
  counts: Readonly<Record<number, number>>;
  /** For the lines that only other nodes ran: how often those did. */
  elsewhere?: Readonly<Record<number, number>>;
  /** The time of the last run, for the few lines whose time is shown. */
  lastMs: Readonly<Record<number, number>>;
}

/** The place at which a node was when it should have replied. */
export interface StuckAt {
  node: string;
  /** Whether the node was computing, and not waiting. */
  isRunning: boolean;
  stack: Stack;
  /** The type of the last request that the node sent before it got stuck. */
  sent?: string;
  /**
   * The type of the unanswered request. It is set if the stack only points to
   * the handler of that request.
   */
  handles?: string;
}

/** An error that ended one of a node's tasks. */
export interface Uncaught {
  node: string;
  text: string;
  stack: Stack;
}

/** The way in which a node has ended itself. */
export type NodeEnd =
  /** It has called a function such as `sys.exit`. */
  | { kind: "exit"; stack: Stack }
  /** Nothing has handled a rejected promise. The stack has the call that lacks a `catch`, if that is known. */
  | {
    kind: "unhandled";
    stack: Stack;
    /** Whether the first line of the error's stack threw it, and didn't only create it. */
    isThrown: boolean;
  };

/** The reason why a repeat found no lines, or not all of them. */
export type Lack =
  /** Gyre has no observer for the language, or needs the source for it. */
  | { kind: "language" | "source" }
  | { kind: "virtual-time" | "build" | "error"; reason: string }
  /** The repeat did not fail in the same way, or was ended. */
  | { kind: "passed" | "other-failure" | "no-verdict" | "slow" | "interrupted" }
  /** The repeat had other messages, which don't prove the failed run's cause. */
  | { kind: "no-cause" }
  | { kind: "no-report" };

/** The stacks of a run's messages. */
export interface Senders {
  /**
   * The distinct stacks. Each starts with the call that distinguishes its
   * messages from those of the other stacks.
   */
  stacks: readonly Stack[];
  /** For each message, including those of the set-up: the index of its stack, if that is known. */
  byMessage: readonly (number | undefined)[];
}

/** Returns the calls that sent the message with the number `m`, or none if they are unknown. */
export function lookUpSenderStack(
  m: number,
  { stacks, byMessage }: Senders,
): Stack {
  const index = byMessage[m];
  if (index === undefined) return [];
  return stacks[index] ?? [];
}
