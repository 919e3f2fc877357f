/** A client that sends one request at a time. */
import { isDefinite } from "../../../util/errors.ts";
import type { Body, Message } from "../../../core/rpc/message.ts";
import type { SendBody } from "../../../core/node/node.ts";
import type { Facts } from "../../checkers/facts.ts";
import type { HistoryEntry, Operation } from "../../checkers/history.ts";
import type { Workload, WorkloadClient } from "../../maelstrom/workload.ts";
import {
  explainMissingReply,
  type HandledRequest,
  type Handling,
} from "./node_observer.ts";
import {
  describeLateReply,
  describeRepeatedReply,
  findFormatProblem,
  type ReplyProblem,
} from "./reply_problems.ts";
import type { Scheduler } from "../../util/scheduler.ts";

/** The environment of a {@linkcode Client}. */
export interface ClientWorld extends Scheduler {
  /** Sends a request. */
  sendRequest(message: Message): void;
  /** Returns the number of times that a node has started. */
  incarnation(node: string): number;
  /** Allocates the history index for a follow-up of a completed operation. */
  allocateFollowUpIndex(entry: HistoryEntry): number;
  /** Called twice per operation: when it is sent, and when it ends. */
  onHistoryEntry(entry: HistoryEntry, stage: "sent" | "ended"): void;
  /** Called when an entry is marked as answered after its timeout. */
  onAnsweredLate?(entry: HistoryEntry): void;
  /** Reports a node's reply that Maelstrom would not accept. */
  reportViolation(
    check: string,
    text: string,
    node: string,
    facts: Facts,
  ): void;
  /** Whether the network may deliver a reply twice. */
  readonly mayDuplicateReplies: boolean;
  /**
   * Whether to accept a reply from any node, as Maelstrom does. Otherwise only
   * the node that received the request may reply.
   */
  readonly acceptsAnySender?: boolean;
}

/** An operation, or a function that creates one from its client's state. */
export type OperationSource =
  | Operation
  | ((client: WorkloadClient) => Operation);

/** An operation that a client will send. */
export interface PlannedOperation {
  /** The operation's index in the history. */
  index: number;
  /** The operation, or a function that generates it when the client is free. */
  operation: OperationSource;
  /** The node to send the request to. */
  node: string;
  /** Whether the operation reads the final state at the end of the run. */
  final: boolean;
  /**
   * Whether the operation tests that the node makes progress after the faults.
   */
  probe?: boolean;
  /** For a follow-up, the index of the operation that triggered it. */
  follows?: number;
  /** The position in a chain of follow-ups, starting at 1. */
  followUpDepth?: number;
}

/**
 * The maximum number of consecutive follow-ups. Without a limit, a client would
 * never finish if each of a node's replies led to another follow-up.
 */
const MAX_FOLLOW_UP_DEPTH = 10_000;

/** A request that was sent. */
interface SentRequest {
  readonly entry: HistoryEntry;
  /** The request's type. */
  readonly type: string;
  /** The position in a chain of follow-ups; 0 for an ordinary operation. */
  readonly followUpDepth: number;
  /** The number of replies from the node. Counting stops once `isDuplicated`. */
  replyCount: number;
  /** The `msg_id` of the first reply that has one. */
  firstReplyId: number | undefined;
  /**
   * Whether the network duplicated the request, so that two replies are
   * correct.
   */
  isDuplicated: boolean;
  /**
   * The time at which the request last reached the node, in ms on the node's
   * clock.
   */
  arrivedAtMs: number | undefined;
  /**
   * Whether the node has called `reply`. The network may still lose that reply.
   */
  hasNodeReplied: boolean;
  /** The reason why the request may get no reply, if known. */
  noReplyReason: string | undefined;
}

/** Timeouts of a client, in ms. */
export interface ClientTimeouts {
  /** The time that the client waits for each reply. */
  requestMs: number;
  /**
   * The time limit for a node to send its reply. A later reply is a violation,
   * because Maelstrom has removed the client by then.
   */
  replyMs: number;
}

/**
 * A client that waits for each reply before it sends the next request. After a
 * timeout, an indefinite error or a malformed reply, the result of the
 * operation is unknown. The client then continues under a new process name, as
 * a Jepsen client does.
 *
 * An operation ends as "ok", as "fail" if it certainly had no effect, or as
 * "info" if it may have had one. The workload may react to the result with
 * further operations, called "follow-ups", which the client sends next.
 */
