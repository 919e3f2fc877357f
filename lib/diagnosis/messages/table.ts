/** The messages and faults of a trace, linked to each other. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { SERVICES } from "../../node/reply_limits.ts";
import type { TracedBody, TraceEvent } from "../../sim/trace/event.ts";
import { canonical } from "../../util/canonical.ts";
import { contains } from "./relevance.ts";
import { ByRequest } from "./by_request.ts";

/** A fault in a trace. */
export interface TracedFault {
  /** Its kind, such as "crash". */
  kind: string;
  /** Its node, unless it affects the network. */
  node: string | undefined;
  /** Its start, in ms. */
  fromMs: number;
  /** Its end, in ms; `Infinity` if the trace ends earlier. */
  untilMs: number;
}

/** A message in a trace. */
export interface TracedMessage {
  /** Its number in the trace. */
  m: number;
  /** The sender's id. */
  src: string;
  /** The receiver's id. */
  dest: string;
  /** Its body. */
  body: TracedBody;
  /** The time at which it was sent, in ms. */
  sentMs: number;
  /** The time of its first arrival, in ms; `Infinity` if it never arrived. */
  arrivedMs: number;
  /** The number of copies that arrived. */
  arrivals: number;
  /** The reason for its loss, such as "partition". */
  lost?: string | undefined;
  /** The partition or crash that caused its loss. */
  fault?: TracedFault | undefined;
  /** The number of the last message that its sender had received. */
  after: number | undefined;
  /** The number of its first reply. */
  reply?: number;
  /** The number of the request that it answers. */
  request?: number;
}

/** Clients' ids start with "c", as in Maelstrom. */
export function isClient(id: string): boolean {
  return id.startsWith("c");
}

/** Whether a message is between nodes, or between a node and a service. */
export function isInternal(
  { src, dest }: { src: string; dest: string },
): boolean {
  return !isClient(src) && !isClient(dest);
}

/** Whether a message is between two nodes. */
export function isBetweenNodes(ends: { src: string; dest: string }): boolean {
  return isInternal(ends) && !SERVICES.has(ends.src) &&
    !SERVICES.has(ends.dest);
}

/** Returns a message's type. Between nodes, it may have none. */
export function labelOf({ type }: { type?: unknown }): string {
  return typeof type === "string" ? type : "(no type)";
}

/** Returns the id of an operation's client. */
export function clientOf({ process }: HistoryEntry): string {
  return process.split(".")[0]!;
}

/** The facts about a run that its trace lacks. */
export interface RunFacts {
  history?: readonly HistoryEntry[];
  /** The nodes' ids. Without them, every id is a node's that is no client's or service's. */
  nodes?: readonly string[] | undefined;
}

/** Times are whole µs, but their differences in ms are not exact. */
const ROUNDING_MS = 0.0005;

/** Reads a trace, event by event. */
export class MessageTable {
  /** The messages, in the order of sending. */
  readonly messages: TracedMessage[] = [];
  readonly faults: TracedFault[] = [];
  /** The events "eof" and "unfinished" of programs. */
  readonly pipeEvents: TraceEvent[] = [];
  readonly #byNumber: TracedMessage[] = [];
  readonly #faultByNumber = new Map<number | undefined, TracedFault>();
  readonly #requests = new ByRequest<TracedMessage>();
  /** By receiver: the number of its last message. */
  readonly #received = new Map<string, number>();

  readonly #history: readonly HistoryEntry[];
  readonly #nodes: ReadonlySet<string> | undefined;

  constructor(
    trace: Iterable<string | TraceEvent> = [],
    { history = [], nodes }: RunFacts = {},
  ) {
    this.#history = history;
    this.#nodes = nodes && new Set(nodes);
    for (const event of trace) this.add(event);
  }

  /** Returns a message by its number. */
  at(m: number | undefined): TracedMessage | undefined {
    return m === undefined ? undefined : this.#byNumber[m];
  }

  /** Returns the message that started an operation. */
  requestOf(entry: HistoryEntry): TracedMessage | undefined {
    const client = clientOf(entry);
    const fromMs = entry.invokedAt - ROUNDING_MS;
    return this.messages.find(({ src, dest, sentMs, body }) =>
      sentMs > fromMs && src === client && dest === entry.node &&
      body.type === (entry.request ?? body).type
    );
  }

  /** Returns the first reply to an operation's request. */
  replyTo(entry: HistoryEntry): TracedMessage | undefined {
    return this.at(this.requestOf(entry)?.reply);
  }

  /** Returns the operation of a client's request, or of a reply to it. */
  operationOf(message: TracedMessage): HistoryEntry | undefined {
    const request = this.at(message.request) ?? message;
    return this.#history.find((entry) =>
      clientOf(entry) === request.src &&
      Math.abs(entry.invokedAt - request.sentMs) < 100 &&
      this.requestOf(entry) === request
    );
  }

  /** Returns a node's requests to services during an operation, if it had no other operation then, or if they have its value. */
  callsOf(entry: HistoryEntry): TracedMessage[] {
    const isDuring = (
      { node, invokedAt, completedAt }: HistoryEntry,
      { src, sentMs }: TracedMessage,
    ) =>
      src === node && invokedAt - ROUNDING_MS < sentMs &&
      sentMs < completedAt + ROUNDING_MS;
    return this.messages.filter((one) => {
      if (!SERVICES.has(one.dest) || !isDuring(entry, one)) return false;
      const hasValueOf = ({ value }: HistoryEntry) =>
        value != null && contains(one.body, value);
      const others = this.#history.filter((other) =>
        other !== entry && isDuring(other, one)
      );
      return others.length === 0 ||
        hasValueOf(entry) && !others.some(hasValueOf);
    });
  }

  roleOf(id: string): "client" | "node" | "service" {
    if (this.#nodes?.has(id)) return "node";
    return isClient(id) ? "client" : SERVICES.has(id) ? "service" : "node";
  }

  isReply({ request, body }: TracedMessage): boolean {
    return request !== undefined || Boolean(body.in_reply_to);
  }

  /** Returns a text that the copies of a message share. It has no bookkeeping. */
  contentOf({ body }: TracedMessage): string {
    return canonical({ ...body, msg_id: undefined, in_reply_to: undefined });
  }

  /** Whether a message has one of the workload's values. False if that is unclear. */
  carries({ body }: TracedMessage, value: unknown): boolean {
    return contains(body, value);
  }

  /** Returns the first arrivals that brought a set's value from its client's node to a node. None if that is unclear. */
  routeTo(node: string, value: unknown): TracedMessage[] {
    const route: TracedMessage[] = [];
    for (;;) {
      const [first] = this.messages.filter((one) =>
        one.dest === node && one.arrivals > 0 && this.carries(one, value)
      ).sort((a, b) => a.arrivedMs - b.arrivedMs);
      if (!first || route.includes(first)) return [];
      if (isClient(first.src)) return route;
      route.unshift(first);
      node = first.src;
    }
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
    if (["number", "bigint"].includes(typeof body.in_reply_to)) {
      const request = this.#requests.get(dest, src, body.in_reply_to);
      if (request) {
        request.reply ??= m;
        message.request = request.m;
      }
    } else if (isRequest(message)) {
      this.#requests.set(src, dest, body.msg_id, message);
    }
    return message;
  }
}

/** Whether a message asks for a reply. */
export function isRequest({ body }: { body: TracedBody }): boolean {
  return body.msg_id != null && body.in_reply_to == null;
}
