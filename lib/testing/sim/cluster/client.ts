/** A client that sends one request at a time. */
import { isDefinite } from "../../../util/errors.ts";
import type { Body, Message } from "../../../core/rpc/message.ts";
import { malformedReply } from "../../maelstrom/reply_schema.ts";
import type { Facts } from "../../checkers/facts.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import type { Workload, WorkloadClient } from "../../maelstrom/workload.ts";
import { type HandledRequest, silenceOf } from "./observed_node.ts";
import type { Scheduler } from "../../../util/scheduler.ts";

/** The environment of a {@linkcode Client}. */
export interface ClientWorld extends Scheduler {
  /** Sends a request. */
  request(message: Message): void;
  /** Returns the number of times that a node has started. */
  incarnation(node: string): number;
  /** Returns the number of a new operation that follows up a completed one. */
  numberFollowUp(entry: HistoryEntry): number;
  /** Called when an operation was sent, and when it has ended. */
  recorded(entry: HistoryEntry): void;
  /** Reports a node's reply that Maelstrom would not accept. */
  violated(check: string, text: string, node: string, facts: Facts): void;
  /** Whether the network may deliver a reply twice. */
  readonly mayRepeat: boolean;
  /** Whether a reply may come from another node than the one that was asked, as in Maelstrom. */
  readonly acceptsAnySender?: boolean;
}

/** An operation that a client will send. */
export interface PlannedOperation {
  /** Its number. */
  index: number;
  /** The operation, or a function that generates it when the client is free. */
  operation: Operation | ((client: WorkloadClient) => Operation);
  /** The node that receives it. */
  node: string;
  /** Whether it is a final operation: see the workload's `final`. */
  final: boolean;
  /** Whether it is a probe after the faults: see the workload's `probe`. */
  probe?: boolean;
  /** The number of the operation that it follows up. */
  follows?: number;
  /** The number of follow-ups before it, and itself. */
  chain?: number;
}

/** The maximum number of consecutive follow-ups. A node that always has more to say must not occupy a client forever. */
const MAX_CHAIN = 10_000;

/** A request that was sent. */
interface SentRequest {
  entry: HistoryEntry;
  node: string;
  index: number;
  /** The request's type. */
  type: string;
  /** The number of replies. */
  answers: number;
  /** The `msg_id` of the first reply that has one. */
  answer: number | undefined;
  /** Whether the network duplicated the request, so that two replies are correct. */
  twice: boolean;
  /** The time at which it last reached the node, in ms on the node's clock. */
  arrivedAt: number;
}

/** Timeouts of a client, in ms. */
export interface ClientTimeouts {
  /** The timeout of its requests. */
  requestMs: number;
  /** The time after which Maelstrom has removed the client, so that a node must not reply. */
  replyMs: number;
}

/**
 * A client that waits for each reply before it sends the next request. After a
 * timeout, the result of the operation is unknown. The client then continues
 * under another process name, like Jepsen's.
 */
