/**
 * Looks up the calls that sent each message of a run. The stacks come from
 * observers, which record each write to stdout inside the nodes. A message is
 * identified by its number, `m`.
 */
import {
  isInternal,
  typeLabelOf,
} from "../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { traitsOf } from "../../testing/checkers/traits.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { groupBy } from "../../util/group_by.ts";
import { memoized } from "../../util/memoized.ts";
import { excerpt } from "../../testing/util/shorten.ts";
import type {
  FrequentLine,
  Senders,
  SentBy,
} from "../diagnosis/analysis/source_lines.ts";
import type { Stack } from "../languages/shared/observer.ts";
import {
  MAX_SHOWN,
  type Rejection,
  type SentMessage,
} from "../runner/network.ts";
import { tableOf } from "../runner/trace.ts";
import { CallSites, type LineType } from "./call_sites.ts";
import type { ObservedProcess, ObservedRun } from "./observed_run.ts";
import { keyOf } from "./place_key.ts";
import { findPrintedStacks } from "./printed_stacks.ts";

/** Messages are counted by this many calls, so that the callers of one helper are told apart. */
const COUNTED_CALLS = 2;

/** A line of a node's output. */
interface PrintedLine {
  readonly process: ObservedProcess;
  readonly text: string;
  /** All calls that printed the line. */
  stack: Stack | undefined;
  /** The type of the line's message, if Maelstrom accepted it. */
  type: LineType;
}

/**
 * Returns the line that registered the handler of a type with Gyre's library.
 */
export function handlerOf(
  { report }: ObservedProcess,
  type: unknown,
): Stack | undefined {
  return report?.handlers?.find(([handled]) => handled === type)?.[1];
}

function hasStack({ stack }: PrintedLine): boolean {
  return stack !== undefined && stack.length > 0;
}

/** The stacks of all messages in one run. */
export class SenderIndex {
  /** The types of the messages that were sent through each call. */
  readonly sites = new CallSites();
  readonly #lines: readonly PrintedLine[];
  /** The messages by their numbers. Those of the set-up come first. */
  readonly #messages: readonly SentMessage[];
  readonly #trim = memoized((stack: Stack) => this.sites.trim(stack));

  constructor({ result, printed }: ObservedRun) {
    const stacks = findPrintedStacks(printed);
    this.#lines = printed.map(({ process, text }, i) => (
      { process, text, stack: stacks[i], type: undefined }
    ));
    this.#messages = (result.setUp ?? []).concat(result.messages);
    this.#labelLines(tableOf(result));
    this.#recordCallSites(result.rejections[0]);
  }

  /**
   * Returns the calls that distinguish a message from the others, without
   * shared helpers and the main loop. The stack is empty if it is unknown.
   */
  trimmedStackOf(m: number | undefined): Stack {
    return this.#trimmedStack(this.#lineOfNumber(m));
  }

  /** Returns all calls that sent a message, even those that every message shares. */
  wholeStackOf(m: number | undefined): Stack {
    return this.#lineOfNumber(m)?.stack ?? [];
  }

  /**
   * Returns the calls that printed a rejected line. If a library has only
   * repeated a reply that the user's code had sent, it returns the stack of
   * that earlier copy.
   */
  ofRejection(rejection: Rejection): Pick<SentBy, "stack" | "isEarlierCopy"> {
    const line = this.#findRejectedLine(rejection);
    if (line === undefined) return { stack: [] };
    const firstCopy = this.#lines.find(({ process, text }) =>
      process === line.process && text === line.text
    );
    if (hasStack(line) || firstCopy === line) {
      return { stack: this.#trimmedStack(line) };
    }
    return { stack: this.#trimmedStack(firstCopy), isEarlierCopy: true };
  }

  /** Counts the messages between nodes, and to services, by type and source line. The most frequent come first. */
  frequent(): FrequentLine[] {
    const internal = this.#messages.filter(isInternal);
    const sent = internal.flatMap((message) => {
      const line = this.#lineOf(message);
      const stack = this.#trimmedStack(line).slice(0, COUNTED_CALLS);
      const type = line?.type;
      return type !== undefined && stack.length > 0 ? { stack, type } : [];
    });
    const groups = groupBy(
      sent,
      ({ stack, type }) => `${type} ${keyOf(...stack)}`,
    );
    return [...groups.values()]
      .map((group) => ({
        ...group[0],
        count: group.length,
        share: group.length / internal.length,
      }))
      .sort((a, b) => b.count - a.count);
  }

  /** Returns the stacks of all messages, with each distinct stack only once. */
  all(): Senders {
    const stacks: Stack[] = [];
    const indices = new Map<string, number>();
    const byMessage = this.#messages.map((_, m) => {
      const stack = this.trimmedStackOf(m);
      if (stack.length === 0) return undefined;
      return getOrInsert(indices, keyOf(...stack), () => {
        stacks.push(stack);
        return stacks.length - 1;
      });
    });
    return { stacks, byMessage };
  }

  /** Gives each line the type of its message, and each reply without a stack that of its handler. */
  #labelLines(table: MessageTable): void {
    for (const message of table.messages) {
      const line = this.#lineOfNumber(message.m);
      if (line === undefined) continue;
      line.type = typeLabelOf(message.body);
      // Gyre's library sends the reply that a handler has returned, so no call of the user's is on the stack.
      const request = table.requestAnsweredBy(message);
      if (request && !hasStack(line)) {
        line.stack = handlerOf(line.process, request.body.type) ?? line.stack;
      }
    }
  }

  /** Adds the stacks of all messages to `sites`, and that of the rejected line. */
  #recordCallSites(rejection: Rejection | undefined): void {
    const lines = this.#messages.flatMap((sent) => this.#lineOf(sent) ?? []);
    const rejected = rejection && this.#findRejectedLine(rejection);
    if (rejected) lines.push(rejected);
    for (const [stack, group] of groupBy(lines, (line) => line.stack)) {
      if (stack) this.sites.add(stack, group.map(({ type }) => type));
    }
  }

  /**
   * Finds the line behind a rejection. For wrong output, the rejection has only
   * the start of the printed text. Otherwise, it has the line of a message.
   */
  #findRejectedLine(rejection: Rejection): PrintedLine | undefined {
    const { kind, nodes: [node], line: shown } = rejection;
    if (!traitsOf(rejection).isMisprint) {
      return this.#lineOf(this.#messages.find(({ line }) => line === shown));
    }
    return this.#lines.find(({ process, text, type }) => {
      // An earlier line with the same text may have been accepted.
      const wasAccepted = Boolean(type);
      if (kind === "invalid-output" && wasAccepted) return false;
      return process.node === node && excerpt(text, 0, MAX_SHOWN) === shown;
    });
  }

  #lineOfNumber(m: number | undefined): PrintedLine | undefined {
    return m === undefined ? undefined : this.#lineOf(this.#messages[m]);
  }

  /** Returns the printed line of a message. The messages of clients and services have none. */
  #lineOf(message: SentMessage | undefined): PrintedLine | undefined {
    const position = message?.printed;
    return position === undefined ? undefined : this.#lines[position];
  }

  #trimmedStack(line: PrintedLine | undefined): Stack {
    return line?.stack ? this.#trim(line.stack) : [];
  }
}
