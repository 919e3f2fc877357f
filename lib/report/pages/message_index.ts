/** Finds the messages around an event of a test. It parses only those that it must, as a test may have 500,000. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { contains } from "../../diagnosis/messages/relevance.ts";
import { clientOf, isClient } from "../../diagnosis/messages/table.ts";
import { SERVICES } from "../../node/reply_limits.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { bodyOf } from "../../runner/trace.ts";
import { canonical } from "../../util/canonical.ts";
import { operationsOf } from "../text/timeline.ts";

/** The number of messages that are searched for copies of one, or for the way of a value. */
const SEARCHED = 5000;
/** The number of a node's last inputs, and of its last outputs. */
const MAX_LAST = 3;

/** A message, and its number in `messages.jsonl`. */
export interface NumberedMessage extends SentMessage {
  m: number;
  /** The operation whose request or reply it is. */
  operation?: HistoryEntry | undefined;
}

/** Returns a key that the copies of a message share. */
export function contentOf(message: SentMessage): string {
  const ids = { msg_id: undefined, in_reply_to: undefined };
  return canonical({ ...bodyOf(message), ...ids });
}

export class MessageIndex {
  /** All messages, starting with the set-up. Their positions are their numbers. */
  readonly all: readonly SentMessage[];
  /** The number of the first message after the set-up. */
  readonly first: number;
  /** The operations by the numbers of their requests. */
  readonly requests: ReadonlyMap<number, HistoryEntry>;
  readonly #isComplete: boolean;

  constructor({ setUp = [], messages, messageCount, history }: TestResult) {
    this.all = setUp.concat(messages);
    this.first = setUp.length;
    const requests = [...operationsOf(history, messages)];
    this.requests = new Map(
      requests.map(([m, entry]) => [m + this.first, entry]),
    );
    this.#isComplete = messages.length >= messageCount;
  }

  /** Returns messages with their numbers. A reply gets its operation only if the request is among them. */
  numbered(numbers: readonly number[]): NumberedMessage[] {
    const operations = new Map(
      numbers.filter((m) => this.requests.has(m)).flatMap((request) =>
        this.exchangeOf(request).map((m) => [m, this.requests.get(request)])
      ),
    );
    return numbers.map((m) => (
      { ...this.all[m]!, m, operation: operations.get(m) }
    ));
  }

  requestOf(operation: number): number | undefined {
    return [...this.requests].find(([, { index }]) => index === operation)?.[0];
  }

  /** Returns a client's request, and its reply if there is one. */
  exchangeOf(request: number): number[] {
    const client = clientOf(this.requests.get(request)!);
    // A client has one request at a time, so its next message ends the operation.
    const next = this.all.findIndex(({ src, dest }, m) =>
      m > request && (src === client || dest === client)
    );
    return this.all[next]?.dest === client ? [request, next] : [request];
  }

  /** Returns the messages between a node and services while it served a request. */
  callsFor(request: number): number[] {
    const [, reply = request] = this.exchangeOf(request);
    const { dest: node } = this.all[request]!;
    return this.#between(request, reply).filter((m) => {
      const { src, dest } = this.all[m]!;
      return src === node && SERVICES.has(dest) ||
        dest === node && SERVICES.has(src);
    });
  }

  /** Returns the last messages that a node got until a time, the latest first, and then those that it sent. */
  lastOf(node: string, untilMs: number): number[] {
    const untilUs = Math.round(untilMs * 1000);
    const lastUs = this.all.at(-1)?.sentUs ?? -Infinity;
    // The last of the kept messages need not be the node's last.
    if (!this.#isComplete && untilUs > lastUs) return [];
    const numbers = [...this.all.keys()];
    const inputs = numbers.filter((m) => {
      const { dest, arrivedUs = Infinity } = this.all[m]!;
      return dest === node && arrivedUs <= untilUs;
    }).sort((a, b) => (this.all[a]!.turn ?? a) - (this.all[b]!.turn ?? b));
    const outputs = numbers.filter((m) =>
      this.all[m]!.src === node && this.all[m]!.sentUs <= untilUs
    );
    return [inputs, outputs].flatMap((all) => all.slice(-MAX_LAST).reverse());
  }

  /** Returns a client's request with the content of some messages, if there is one, and later copies that take their links in turn. */
  copiesOf(numbers: readonly number[], most: number): number[] {
    const [first = 0] = numbers;
    const content = contentOf(this.all[first]!);
    const linkOf = (m: number) => `${this.all[m]!.src} ${this.all[m]!.dest}`;
    const links = numbers.map(linkOf);
    const isCopy = (m: number) => contentOf(this.all[m]!) === content;
    const request = [...this.requests.keys()].findLast((m) =>
      m < first && isCopy(m)
    );
    const later: number[] = [];
    for (const m of this.#between(Math.max(...numbers), first + SEARCHED)) {
      const isNext = linkOf(m) === links[later.length % links.length];
      if (later.length < most && isNext && isCopy(m)) later.push(m);
    }
    return [request ?? [], later].flat();
  }

  /** Returns the first messages that brought a value from its client to the sender of a message. */
  routeTo(message: number, value: unknown, add: HistoryEntry): number[] {
    const start = this.requestOf(add.index) ?? message;
    const route: number[] = [];
    for (let last = message;;) {
      const { src, sentUs } = this.all[last]!;
      if (src === add.node || isClient(src)) return route;
      const hop = this.#between(start, Math.min(last, start + SEARCHED))
        .find((m) => {
          const one = this.all[m]!;
          return one.dest === src && one.arrivedUs! <= sentUs &&
            !isClient(one.src) && contains(bodyOf(one), value);
        });
      if (hop === undefined) return [];
      route.push(last = hop);
    }
  }

  /** Returns the numbers between two others. */
  #between(after: number, before: number): number[] {
    const length = Math.min(before, this.all.length) - after - 1;
    return Array.from({ length }, (_, i) => after + 1 + i);
  }
}