export class Client {
  /** The client's id, such as "c1". */
  readonly id: string;
  /** The event of its timeout. */
  readonly timeoutEvent: () => void = () => {
    const entry = this.#current!;
    entry.error = `no reply${this.#silence ? `: ${this.#silence}` : ""}`;
    entry.unanswered = this.#silence ? "empty-handler" : "timeout";
    this.#gaveUp = true;
    this.#end(entry, "info");
  };
  readonly #world: ClientWorld;
  readonly #workload: Workload;
  readonly #timeouts: ClientTimeouts;
  readonly #waiting: PlannedOperation[] = [];
  readonly #history: HistoryEntry[] = [];
  #current: HistoryEntry | undefined;
  #gaveUp = false;
  /** The `chain` of the current operation. */
  #chain = 0;
  /** The reason why the current request may get no reply, if known; "" if the node has replied. */
  #silence: string | undefined;
  /** The requests that were sent, by `msg_id`. */
  readonly #asked: Map<number, SentRequest> = new Map();
  #cancelTimeout: () => void = () => {};
  #started = false;
  #msgId = 0;
  #process = 0;

  /** Creates a client. It sends requests once it has been started. */
  constructor(
    id: string,
    world: ClientWorld,
    workload: Workload,
    timeouts: ClientTimeouts,
  ) {
    this.id = id;
    this.#world = world;
    this.#workload = workload;
    this.#timeouts = timeouts;
  }

  /** The operation that it waits for; `undefined` if there is none. */
  get current(): HistoryEntry | undefined {
    return this.#current;
  }

  /** Whether its latest request has timed out. */
  get gaveUp(): boolean {
    return this.#gaveUp;
  }

  /** Whether it waits for a reply. */
  get busy(): boolean {
    return this.#current !== undefined;
  }

  /** Starts to send requests. */
  start(): void {
    this.#started = true;
    this.#next();
  }

  /** Adds an operation. It is sent once the client has started and all earlier operations have ended. */
  ask(planned: PlannedOperation): void {
    this.#waiting.push(planned);
    if (this.#started && this.#current === undefined) this.#next();
  }

  /** Called when the network duplicates a request. The node may then reply twice. */
  doubled(msgId: number): void {
    const asked = this.#asked.get(msgId);
    if (asked) asked.twice = true; // otherwise an intervention sent it
  }

  /**
   * Called when a request has reached its node.
   *
   * @param at The time, in ms on the node's clock.
   */
  arrived(msgId: number, at: number): void {
    const asked = this.#asked.get(msgId);
    if (asked) asked.arrivedAt = at;
  }

  /**
   * Checks the time of a reply. Maelstrom removes clients that have timed out,
   * and stops reading the output of a node that sends one of them a message.
   * Only the time at the node counts, as Maelstrom's clients have no latency.
   *
   * @param sentAt The time at which the node sent it, in ms on the node's clock.
   */
  checkTime({ src, body }: Message, sentAt: number): void {
    const asked = this.#asked.get(body.in_reply_to!);
    if (asked === undefined || asked.node !== src) return;
    const { replyMs } = this.#timeouts;
    const tookMs = sentAt - asked.arrivedAt;
    if (!(tookMs > replyMs)) return;
    const text =
      `${src} replied to operation ${asked.index}, "${asked.type}", after ${
        Math.round(tookMs)
      } ms, which is ${
        Math.ceil(tookMs - replyMs)
      } ms after the client's timeout: Maelstrom then ignores all further output of ${src}; send no reply later than ${replyMs} ms after the request`;
    this.#world.violated("late-reply", text, src, {
      kind: "overdue-reply",
      operations: [asked.index],
      type: asked.type,
    });
  }

