/** Initializes the nodes before the clients start. */
import { ErrorCode } from "../../../util/errors.ts";
import type { Facts } from "../../checkers/facts.ts";
import type { Message } from "../../../core/rpc/message.ts";
import type { LaunchInfo } from "../../../core/node/init.ts";
import type { SendBody } from "../../../core/node/node.ts";
import { SET_UP_CLIENT } from "../../maelstrom/clients.ts";
import { NodeMap } from "./node_map.ts";
import {
  explainMissingReply,
  type HandledRequest,
  type Handling,
} from "./node_observer.ts";

/** The `msg_id` of a client's only request. */
const MSG_ID = 1;

/** The timeout of each set-up request. It equals Maelstrom's for `init`. */
const REQUEST_TIMEOUT_US = 10_000_000;

/** The environment of a {@linkcode SetUp}. */
export interface SetUpWorld {
  /** Sends a request. The network must not drop it. */
  sendRequest(message: Message): void;
  /** Called once all nodes have answered all their set-up requests. */
  onReady(): void;
  /** Called when a node replies with an error or the wrong type. */
  onFailure(text: string, node: string, facts: Facts): void;
  /** Calls `fn` after `delayUs` µs, and returns a function that cancels the call. */
  scheduleAfter(delayUs: number, fn: () => void): () => void;
  /** Whether a node's process has been paused since it last started. */
  wasPaused(node: string): boolean;
}

/** The progress of a node. */
interface Progress {
  readonly node: string;
  /** The requests that the node must answer, in order. */
  readonly requests: readonly SendBody[];
  /**
   * The number of requests that the node has answered since it last started,
   * including any that a restarted node skips.
   */
  answeredCount: number;
  /** Whether the node has ever completed its set-up. */
  wasSetUp: boolean;
  /** The client that has sent the latest request. */
  latestClient?: string;
  /** The reason why the node may never reply, if known. */
  noReplyReason?: string | undefined;
  /** Cancels the timer that repeats the latest request. */
  cancelRetry?: () => void;
}

function hasAnsweredInit({ answeredCount }: Progress): boolean {
  return answeredCount > 0;
}

function hasAnsweredAll({ requests, answeredCount }: Progress): boolean {
  return answeredCount === requests.length;
}

function unansweredRequest(progress: Progress): SendBody | undefined {
  return progress.requests[progress.answeredCount];
}

/**
 * Sets nodes up as Maelstrom does. Each node gets `init`. Once all have
 * answered, each gets the workload's request, such as `topology`. Once all have
 * answered that, the workload's clients begin. Each request comes from a new
 * client, whose first `msg_id` is 1.
 *
 * A node that restarts after completing its set-up gets only `init` again. If
 * it doesn't reply in time, the request has expired, so a new `init` is sent.
 * Until a node has completed its set-up once, a request is retried only if the
 * node was paused, because Maelstrom gives up on a node that is simply too slow.
 *
 * Promise: Nodes answer `init` and `topology`.
 * Source: docs/nodes/testing.md#checks
 */
export class SetUp {
  readonly #world: SetUpWorld;
  readonly #progressByNode = new NodeMap<Progress>();
  #clientCount = 0;
  #haveAllAnsweredInit = false;
  #isComplete = false;

