/** The messages and faults of a trace, linked to each other. */
import { parseJson } from "../../../util/json.ts";
import { SERVICES } from "../../../core/node/services.ts";
import type { DataKind } from "../../checkers/data_kind.ts";
import { countRequests, type HistoryEntry } from "../../checkers/history.ts";
import type { TracedBody, TraceEvent } from "../../trace/event.ts";
import {
  type DeliveryEvent,
  type FaultEvent,
  type HealEvent,
  isEvent,
  type SendEvent,
} from "../../trace/known_event.ts";
import { type ClientRequests, matchClientRequests } from "./client_requests.ts";
import {
  findAcknowledgementTypes,
  findTypesWithoutIds,
} from "./conventions.ts";
import {
  asksForReply,
  isNonZeroId,
  isReplyLike,
  Linker,
  mayAnswer,
} from "./linker.ts";
import {
  isClient,
  isInternal,
  isLost,
  type TracedFault,
  type TracedMessage,
} from "./message.ts";
import { isAtOrBefore } from "./timing.ts";

/** Information about a run that its trace doesn't contain. */
export interface RunFacts {
  /** The clients' operations. */
  history?: readonly HistoryEntry[];
  /** The kind of the workload's data. Without one, the names of operations mean nothing. */
  dataKind?: DataKind | undefined;
  /**
   * The nodes' ids. By default, all ids that belong to neither a client nor a
   * Maelstrom service.
   */
  nodes?: readonly string[] | undefined;
  /**
   * The total number of messages that involve no client. Set this if the trace
   * may be incomplete. A total of 0 counts as unknown.
   */
  messagesBetweenNodes?: number;
  /**
   * The message number from which the trace is complete. Before that message,
   * only client requests were recorded. Defaults to 0.
   */
  completeFromMessage?: number;
}

/**
 * The events that report that a program's input was closed, that it exited, or
 * that it left a line of output unfinished.
 */
const PIPE_EVENT_NAMES: readonly string[] = ["eof", "exit", "unfinished"];

/**
 * Reads a trace, and links each reply to its request, each loss to its fault,
 * and each client's request to its operation.
 *
 * Replies and losses are linked as events are added. Everything else is
 * computed on first use and then cached, so the trace must be complete by then.
 */
export class Links {
  /** All messages, in the order of sending. */
  readonly messages: TracedMessage[] = [];
  /** The messages that involve no client, only nodes and services. */
  readonly internal: TracedMessage[] = [];
  /** The ids of the senders and receivers of internal messages. */
  readonly internalIds: Set<string> = new Set();
  readonly history: readonly HistoryEntry[];
  readonly dataKind: DataKind | undefined;
  readonly facts: RunFacts;
  readonly faults: TracedFault[] = [];
  /** The "eof", "exit" and "unfinished" events. Simulations have none. */
  readonly pipeEvents: TraceEvent[] = [];
  readonly #nodes: ReadonlySet<string> | undefined;
  readonly #messageByNumber: TracedMessage[] = [];
  readonly #faultByNumber = new Map<number, TracedFault>();
  readonly #linker = new Linker<TracedMessage>();
  /** The message number of the latest arrival at each receiver. */
  readonly #lastReceived = new Map<string, number>();
  #clientRequests: ClientRequests | undefined;
  #acknowledgementTypes: Set<string> | undefined;
  #typesWithoutIds: Set<string> | undefined;

  constructor(trace: Iterable<string | TraceEvent> = [], facts: RunFacts = {}) {
    this.facts = facts;
    this.#nodes = facts.nodes ? new Set(facts.nodes) : undefined;
    this.history = facts.history ?? [];
    this.dataKind = facts.dataKind;
    for (const event of trace) this.add(event);
  }

  /** The number of internal messages per client request; 0 without requests. */
  get messagesPerRequest(): number {
    const { messagesBetweenNodes } = this.facts;
    const isTotalKnown = messagesBetweenNodes !== undefined &&
      messagesBetweenNodes > 0;
    if (isTotalKnown) return this.#divideByRequestCount(messagesBetweenNodes);
    // The trace may end early, and later requests would lower the ratio.
    const traceEndMs = this.messages.at(-1)?.sentMs ?? 0;
    return this.#divideByRequestCount(this.internal.length, traceEndMs);
  }

