/** Finds the stack of each line that a node printed, and the call in it that tells the line from others. */
import type {
  FrequentLine,
  Senders,
  SentBy,
} from "../diagnosis/analysis/source_lines.ts";
import {
  isInternal,
  typeLabelOf,
} from "../../testing/explain/messages/message.ts";
import {
  MAX_SHOWN,
  type Rejection,
  type SentMessage,
} from "../runner/network.ts";
import { tableOf } from "../runner/trace.ts";
import type { Report, Stack } from "../languages/shared/observer.ts";
import type { Place } from "../languages/shared/place.ts";
import { groupBy } from "../../util/group_by.ts";
import type { ObservedProcess, ObservedRun } from "./observed_run.ts";
import { excerpt } from "../../util/shorten.ts";

/** Programs often answer `init` in their main loop, before their usual way of sending exists. */
const FIRST_TYPE = "init_ok";
/** Messages are counted by this many calls, so that the callers of one helper are told apart. */
const COUNTED_CALLS = 2;

export function keyOf(...places: readonly Place[]): string {
  return places.map(({ file, line }) => `${file}:${line}`).join("\n");
}

/** Returns the line that has given Gyre's library the handler of a type. */
export function handlerOf(
  { report }: ObservedProcess,
  type: unknown,
): Stack | undefined {
  return report?.handlers?.find(([handled]) => handled === type)?.[1];
}

export class SenderIndex {
  readonly #printed: ObservedRun["printed"];
  readonly #messages: readonly SentMessage[];
  /** The whole stack and the type of each printed line. A rejected line has no type. */
  readonly #stacks: (Stack | undefined)[];
  readonly #types: (string | undefined)[] = [];
  /** The types of the messages that were sent through each place. */
  readonly #typesAt = new Map<string, Set<string | undefined>>();
  /** The different stacks of all lines but the replies to `init`. */
  readonly #later: Stack[] = [];
  /** The number of those stacks that have each place. */
  readonly #laterAt = new Map<string, number>();
  readonly #trimmed = new Map<Stack, Stack>();