  /**
   * Called when the handler of a request has returned nothing, or the node has replied by other means.
   *
   * @param replies Whether the node has replied.
   */
  handled(request: HandledRequest, replies: boolean): void {
    if (request.msgId !== this.#msgId) return;
    if (replies) this.#silence = "";
    else this.#silence ??= silenceOf(request);
  }

  /**
   * Receives a message.
   *
   * @param message The reply that it waits for. Other messages are ignored.
   */
  receive(message: Message): void {
    const entry = this.#current;
    const { body } = message;
    this.#checkOnce(message);
    const asked = this.#asked.get(body.in_reply_to!)?.entry;
    if (asked?.unanswered) asked.isAnsweredLate = true;
    if (
      entry === undefined || body.in_reply_to !== this.#msgId ||
      (message.src !== entry.node && !this.#world.acceptsAnySender)
    ) return;
    if (body.type === "error") return this.#failed(entry, body);
    const problem = this.#problemWith(entry, body);
    if (problem !== undefined) {
      entry.error = problem;
      return this.#end(entry, "info");
    }
    entry.result = this.#workload.result
      ? this.#workload.result(entry, body)
      : body["value"];
    this.#end(entry, "ok");
  }

  /** The network may repeat a reply, but a node must not send two. */
  #checkOnce({ src, body }: Message): void {
    const asked = this.#asked.get(body.in_reply_to!);
    if (asked === undefined || asked.node !== src || asked.twice) return;
    asked.answer ??= body.msg_id;
    const isRepeated = this.#world.mayRepeat && asked.answer === body.msg_id;
    if (asked.answers++ === 0 || isRepeated) return;
    const { index, node, type } = asked;
    const text = `${node} replied to operation ${index} more than once`;
    this.#world.violated("answered-once", text, node, {
      kind: "repeated-reply",
      operations: [index],
      type,
    });
  }

  /** Reports a reply that Maelstrom's clients would reject. */
  #problemWith({ node, index }: HistoryEntry, body: Body): string | undefined {
    const { type } = this.#asked.get(this.#msgId)!;
    const operations = [index];
    if (body.type !== `${type}_ok`) {
      const text =
        `${node} replied to operation ${index}, "${type}", with "${body.type}" instead of "${type}_ok"`;
      const detail = `'type' must be "${type}_ok", got "${body.type}"`;
      this.#world.violated("reply-type", text, node, {
        kind: "malformed-reply",
        operations,
        type,
        detail,
      });
      return text;
    }
    const facts = malformedReply(body, type, this.#workload.replies);
    if (facts === undefined) return undefined;
    const text =
      `${node}'s reply to operation ${index}, "${type}", is malformed: ${facts.detail}`;
    this.#world.violated("malformed-reply", text, node, {
      ...facts,
      operations,
    });
    return text;
  }

  #next(): void {
    const planned = this.#waiting.shift();
    if (planned === undefined) return;
    const { index, node, final, probe, follows, chain = 0 } = planned;
    const operation = typeof planned.operation === "function"
      ? planned.operation(this.#view(node))
      : planned.operation;
    const request = this.#workload.request(operation);
    const now = this.#world.nowUs();
    const entry: HistoryEntry = {
      ...operation,
      index,
      process: `${this.id}.${this.#process}`,
      node,
      request,
      invokedAt: now / 1000,
      completedAt: Infinity,
      status: "info",
      final,
      incarnation: this.#world.incarnation(node),
    };
    if (probe) entry.probe = true;
    if (follows !== undefined) entry.follows = follows;
    this.#current = entry;
    this.#gaveUp = false;
    this.#chain = chain;
    this.#silence = undefined;
    const msgId = ++this.#msgId;
    const { type } = request;
    this.#asked.set(msgId, {
      entry,
      node,
      index,
      type,
      answers: 0,
      answer: undefined,
      twice: false,
      arrivedAt: Infinity,
    });
    this.#world.recorded(entry);
    this.#cancelTimeout = this.#world.schedule(
      now + Math.round(this.#timeouts.requestMs * 1000),
      this.timeoutEvent,
    );
    this.#world.request({
      src: this.id,
      dest: node,
      body: { ...request, msg_id: msgId },
    });
  }

  #view(node: string): WorkloadClient {
    return { id: this.id, node, history: this.#history };
  }

  #failed(entry: HistoryEntry, body: Body): void {
    const { type: _, msg_id: __, in_reply_to: ___, code, text, ...details } =
      body;
    const name = code === undefined ? "an error without a 'code'" : `${code}`;
    entry.error = text === undefined ? name : `${name}: ${text}`;
    if (typeof code === "number") entry.code = code;
    if (Object.keys(details).length > 0) entry.details = details;
    const isCertain = typeof code === "number" && isDefinite(code);
    this.#end(entry, isCertain ? "fail" : "info");
  }

  #end(entry: HistoryEntry, status: HistoryEntry["status"]): void {
    this.#cancelTimeout();
    this.#current = undefined;
    entry.status = status;
    if (this.#world.incarnation(entry.node) !== entry.incarnation) {
      entry.incarnation = undefined;
    }
    if (status === "info") this.#process++;
    else entry.completedAt = this.#world.nowUs() / 1000;
    this.#history.push(entry);
    this.#followUp(entry);
    this.#world.recorded(entry);
    if (this.#current === undefined) this.#next();
  }

  /** Plans the follow-ups of an operation. */
  #followUp(entry: HistoryEntry): void {
    const { index, node, final, probe } = entry;
    const chain = this.#chain + 1;
    if (this.#workload.followUp === undefined || chain > MAX_CHAIN) return;
    const operations = this.#workload.followUp(entry, this.#view(node));
    const planned = operations.map((operation): PlannedOperation => ({
      index: this.#world.numberFollowUp(entry),
      operation,
      node,
      final,
      follows: index,
      chain,
      ...probe ? { probe } : {},
    }));
    this.#waiting.unshift(...planned);
  }
}
