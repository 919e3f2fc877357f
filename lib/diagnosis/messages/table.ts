/** The messages and faults of a trace, linked to each other. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { SERVICES } from "../../node/reply_limits.ts";
import type { TracedBody, TraceEvent } from "../../sim/trace/event.ts";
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

/** Reads a trace, event by event. */
export class Traffic {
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

  constructor(trace: Iterable<string | TraceEvent> = []) {
    for (const event of trace) this.add(event);
  }

  /** Returns a message by its number. */
  at(m: number | undefined): TracedMessage | undefined {
    return m === undefined ? undefined : this.#byNumber[m];
  }

  /** Returns the message that started an operation. */
  requestOf(entry: HistoryEntry): TracedMessage | undefined {
    const client = clientOf(entry);
    const fromMs = entry.invokedAt - 0.0005; // times are whole µs
    return this.messages.find(({ src, dest, sentMs, body }) =>
      sentMs > fromMs && src === client && dest === entry.node &&
      body.type === (entry.request ?? body).type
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
    } else if (e === "eof" || e === "unfinished") this.pipeEvents.push(event);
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