  constructor({ result, processes, printed }: ObservedRun) {
    const written = new Map(
      processes.map((one) => [one, one.report && stacksByText(one.report)]),
    );
    this.#printed = printed;
    this.#messages = (result.setUp ?? []).concat(result.messages);
    this.#stacks = printed.map(({ process, text }) =>
      written.get(process)?.get(text)?.pop()
    );
    const table = tableOf(result);
    for (const [m, { printed: at }] of this.#messages.entries()) {
      if (at === undefined) continue;
      const { body, request } = table.at(m)!;
      this.#types[at] = typeLabelOf(body);
      // Gyre's library sends the reply that a handler has returned.
      if (request === undefined || this.#stacks[at]?.length) continue;
      this.#stacks[at] =
        handlerOf(printed[at]!.process, table.at(request)!.body.type) ??
          this.#stacks[at];
    }
    const kept = this.#messages.flatMap(({ printed }) => printed ?? []);
    const rejected = result.rejections.slice(0, 1).map((rejection) =>
      this.#positionOf(rejection)
    );
    const byStack = groupBy([...kept, ...rejected], (at) => this.#stacks[at]);
    for (const [stack = [], lines] of byStack) {
      const types = [...new Set(lines.map((at) => this.#types[at]))];
      const isLater = stack.length > 0 &&
        types.some((type) => type !== FIRST_TYPE);
      if (isLater) this.#later.push(stack);
      for (const key of new Set(stack.map((place) => keyOf(place)))) {
        this.#typesAt.set(
          key,
          new Set([...this.#typesAt.get(key) ?? [], ...types]),
        );
        if (isLater) this.#laterAt.set(key, (this.#laterAt.get(key) ?? 0) + 1);
      }
    }
  }

  /** Returns the calls that sent a message; none if they are unknown or say nothing. */
  ofMessage(m: number): Stack {
    return this.#at(this.#messages[m]?.printed ?? -1);
  }

  /** Returns all calls that sent a message, even those that every message shares. */
  wholeOf(m: number): Stack {
    return this.#stacks[this.#messages[m]?.printed ?? -1] ?? [];
  }

  /** A library may have repeated a reply that the user's code had sent. The stack is then that of the earlier copy. */
  ofRejection(rejection: Rejection): Pick<SentBy, "stack" | "isEarlierCopy"> {
    const position = this.#positionOf(rejection);
    const { process, text } = this.#printed[position] ?? {};
    const earlier = this.#printed.findIndex((one) =>
      one.process === process && one.text === text
    );
    return this.#stacks[position]?.length || earlier === position
      ? { stack: this.#at(position) }
      : { stack: this.#at(earlier), isEarlierCopy: true };
  }

  /** Whether several types of messages were sent through a place. */
  isShared(place: Place): boolean {
    return this.#typesOf(place).size > 1;
  }

  /** Whether the replies to several types of requests were sent through a place. */
  isDispatcher(place: Place): boolean {
    return [...this.#typesOf(place)].filter((type) => type?.endsWith("_ok"))
      .length > 1;
  }

  /** Returns the files that only pass on the messages of other files, as a copied library does. */
  helperFiles(): string[] {
    const leading = this.#later.map((stack) => this.#trim(stack))
      .filter(([lead]) => lead && this.#typesOf(lead).size === 1).map((
        [lead],
      ) => lead!.file);
    const sending = this.#later.map(([innermost]) => innermost!.file!);
    return leading.length === 0
      ? []
      : sending.filter((file) => !leading.includes(file));
  }

  /** Counts the messages between nodes, and to services, by line. The most frequent come first. */
  frequent(): FrequentLine[] {
    const internal = this.#messages.filter(isInternal);
    const sent = internal.flatMap(({ printed }) => printed ?? []);
    const callsOf = (at: number) => this.#at(at).slice(0, COUNTED_CALLS);
    return [
      ...groupBy(sent, (at) => `${this.#types[at]} ${keyOf(...callsOf(at))}`)
        .values(),
    ]
      .map((group) => ({
        stack: callsOf(group[0]!),
        type: this.#types[group[0]!]!,
        count: group.length,
        share: group.length / internal.length,
      }))
      .filter(({ stack }) => stack.length > 0)
      .sort((a, b) => b.count - a.count);
  }

  all(): Senders {
    const stacks: Stack[] = [];
    const indices = new Map<string, number>();
    const byMessage = this.#messages.map((_, m) => {
      const stack = this.ofMessage(m);
      const key = keyOf(...stack);
      if (stack.length > 0 && !indices.has(key)) {
        indices.set(key, stacks.push(stack) - 1);
      }
      return indices.get(key);
    });
    return { stacks, byMessage };
  }

  /** Returns the position of a rejection's line among the printed ones, or -1. */
  #positionOf({ kind, nodes, line }: Rejection): number {
    const isRejected = kind === "invalid-output";
    if (!isRejected && kind !== "misread-output") {
      return this.#messages.find((one) => one.line === line)?.printed ?? -1;
    }
    // An earlier line with the same text may have been accepted.
    return this.#printed.findIndex(({ process, text }, at) =>
      process.node === nodes[0] && excerpt(text, 0, MAX_SHOWN) === line &&
      !(isRejected && this.#types[at])
    );
  }

  #at(position: number): Stack {
    const stack = this.#stacks[position];
    if (stack === undefined) return [];
    if (!this.#trimmed.has(stack)) this.#trimmed.set(stack, this.#trim(stack));
    return this.#trimmed.get(stack)!;
  }

  /** Starts a stack at the call that the fewest types of messages share, and ends it before the main loop. */
  #trim(stack: Stack): Stack {
    const sharers = (place: Place) => this.#typesOf(place).size;
    const fewest = Math.min(...stack.map(sharers));
    const calls = stack.filter((place) => !this.#isEverywhere(place));
    const telling = calls.filter((place) => sharers(place) === fewest);
    // The file with a shared `send` may also have a helper that only one type uses, such as `rpc`.
    const helperFile = telling[0] !== stack[0] && stack[0]!.file;
    const lead = telling.find(({ file }) => file !== helperFile) ?? telling[0];
    if (lead === undefined) return [];
    const isOfMainLoop = (place: Place) =>
      sharers(place) > fewest && this.#typesOf(place).has(FIRST_TYPE);
    const kept = calls.slice(calls.indexOf(lead)).filter((place) =>
      !isOfMainLoop(place)
    );
    // A recursive function is named once.
    return [...new Map(kept.map((place) => [keyOf(place), place])).values()];
  }

  /** Whether all messages after `init` were sent through a place, although their types differ. */
  #isEverywhere(place: Place): boolean {
    return this.#typesOf(place).size > 1 &&
      this.#laterAt.get(keyOf(place)) === this.#later.length;
  }

  #typesOf(place: Place): ReadonlySet<string | undefined> {
    // A handler belongs to one type of request, even if some of its replies are errors.
    return !place.isHandler && this.#typesAt.get(keyOf(place)) || new Set();
  }
}

/**
 * Joins a report's writes into lines, and returns the stacks of the lines with each text, the last first.
 * A line gets the stack of its first write. A write of several messages only empties a buffer, so they get none.
 */
function stacksByText(
  { stacks, writes }: Report,
): Map<string, (Stack | undefined)[]> {
  const lines: { text: string; stack: Stack | undefined }[] = [];
  let open: typeof lines[number] | undefined;
  for (const [index, written] of writes) {
    const parts: string[] = written.match(/[^\n]*\n|[^\n]+/g) ?? [];
    const isIndentedJson = parts[0] === "{\n";
    const isBatch = !isIndentedJson &&
      parts.filter((part) => part.trim() !== "").length > 1;
    for (const part of parts) {
      if (open === undefined) {
        lines.push(
          open = { text: "", stack: isBatch ? undefined : stacks[index] },
        );
      }
      open.text += part;
      if (part.endsWith("\n")) open = undefined;
    }
  }
  const groups = groupBy(
    lines.reverse(),
    ({ text }) => text.replace(/\r?\n$/, ""),
  );
  return new Map(
    [...groups].map(([text, group]) => [text, group.map(({ stack }) => stack)]),
  );
}