  /**
   * Divides by the number of client requests in the history up to `untilMs`.
   * Without a history, counts all client requests in the trace.
   */
  #divideByRequestCount(messageCount: number, untilMs = Infinity): number {
    const operations = this.facts.history?.filter(({ invokedAt }) =>
      isAtOrBefore(invokedAt, untilMs)
    );
    const requestCount = operations
      ? countRequests(operations)
      : this.messages.filter(({ src }) => isClient(src)).length;
    return requestCount === 0 ? 0 : messageCount / requestCount;
  }

  /** Returns a message by its number. */
  at(messageNumber: number | undefined): TracedMessage | undefined {
    if (messageNumber === undefined) return undefined;
    return this.#messageByNumber[messageNumber];
  }

  /** Returns the message that started an operation. */
  requestOf(operation: HistoryEntry): TracedMessage | undefined {
    return this.#getClientRequests().requestByIndex.get(operation.index);
  }

  /** Returns the first reply to an operation's request, which may come from any node. */
  replyTo(operation: HistoryEntry): TracedMessage | undefined {
    const { operationByOtherReply } = this.#getClientRequests();
    return this.at(this.requestOf(operation)?.reply) ??
      [...operationByOtherReply].find(([, other]) =>
        other.index === operation.index
      )?.[0];
  }

  /** Returns the operation of a client's request, or of a reply to it. */
  operationOf(message: TracedMessage): HistoryEntry | undefined {
    const request = this.at(message.request) ?? message;
    const { operationByRequest, operationByOtherReply } = this
      .#getClientRequests();
    return operationByRequest.get(request) ??
      operationByOtherReply.get(message);
  }

  #getClientRequests(): ClientRequests {
    this.#clientRequests ??= matchClientRequests(this.messages, this.history);
    return this.#clientRequests;
  }

  /** Returns whether `id` belongs to a client, a node or a service. */
  roleOf(id: string): "client" | "node" | "service" {
    if (isClient(id)) return "client";
    const isNode = this.#nodes?.has(id) ?? !SERVICES.has(id);
    return isNode ? "node" : "service";
  }

  /**
   * Whether a message asks for a reply. Unlike `asksForReply`, this ignores the
   * zero `msg_id` of an internal message whose type doesn't use ids.
   */
  isRequest(message: TracedMessage): boolean {
    if (!asksForReply(message)) return false;
    if (isNonZeroId(message.body.msg_id) || !isInternal(message)) return true;
    // Nodes written in Go serialize an unset id as 0.
    this.#typesWithoutIds ??= findTypesWithoutIds(this.internal);
    return !this.#typesWithoutIds.has(message.body.type);
  }

  /**
   * Whether a message is a reply, has a reply type, or has a type that nodes
   * only send in response to a peer's message.
   */
  isAcknowledgement(message: TracedMessage): boolean {
    if (isReplyLike(message)) return true;
    this.#acknowledgementTypes ??= findAcknowledgementTypes(this.internal);
    return this.#acknowledgementTypes.has(message.body.type);
  }

  /** Returns the body of a request's first reply, if that is an error. */
  errorOf({ reply }: TracedMessage): TracedBody | undefined {
    const body = this.at(reply)?.body;
    return body?.type === "error" ? body : undefined;
  }

  /**
   * Whether a fault, such as a crash or a pause, affected a node between
   * `fromMs` and `untilMs`, exclusive.
   */
  hadFault(node: string, fromMs: number, untilMs: number = Infinity): boolean {
    const overlapsPeriod = (fault: TracedFault) =>
      fault.fromMs < untilMs && fault.untilMs > fromMs;
    return this.faults.some((fault) =>
      fault.node === node && overlapsPeriod(fault)
    );
  }

  /** Returns a node's first crash from `fromMs` to `untilMs`, inclusive. */
  findCrash(
    node: string,
    fromMs: number,
    untilMs: number,
  ): TracedFault | undefined {
    const startsInPeriod = (fault: TracedFault) =>
      fromMs <= fault.fromMs && fault.fromMs <= untilMs;
    return this.faults.find((fault) =>
      fault.kind === "crash" && fault.node === node && startsInPeriod(fault)
    );
  }

  /**
   * Adds the next event, parsed or as a JSON line. Returns the new message if
   * the event is a "send".
   */
  add(eventOrJson: string | TraceEvent): TracedMessage | undefined {
    const event: TraceEvent = typeof eventOrJson === "string"
      ? parseJson(eventOrJson)
      : eventOrJson;
    if (isEvent(event, "send")) return this.#addMessage(event);
    if (isEvent(event, "recv")) this.#addArrival(event);
    else if (isEvent(event, "lost")) this.#addLoss(event);
    else if (isEvent(event, "fault")) this.#startFault(event);
    else if (isEvent(event, "heal")) this.#endFault(event);
    else if (PIPE_EVENT_NAMES.includes(event.e)) this.pipeEvents.push(event);
    return undefined;
  }

  #addMessage({ t: sentMs, m, src, dest, body }: SendEvent): TracedMessage {
    const message: TracedMessage = {
      m,
      src,
      dest,
      body,
      sentMs,
      arrivedMs: Infinity,
      arrivals: 0,
      after: this.#lastReceived.get(src),
    };
    this.messages.push(message);
    this.#messageByNumber[m] = message;
    if (isInternal(message)) {
      this.internal.push(message);
      this.internalIds.add(src).add(dest);
    }
    // The second argument is the value that the linker returns for a reply.
    const request = this.#linker.add(message, message);
    if (request && mayAnswer(message, { isRequestLost: isLost(request) })) {
      request.reply ??= m;
      message.request = request.m;
    }
    return message;
  }

  #addArrival({ t: arrivedMs, m: messageNumber }: DeliveryEvent): void {
    const message = this.at(messageNumber);
    if (message === undefined) return;
    if (message.arrivals === 0) message.arrivedMs = arrivedMs;
    else (message.againMs ??= []).push(arrivedMs);
    message.arrivals++;
    this.#lastReceived.set(message.dest, messageNumber);
  }

  #addLoss(loss: DeliveryEvent): void {
    const message = this.at(loss.m);
    if (message === undefined) return;
    message.lost = loss.why;
    message.fault = this.faults.findLast((fault) =>
      explainsLoss(fault, loss, message.dest)
    );
  }

  #startFault(event: FaultEvent): void {
    const { t: fromMs, kind, node } = event;
    const fault = { kind, node, fromMs, untilMs: Infinity };
    this.faults.push(fault);
    this.#faultByNumber.set(event.fault, fault);
  }

  #endFault(event: HealEvent): void {
    const fault = this.#faultByNumber.get(event.fault);
    if (fault) fault.untilMs = event.t;
  }
}

/**
 * Whether a fault could have caused the loss of a message. The reason for a
 * loss names the kind of fault, except that "down" stands for the receiver's
 * crash.
 */
function explainsLoss(
  fault: TracedFault,
  loss: DeliveryEvent,
  receiver: string,
): boolean {
  const { t: lostMs, why: reason } = loss;
  if (fault.untilMs < lostMs) return false;
  if (reason === "down") {
    return fault.kind === "crash" && fault.node === receiver;
  }
  return fault.kind === reason;
}