  /**
   * Creates the set-up of nodes that have not started yet.
   *
   * @param workloadRequest The workload's request to each node, if there is one.
   * @param launch Additional fields of `init`.
   */
  constructor(
    world: SetUpWorld,
    nodeIds: readonly string[],
    workloadRequest: SendBody | undefined,
    launch: LaunchInfo,
  ) {
    this.#world = world;
    for (const node of nodeIds) {
      const init = {
        type: "init",
        node_id: node,
        node_ids: nodeIds,
        ...launch,
      };
      const requests = workloadRequest === undefined
        ? [init]
        : [init, workloadRequest];
      this.#progressByNode.set(node, {
        node,
        requests,
        answeredCount: 0,
        wasSetUp: false,
      });
    }
  }

  /**
   * Whether the cluster has been set up, and the given node has answered its
   * set-up requests since it last started.
   */
  isReady(node: string): boolean {
    return this.#isComplete &&
      hasAnsweredAll(this.#progressByNode.require(node));
  }

  /** Describes a node's first unanswered request, even if it is still unsent. */
  describeMissingReply(node: string): string | undefined {
    const progress = this.#progressByNode.require(node);
    const request = unansweredRequest(progress);
    if (request === undefined) return undefined;
    const text = `${node} has not replied to "${request.type}"`;
    return progress.noReplyReason === undefined
      ? text
      : `${text}: ${progress.noReplyReason}`;
  }

  /**
   * Called when a node's handler has returned nothing, or the node has called
   * `reply`.
   */
  onRequestHandled(
    node: string,
    request: HandledRequest,
    handling: Handling,
  ): void {
    const progress = this.#progressByNode.require(node);
    if (request.src !== progress.latestClient) return;
    progress.noReplyReason = handling === "replied"
      ? undefined
      : explainMissingReply(request);
  }

  /** Sends `init` to a node whose process has just started. */
  onProcessStart(node: string): void {
    const progress = this.#progressByNode.require(node);
    progress.answeredCount = 0;
    this.#sendNext(progress);
  }

  /**
   * Receives the reply to a node's latest request. Other messages are ignored.
   */
  receive(message: Message): void {
    const { src, dest, body } = message;
    const progress = this.#progressByNode.get(src);
    if (progress === undefined) return;
    const answersLatestRequest = dest === progress.latestClient &&
      body.in_reply_to === MSG_ID;
    if (!answersLatestRequest) return;
    const type = unansweredRequest(progress)?.type;
    if (type === undefined) return;
    if (body.type === `${type}_ok`) this.#advance(progress);
    else if (body.type === "error") this.#reportError(message, type);
    else this.#reportWrongType(message, type);
  }

  /**
   * Records a node's reply, and sends any requests that the reply unblocks.
   * Notifies the world once all nodes are set up.
   */
  #advance(progress: Progress): void {
    // A node that was set up before its restart gets only `init`.
    if (progress.wasSetUp) progress.answeredCount = progress.requests.length;
    else progress.answeredCount++;
    progress.wasSetUp = hasAnsweredAll(progress);

    const allNodes = [...this.#progressByNode.values()];
    if (this.#haveAllAnsweredInit) {
      this.#sendNext(progress);
    } else if (allNodes.every(hasAnsweredInit)) {
      this.#haveAllAnsweredInit = true;
      // This was the last reply to `init`, for which the other nodes have
      // waited.
      for (const waiting of allNodes) this.#sendNext(waiting);
    }
    if (!this.#isComplete && allNodes.every(hasAnsweredAll)) {
      this.#isComplete = true;
      this.#world.onReady();
    }
  }

  #reportError({ src, body }: Message, type: string): void {
    const quotedType = JSON.stringify(type);
    const code = body["code"] ?? "(no code)";
    const reason = body["text"] ?? "(no text)";
    const text =
      `${src} replied to ${quotedType} with error ${code}: ${reason}`;
    if (code !== ErrorCode.notSupported) {
      return this.#world.onFailure(text, src, { kind: "no-set-up", type });
    }
    const hint =
      `This workload's nodes must reply to it, even if they don't need it: node.on(${quotedType}, () => ({}))`;
    this.#world.onFailure(`${text}. ${hint}`, src, {
      kind: "unsupported",
      type,
    });
  }

  #reportWrongType({ src, body }: Message, type: string): void {
    const text =
      `${src} replied to "${type}" with "${body.type}" instead of "${type}_ok"`;
    this.#world.onFailure(text, src, { kind: "no-set-up", type });
  }

  /**
   * Sends a node its next request from a new client, and sets the retry timer.
   * Sends nothing if no request is left.
   */
  #sendNext(progress: Progress): void {
    const { node } = progress;
    progress.cancelRetry?.();
    const request = unansweredRequest(progress);
    if (request === undefined) return;
    progress.latestClient = `${SET_UP_CLIENT}${this.#clientCount++}`;
    progress.noReplyReason = undefined;
    const body = { ...request, msg_id: MSG_ID };
    this.#world.sendRequest({ src: progress.latestClient, dest: node, body });
    progress.cancelRetry = this.#world.scheduleAfter(REQUEST_TIMEOUT_US, () => {
      const mayRetry = progress.wasSetUp || this.#world.wasPaused(node);
      if (mayRetry) this.#sendNext(progress);
    });
  }
}
