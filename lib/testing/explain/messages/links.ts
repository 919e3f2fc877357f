/** The messages and faults of a trace, linked to each other. */
import { type HistoryEntry, requestsOf } from "../../checkers/history.ts";
import { SERVICES } from "../../../core/node/reply_limits.ts";
import type { TracedBody, TraceEvent } from "../../trace/event.ts";
import { groupBy } from "../../../util/group_by.ts";
import { asksForReply, isAnswer, Linker } from "./linker.ts";
import {
  byArrival,
  clientOf,
  isBetweenNodes,
  isClient,
  isInternal,
  linkOf,
  type TracedFault,
  type TracedMessage,
} from "./message.ts";

/** The facts about a run that its trace lacks. */
export interface RunFacts {
  history?: readonly HistoryEntry[];
  /** The nodes' ids. Without them, every id is a node's that is no client's or service's. */
  nodes?: readonly string[] | undefined;
  /** The number of messages between nodes, and with services, if the trace may lack some. */
  messagesBetweenNodes?: number;
  /** Before the message with this number, the trace has only the clients' requests. */
  gapUntil?: number;
}

/** A node that reacts to a message does so within this time, in ms. */
export const REACTION_MS = 100;
/** Times are whole µs, but their differences in ms are not exact. */
const ROUNDING_MS = 0.0005;

/** Links replies as it reads a trace. Operations and acknowledgements are found on demand and only once, so the trace must be complete by then. */
export class Links {
  /** The messages, in the order of sending. */
  readonly messages: TracedMessage[] = [];
  /** The messages between nodes, and with services. */
  readonly internal: TracedMessage[] = [];
  /** The ids of their senders and receivers. */
  readonly ids = new Set<unknown>();
  readonly history: readonly HistoryEntry[];
  readonly facts: RunFacts;
  readonly faults: TracedFault[] = [];
  /** The events "eof", "exit" and "unfinished" of programs. */
  readonly pipeEvents: TraceEvent[] = [];
  readonly #nodes: ReadonlySet<string> | undefined;
  readonly #byNumber: TracedMessage[] = [];
  readonly #faultByNumber = new Map<number | undefined, TracedFault>();
  readonly #linker = new Linker<TracedMessage>();
  /** By receiver: the number of its last message. */
  readonly #received = new Map<string, number>();
  readonly #operations = once(() => operationsOf(this));
  readonly #requests = once(() =>
    new Map([...this.#operations()].map(([one, { index }]) => [index, one]))
  );
  readonly #answerTypes = once(() => {
    const asked = this.internal.filter((one) =>
      isBetweenNodes(one) && !isAnswer(one)
    );
    if (asked.every(({ body }) => body.type === asked[0]!.body.type)) {
      return new Set();
    }
    const links = groupBy(asked.sort(byArrival), linkOf);
    return this.#typesWhere((all) => areAnswers(all, links));
  });
  readonly #typesWithoutIds = once(() => this.#typesWhere(haveNoIds));

  constructor(trace: Iterable<string | TraceEvent> = [], facts: RunFacts = {}) {
    this.facts = facts;
    this.#nodes = facts.nodes && new Set(facts.nodes);
    this.history = facts.history ?? [];
    for (const event of trace) this.add(event);
  }

  /** The number of messages between nodes, and with services, per request. */
  get perRequest(): number {
    const { messages, history, facts: { messagesBetweenNodes: total } } = this;
    const untilMs = total ? Infinity : messages.at(-1)?.sentMs ?? 0;
    const requests = this.facts.history
      ? requestsOf(
        history.filter(({ invokedAt }) => invokedAt < untilMs + ROUNDING_MS),
      )
      : messages.filter(({ src }) => isClient(src)).length;
    return requests && (total || this.internal.length) / requests;
  }

  /** Returns a message by its number. */
  at(m: number | undefined): TracedMessage | undefined {
    return m === undefined ? undefined : this.#byNumber[m];
  }

  /** Returns the message that started an operation. */
  requestOf(entry: HistoryEntry): TracedMessage | undefined {
    return this.#requests().get(entry.index);
  }

  /** Returns the first reply to an operation's request. */
  replyTo(entry: HistoryEntry): TracedMessage | undefined {
    return this.at(this.requestOf(entry)?.reply);
  }

  /** Returns the operation of a client's request, or of a reply to it. */
  operationOf(message: TracedMessage): HistoryEntry | undefined {
    return this.#operations().get(this.at(message.request) ?? message);
  }

  roleOf(id: string): "client" | "node" | "service" {
    if (isClient(id)) return "client";
    const isNode = this.#nodes?.has(id) ?? !SERVICES.has(id);
    return isNode ? "node" : "service";
  }

  /** Whether a message asks for a reply. */
  isRequest(message: TracedMessage): boolean {
    const { msg_id: id, type } = message.body;
    if (!asksForReply(message)) return false;
    return Boolean(id) || !isInternal(message) ||
      !this.#typesWithoutIds().has(type);
  }

  /** Whether a message answers another one. It need not have an `in_reply_to`. */
  acknowledges(message: TracedMessage): boolean {
    return isAnswer(message) || this.#answerTypes().has(message.body.type);
  }

  /** Returns the body of a request's reply, if that is an error. */
  errorOf({ reply }: TracedMessage): TracedBody | undefined {
    const body = this.at(reply)?.body;
    return body?.type === "error" ? body : undefined;
  }

  /** Whether a fault, such as a crash or a pause, affected a node in a period. */
  disturbs(node: string, fromMs: number, untilMs = Infinity): boolean {
    return this.faults.some((fault) =>
      fault.node === node && fault.fromMs < untilMs && fault.untilMs > fromMs
    );
  }

  /** Returns a node's first crash in a period. */
  crashOf(
    node: string,
    afterMs: number,
    beforeMs: number,
  ): TracedFault | undefined {
    return this.faults.find((fault) =>
      fault.kind === "crash" && fault.node === node &&
      afterMs <= fault.fromMs && fault.fromMs <= beforeMs
    );
  }

  /** Reads the next event. Returns its message if one was sent. */
  add(line: string | TraceEvent): TracedMessage | undefined {
    const event: TraceEvent = typeof line === "string"
      ? JSON.parse(line)
      : line;
    const { t, e, node, why } = event;
    if (e === "send") return this.#sent(event);
    const message = this.at(event.m);
    if (e === "recv" && message) {
      if (message.arrivals++ === 0) message.arrivedMs = t;
      this.#received.set(message.dest, message.m);
    } else if (e === "lost" && message) {
      message.lost = why;
      message.fault = this.faults.findLast(({ kind, node, untilMs }) =>
        untilMs >= t &&
        (why === "down"
          ? kind === "crash" && node === message.dest
          : kind === why)
      );
    } else if (e === "fault") {
      const fault = { kind: event.kind!, node, fromMs: t, untilMs: Infinity };
      this.faults.push(fault);
      this.#faultByNumber.set(event.fault, fault);
    } else if (e === "heal") {
      const fault = this.#faultByNumber.get(event.fault);
      if (fault) fault.untilMs = t;
    } else if (["eof", "exit", "unfinished"].includes(e)) {
      this.pipeEvents.push(event);
    }
    return undefined;
  }

  #sent(event: TraceEvent): TracedMessage {
    const { t: sentMs, m, src, dest, body } = event as Required<TraceEvent>;
    const after = this.#received.get(src);
    const message: TracedMessage = {
      m,
      src,
      dest,
      body,
      sentMs,
      arrivedMs: Infinity,
      arrivals: 0,
      after,
    };
    this.messages.push(message);
    this.#byNumber[m] = message;
    if (isInternal(message)) {
      this.internal.push(message);
      this.ids.add(src).add(dest);
    }
    const request = this.#linker.add(message, message);
    if (request) {
      request.reply ??= m;
      message.request = request.m;
    }
    return message;
  }

  #typesWhere(holds: (all: TracedMessage[]) => boolean): Set<string> {
    const byType = groupBy(this.internal, ({ body }) => body.type);
    const types = [...byType].filter(([, all]) => holds(all));
    return new Set(types.map(([type]) => type));
  }
}

