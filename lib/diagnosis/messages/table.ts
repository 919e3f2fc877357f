/** The messages and faults of a trace, linked to each other. */
import { type HistoryEntry, requestsOf } from "../../checkers/history.ts";
import { SERVICES } from "../../node/reply_limits.ts";
import type { TracedBody, TraceEvent } from "../../sim/trace/event.ts";
import { canonical } from "../../util/canonical.ts";
import { groupBy } from "../../util/group_by.ts";
import { asksForReply, hasReplyType, isReply, Linker } from "./linker.ts";
import {
  byArrival,
  clientOf,
  isBetweenNodes,
  isClient,
  isInternal,
  isStore,
  linkOf,
  type TracedFault,
  type TracedMessage,
} from "./message.ts";
import { type Payload, payloadsOf } from "./payloads.ts";
import { contains, dataOf, isCollection } from "./relevance.ts";
import { SetValues } from "./set_values.ts";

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

/** An acknowledgement leaves within this time after the arrival of its message, in ms. */
const REACTION_MS = 100;
/** The fields that a store reads, by the type of the request. */
const STORE_FIELDS = new Map([["read", ["key"]], ["write", ["key", "value"]], [
  "cas",
  ["key", "from", "to"],
]]);
/** Times are whole µs, but their differences in ms are not exact. */
const ROUNDING_MS = 0.0005;

/** Links messages as it reads a trace. It learns the rest on demand and only once, so the trace must be complete by then. */
export class MessageTable {
  /** The messages, in the order of sending. */
  readonly messages: TracedMessage[] = [];
  /** The messages between nodes, and with services. */
  readonly internal: TracedMessage[] = [];
  /** The ids of their senders and receivers. */
  readonly ids = new Set<unknown>();
  readonly history: readonly HistoryEntry[];
  readonly facts: RunFacts;
  readonly faults: TracedFault[] = [];
  /** The events "eof" and "unfinished" of programs. */
  readonly pipeEvents: TraceEvent[] = [];
  readonly #byNumber: TracedMessage[] = [];
  readonly #faultByNumber = new Map<number | undefined, TracedFault>();
  readonly #linker = new Linker<TracedMessage>();
  /** By receiver: the number of its last message. */
  readonly #received = new Map<string, number>();
  readonly #byType = once(() =>
    groupBy(this.internal, ({ body }) => body.type)
  );
  readonly #operations = once(() => operationsOf(this));
  readonly #requests = once(() =>
    new Map([...this.#operations()].map(([one, { index }]) => [index, one]))
  );
  readonly #values = once(() => new SetValues(this));
  readonly #payloads = once(() => payloadsOf(this));
  readonly #answerTypes = once(() => {
    const asked = this.internal.filter((one) =>
      isBetweenNodes(one) && !isReply(one) && !hasReplyType(one.body)
    );
    const links = groupBy(asked.sort(byArrival), linkOf);
    return this.#typesWhere((all) => areAnswers(all, links));
  });
  readonly #typesWithoutIds = once(() => this.#typesWhere(haveNoIds));

  constructor(trace: Iterable<string | TraceEvent> = [], facts: RunFacts = {}) {
    this.facts = facts;
    this.history = facts.history ?? [];
    for (const event of trace) this.add(event);
  }

  /** The values of a set, and the fields that carry them. Other workloads have none. */
  get values(): SetValues {
    return this.#values();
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

  /** Returns a node's requests to services during an operation, if it had no other operation then, or if they have its value. */
  callsOf(entry: HistoryEntry): TracedMessage[] {
    const isDuring = (
      { node, invokedAt, completedAt }: HistoryEntry,
      { src, sentMs }: TracedMessage,
    ) =>
      src === node && invokedAt - ROUNDING_MS < sentMs &&
      sentMs < completedAt + ROUNDING_MS;
    const first = this.requestOf(entry)?.m ?? Infinity;
    const last = this.replyTo(entry)?.m ?? Infinity;
    return this.internal.filter((one) => {
      if (one.m < first || one.m > last) return false;
      if (!SERVICES.has(one.dest) || !isDuring(entry, one)) return false;
      const hasValueOf = ({ value }: HistoryEntry) =>
        value != null && this.carries(one, value);
      const others = this.history.filter((other) =>
        other !== entry && isDuring(other, one)
      );
      return others.length === 0 ||
        hasValueOf(entry) && !others.some(hasValueOf);
    });
  }

  roleOf(id: string): "client" | "node" | "service" {
    if (isClient(id)) return "client";
    const isNode = this.facts.nodes?.includes(id) ?? !SERVICES.has(id);
    return isNode ? "node" : "service";
  }

  isReply(message: TracedMessage): boolean {
    return isReply(message);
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
    return isReply(message) || hasReplyType(message.body) ||
      this.#answerTypes().has(message.body.type);
  }

  /** Returns the body of a request's reply, if that is an error. */
  errorOf({ reply }: TracedMessage): TracedBody | undefined {
    const body = this.at(reply)?.body;
    return body?.type === "error" ? body : undefined;
  }

  /** Returns a message's fields without its bookkeeping. */
  payloadOf(message: TracedMessage): Payload {
    if (isBetweenNodes(message)) return this.#payloads().get(message) ?? {};
    const { dest, body } = message;
    const names = isStore(dest) && STORE_FIELDS.get(body.type);
    return names
      ? Object.fromEntries(names.map((name) => [name, body[name]]))
      : dataOf(body);
  }

  /** Returns a text that the copies of a message share. */
  contentOf(message: TracedMessage): string {
    return canonical([message.body.type, this.payloadOf(message)]);
  }

  /** Whether a message has one of the workload's values. False if that is unclear. */
  carries(message: TracedMessage, value: unknown): boolean {
    if (isClient(message.dest)) {
      return contains(this.operationOf(message)?.result, value);
    }
    if (this.values.rankOf(value) !== undefined) {
      return this.values.carriersOf(value).has(message);
    }
    if (isCollection(value)) return contains(message.body, value);
    return [value, `${value}`].some((form) =>
      contains(this.payloadOf(message), form)
    );
  }

  /** Returns the first arrivals that brought a set's value from its client's node to a node. None if that is unclear. */
  routeTo(node: string, value: unknown): TracedMessage[] {
    const route: TracedMessage[] = [];
    let hop = this.values.isClear && this.values.firstAt(node, value);
    for (; hop && isInternal(hop); hop = this.values.firstAt(hop.src, value)) {
      route.unshift(hop);
    }
    return route;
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
    const types = [...this.#byType()].filter(([, all]) => holds(all));
    return new Set(types.map(([type]) => type));
  }
}

function once<Value>(compute: () => Value): () => Value {
  let value: Value | undefined;
  return () => value ??= compute();
}

/** Pairs each client's requests with its operations, in order. */
function operationsOf(
  { messages, history }: MessageTable,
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