export class Client {
  /** The client's id, such as "c1". */
  readonly id: string;
  /**
   * Times out the request in flight. This is a field so that the simulation can
   * identify the callback in its event queue.
   */
  readonly timeoutEvent: () => void = () => {
    if (this.#inFlight !== undefined) this.#timeOut(this.#inFlight);
  };
  readonly #world: ClientWorld;
  readonly #workload: Workload;
  readonly #timeouts: ClientTimeouts;
  readonly #queue: PlannedOperation[] = [];
  /** The operations that have ended, oldest first. */
  readonly #history: HistoryEntry[] = [];
  /** The request in flight, if any. */
  #inFlight: SentRequest | undefined;
  #gaveUp = false;
  /**
   * All sent requests, by `msg_id`. Ended requests stay, so that the client can
   * recognize late and repeated replies.
   */
  readonly #sentRequests: Map<number, SentRequest> = new Map();
  #cancelTimeout: () => void = () => {};
  #isStarted = false;
  #lastMsgId = 0;
  /** The suffix of the process name in the history, as in "c1.0". */
  #processNumber = 0;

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

  /** The operation in flight, if any. */
  get current(): HistoryEntry | undefined {
    return this.#inFlight?.entry;
  }

  /** Whether the latest request has timed out. */
  get gaveUp(): boolean {
    return this.#gaveUp;
  }

  /** Whether the client is waiting for a reply. */
  get isBusy(): boolean {
    return this.#inFlight !== undefined;
  }

  /** Whether all of the client's operations have ended. */
  get isDone(): boolean {
    return !this.isBusy && this.#queue.length === 0;
  }

  /** Starts to send requests. */
  start(): void {
    this.#isStarted = true;
    this.#sendNext();
  }

  /**
   * Queues an operation. It is sent once the client has started and all earlier
   * operations have ended.
   */
  enqueue(planned: PlannedOperation): void {
    this.#queue.push(planned);
    if (this.#isStarted && !this.isBusy) this.#sendNext();
  }

  /**
   * Called when the network duplicates a request. The node may then reply
   * twice.
   */
  onRequestDuplicated({ body }: Message): void {
    const request = this.#findRequest(body.msg_id);
    if (request) request.isDuplicated = true;
  }

  /**
   * Called when a request has reached its node.
   *
   * @param arrivedAtMs The time, in ms on the node's clock.
   */
  onRequestArrived({ body }: Message, arrivedAtMs: number): void {
    const request = this.#findRequest(body.msg_id);
    if (request) request.arrivedAtMs = arrivedAtMs;
  }

  /**
   * Reports a violation if a reply was sent too late. Maelstrom removes clients
   * that have timed out, and stops reading the output of a node that sends one
   * of them a message. Only the time at the node counts, as Maelstrom's clients
   * have no latency.
   *
   * @param sentAtMs The time at which the node sent the reply, in ms on the
   *   node's clock.
   */
  checkReplyTime({ src, body }: Message, sentAtMs: number): void {
    const request = this.#findRequest(body.in_reply_to);
    if (request?.arrivedAtMs === undefined) return;
    const isFromAskedNode = src === request.entry.node;
    if (!isFromAskedNode) return;
    const { replyMs } = this.#timeouts;
    const tookMs = sentAtMs - request.arrivedAtMs;
    if (tookMs <= replyMs) return;
    this.#report(request, describeLateReply(request, tookMs, replyMs));
  }

  /**
   * Called when the handler of a request has returned nothing, or the node has
   * called `reply`.
   */
  onRequestHandled(handled: HandledRequest, handling: Handling): void {
    const request = this.#findRequest(handled.msgId);
    if (request === undefined) return;
    if (handling === "replied") request.hasNodeReplied = true;
    else request.noReplyReason ??= explainMissingReply(handled);
  }

  /**
   * Receives a message. Only the reply to the current request ends an
   * operation.
   */
  receive({ src, body }: Message): void {
    const request = this.#findRequest(body.in_reply_to);
    if (request === undefined) return;
    const { entry } = request;
    const isFromAskedNode = src === entry.node;
    if (isFromAskedNode) this.#checkAnsweredOnce(request, body);
    if (entry.unanswered) {
      entry.isAnsweredLate = true;
      this.#world.onAnsweredLate?.(entry);
    }
    if (request !== this.#inFlight) return;
    if (!isFromAskedNode && !this.#world.acceptsAnySender) return;
    if (body.type === "error") this.#handleError(request, body);
    else this.#handleResult(request, body);
  }

  #findRequest(msgId: number | undefined): SentRequest | undefined {
    return msgId === undefined ? undefined : this.#sentRequests.get(msgId);
  }

  /**
   * Counts a reply, and reports a violation if the node has replied twice.
   * Duplicates that the network created don't count.
   */
  #checkAnsweredOnce(request: SentRequest, reply: Body): void {
    if (request.isDuplicated) return;
    request.replyCount++;
    request.firstReplyId ??= reply.msg_id;
    // A copy from the network repeats the `msg_id`; a second reply has a new one.
    // Replies without ids can't be told apart, so they count as copies.
    const isNetworkDuplicate = this.#world.mayDuplicateReplies &&
      request.firstReplyId === reply.msg_id;
    if (request.replyCount === 1 || isNetworkDuplicate) return;
    this.#report(request, describeRepeatedReply(request));
  }

  #report({ entry }: SentRequest, { check, text, facts }: ReplyProblem): void {
    this.#world.reportViolation(check, text, entry.node, facts);
  }

  #sendNext(): void {
    const planned = this.#queue.shift();
    if (planned === undefined) return;
    const operation = typeof planned.operation === "function"
      ? planned.operation(this.#viewForWorkload(planned.node))
      : planned.operation;
    const body = this.#workload.request(operation);
    const nowUs = this.#world.nowUs();
    const entry = this.#createEntry(planned, operation, body, nowUs);
    const msgId = ++this.#lastMsgId;
    this.#gaveUp = false;
    this.#inFlight = {
      entry,
      type: body.type,
      followUpDepth: planned.followUpDepth ?? 0,
      replyCount: 0,
      firstReplyId: undefined,
      isDuplicated: false,
      arrivedAtMs: undefined,
      hasNodeReplied: false,
      noReplyReason: undefined,
    };
    this.#sentRequests.set(msgId, this.#inFlight);
    this.#world.onHistoryEntry(entry, "sent");
    const deadlineUs = nowUs + Math.round(this.#timeouts.requestMs * 1000);
    this.#cancelTimeout = this.#world.schedule(deadlineUs, this.timeoutEvent);
    this.#world.sendRequest({
      src: this.id,
      dest: planned.node,
      body: { ...body, msg_id: msgId },
    });
  }

  #createEntry(
    { index, node, final, probe, follows }: PlannedOperation,
    operation: Operation,
    request: SendBody,
    nowUs: number,
  ): HistoryEntry {
    const entry: HistoryEntry = {
      ...operation,
      index,
      process: `${this.id}.${this.#processNumber}`,
      node,
      request,
      invokedAt: nowUs / 1000,
      // Unless its result becomes known, the operation may take effect at any time.
      completedAt: Infinity,
      status: "info",
      final,
      incarnation: this.#world.incarnation(node),
    };
    if (probe) entry.probe = true;
    if (follows !== undefined) entry.follows = follows;
    return entry;
  }

  #viewForWorkload(node: string): WorkloadClient {
    return { id: this.id, node, history: this.#history };
  }

  #handleResult(request: SentRequest, body: Body): void {
    const { entry } = request;
    const problem = findFormatProblem(request, body, this.#workload);
    if (problem !== undefined) {
      this.#report(request, problem);
      entry.error = problem.text;
      return this.#endOperation(request, "info");
    }
    entry.result = this.#workload.result
      ? this.#workload.result(entry, body)
      : body["value"];
    this.#endOperation(request, "ok");
  }

  #handleError(request: SentRequest, body: Body): void {
    const { entry } = request;
    // The details are the fields that the node added to a standard error.
    const { type: _type, msg_id: _id, in_reply_to: _to, ...error } = body;
    const { code, text, ...details } = error;
    const codeText = code === undefined
      ? "an error without a 'code'"
      : `${code}`;
    entry.error = text === undefined ? codeText : `${codeText}: ${text}`;
    if (typeof code === "number") entry.code = code;
    if (Object.keys(details).length > 0) entry.details = details;
    const hadNoEffect = typeof code === "number" && isDefinite(code);
    this.#endOperation(request, hadNoEffect ? "fail" : "info");
  }

  #timeOut(request: SentRequest): void {
    const { entry, noReplyReason, hasNodeReplied } = request;
    const isHandlerAtFault = noReplyReason !== undefined && !hasNodeReplied;
    if (isHandlerAtFault) {
      entry.error = `no reply: ${noReplyReason}`;
      entry.unanswered = "empty-handler";
    } else {
      entry.error = "no reply";
      entry.unanswered = "timeout";
    }
    this.#gaveUp = true;
    this.#endOperation(request, "info");
  }

  #endOperation(
    { entry, followUpDepth }: SentRequest,
    status: HistoryEntry["status"],
  ): void {
    this.#cancelTimeout();
    this.#inFlight = undefined;
    entry.status = status;
    // After a restart, either incarnation may have executed the operation.
    if (this.#world.incarnation(entry.node) !== entry.incarnation) {
      entry.incarnation = undefined;
    }
    const isResultUnknown = status === "info";
    if (isResultUnknown) this.#processNumber++;
    else entry.completedAt = this.#world.nowUs() / 1000;
    this.#history.push(entry);
    if (followUpDepth < MAX_FOLLOW_UP_DEPTH) {
      this.#planFollowUps(entry, followUpDepth + 1);
    }
    this.#world.onHistoryEntry(entry, "ended"); // may call `enqueue`, which sends the next request
    if (!this.isBusy) this.#sendNext();
  }

  /**
   * Queues the follow-ups of an operation ahead of all other waiting
   * operations.
   */
  #planFollowUps(entry: HistoryEntry, followUpDepth: number): void {
    if (this.#workload.followUp === undefined) return;
    const { index, node, final, probe = false } = entry;
    const operations = this.#workload.followUp(
      entry,
      this.#viewForWorkload(node),
    );
    const planned = operations.map((operation): PlannedOperation => ({
      index: this.#world.allocateFollowUpIndex(entry),
      operation,
      node,
      final,
      probe,
      follows: index,
      followUpDepth,
    }));
    this.#queue.unshift(...planned);
  }
}