/** Whether an operation's node sent a message while the client waited. */
export function isSentDuring(one: TracedMessage, entry: HistoryEntry): boolean {
  const { node, invokedAt, completedAt } = entry;
  return one.src === node && invokedAt - ROUNDING_MS < one.sentMs &&
    one.sentMs < completedAt + ROUNDING_MS;
}

export function once<Value>(compute: () => Value): () => Value {
  let value: Value | undefined;
  return () => value ??= compute();
}

/** Pairs each client's requests with its operations, in order. */
function operationsOf(
  { messages, history }: Links,
): Map<TracedMessage, HistoryEntry> {
  // Reverse the history, so that pop() returns each client's next operation.
  const waiting = groupBy(history.toReversed(), clientOf);
  const operations = new Map<TracedMessage, HistoryEntry>();
  for (const message of messages) {
    const { src, dest, sentMs, body } = message;
    const entry = waiting.get(src)?.at(-1);
    // In real time, a request is sent slightly after its operation begins.
    const isNext = entry?.node === dest &&
      entry.invokedAt < sentMs + ROUNDING_MS &&
      body.type === (entry.request ?? body).type;
    if (isNext) operations.set(message, waiting.get(src)!.pop()!);
  }
  return operations;
}

/** Whether each message of a type left just after one of another type had come from its receiver. */
function areAnswers(
  all: readonly TracedMessage[],
  links: ReadonlyMap<string, TracedMessage[]>,
): boolean {
  return [...groupBy(all, linkOf).values()].every((answers) => {
    const { src, dest, body: { type } } = answers[0]!;
    const got = links.get(linkOf({ src: dest, dest: src })) ?? [];
    let next = 0;
    return answers.every(({ sentMs, m }) => {
      let one = got[next++];
      while (
        one && (one.body.type === type || one.arrivedMs < sentMs - REACTION_MS)
      ) one = got[next++];
      return one && one.arrivedMs <= sentMs && one.m < m;
    });
  });
}

/** Whether a type's `msg_id` is only Go's zero value: it stays 0, and gets no reply or stands beside another such zero. */
function haveNoIds(all: readonly TracedMessage[]): boolean {
  return all.every(({ body, reply }) =>
    !body.msg_id && (reply === undefined || body.in_reply_to === 0)
  ) &&
    new Set(all.map(({ src }) => src)).size < all.length;
}
