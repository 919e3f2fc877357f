/** Initializes the nodes before the clients start. */
import { ErrorCode } from "../../../util/errors.ts";
import type { Facts } from "../../checkers/facts.ts";
import type { Message } from "../../../core/rpc/message.ts";
import type { LaunchInfo } from "../../../core/node/init.ts";
import type { SendBody } from "../../../core/node/node.ts";
import { SET_UP_CLIENT } from "../../maelstrom/clients.ts";
import { NodeMap } from "./node_map.ts";
import {
  explainSilence,
  type HandledRequest,
  type Handling,
} from "./node_observer.ts";

/** The `msg_id` of a client's only request. */
const MSG_ID = 1;

/** The timeout of `init`, in µs, as in Maelstrom. */
const INIT_TIMEOUT_US = 10_000_000;

/** The environment of a {@linkcode SetUp}. */
export interface SetUpWorld {
  /** Sends a request. It must always arrive. */
  request(message: Message): void;
  /** Called once all nodes have been initialized. */
  ready(): void;
  /** Called when a node has refused a request. */
  failed(text: string, node: string, facts: Facts): void;
  /** Calls `fn` after `us` µs, and returns a function that cancels the call. */
  after(us: number, fn: () => void): () => void;
  /** Whether a node's process has been paused since it last started. */
  wasPaused(node: string): boolean;
}

/** The progress of a node. */
interface Progress {
  readonly node: string;
  /** The requests that it must answer, in order. */
  readonly requests: readonly SendBody[];
  /** The number of requests that it has answered since it last started. */
  answered: number;
  /** Whether it has ever answered all of them. */
  wasSetUp: boolean;
  /** The client that has sent the latest request. */
  client?: string;
  /** The reason why it may never reply, if known. */
  silence?: string | undefined;
  /** Cancels the timer that repeats the latest request. */
  cancelRetry?: () => void;
}

function isDone({ requests, answered }: Progress): boolean {
  return answered === requests.length;
}

function unansweredRequest(progress: Progress): SendBody | undefined {
  return progress.requests[progress.answered];
}

/**
 * Sets nodes up as Maelstrom does. Each node gets `init`. Once all have
 * answered, each gets the workload's request, such as `topology`. Once all have
 * answered that, the workload's clients begin. Each request comes from a new
 * client, whose first `msg_id` is 1.
 *
 * A restarted node gets `init` again, but not the workload's request. If it
 * doesn't reply in time, it gets another `init`: it must not reply to the first
 * one any more. On the first start, only a node that was paused is asked again, as
 * Maelstrom gives up on a node that is too slow.
 */
export class SetUp {
  readonly #world: SetUpWorld;
  readonly #progress = new NodeMap<Progress>();
  #clientCount = 0;
  #haveAllAnsweredInit = false;
  #isComplete = false;

  /**
   * Creates the set-up of nodes that have not started yet.
   *
   * @param prepare The workload's request to each node, if there is one.
   * @param launch Further fields of `init`.
   */
  constructor(
    world: SetUpWorld,
    nodeIds: readonly string[],
    prepare: SendBody | undefined,
    launch: LaunchInfo = {},
  ) {
    this.#world = world;
    for (const node of nodeIds) {
      const init = {
        type: "init",
        node_id: node,
        node_ids: nodeIds,
        ...launch,
      };
      const requests = prepare === undefined ? [init] : [init, prepare];
      this.#progress.set(node, {
        node,
        requests,
        answered: 0,
        wasSetUp: false,
      });
    }
  }

  /**
   * Whether the cluster has been set up, and a node has answered everything
   * since it last started.
   */
  isReady(node: string): boolean {
    return this.#isComplete && isDone(this.#progress.require(node));
  }

  /** Describes the reply that a node still owes, if there is one. */
  describeMissingReply(node: string): string | undefined {
    const progress = this.#progress.require(node);
    const request = unansweredRequest(progress);
    if (request === undefined) return undefined;
    const text = `${node} has not replied to "${request.type}"`;
    return progress.silence === undefined
      ? text
      : `${text}: ${progress.silence}`;
  }

  /** Called when a node's handler has returned nothing, or the node has called `reply`. */
  handled(node: string, request: HandledRequest, handling: Handling): void {
    const progress = this.#progress.require(node);
    if (request.src !== progress.client) return;
    progress.silence = handling === "replied"
      ? undefined
      : explainSilence(request);
  }

  /** Called when a node's process has started. */
  started(node: string): void {
    const progress = this.#progress.require(node);
    progress.answered = 0;
    this.#ask(progress);
  }

  /** Receives the reply to a node's latest request. Other messages are ignored. */
  receive(message: Message): void {
    const { src, dest, body } = message;
    const progress = this.#progress.get(src);
    if (progress?.client !== dest || body.in_reply_to !== MSG_ID) return;
    const type = unansweredRequest(progress)?.type;
    if (type === undefined) return;
    if (body.type === `${type}_ok`) this.#advance(progress);
    else if (body.type === "error") this.#reportError(message, type);
    else this.#reportWrongType(message, type);
  }

  /** Records a node's reply, and sends the requests that have waited for it. */
  #advance(progress: Progress): void {
    // A restarted node gets only `init`.
    if (progress.wasSetUp) progress.answered = progress.requests.length;
    else progress.answered++;
    progress.wasSetUp = isDone(progress);

    const all = [...this.#progress.values()];
    if (this.#haveAllAnsweredInit) {
      this.#ask(progress);
    } else if (all.every(({ answered }) => answered > 0)) {
      this.#haveAllAnsweredInit = true;
      for (const waiting of all) this.#ask(waiting);
    }
    if (!this.#isComplete && all.every(isDone)) {
      this.#isComplete = true;
      this.#world.ready();
    }
  }

  #reportError({ src, body }: Message, type: string): void {
    const quotedType = JSON.stringify(type);
    const code = body["code"] ?? "(no code)";
    const reason = body["text"] ?? "(no text)";
    const text =
      `${src} replied to ${quotedType} with error ${code}: ${reason}`;
    if (code !== ErrorCode.notSupported) {
      return this.#world.failed(text, src, { kind: "no-set-up", type });
    }
    const hint =
      `This workload's nodes must reply to it, even if they don't need it: node.on(${quotedType}, () => ({}))`;
    this.#world.failed(`${text}. ${hint}`, src, { kind: "unsupported", type });
  }

  #reportWrongType({ src, body }: Message, type: string): void {
    const text =
      `${src} replied to "${type}" with "${body.type}" instead of "${type}_ok"`;
    this.#world.failed(text, src, { kind: "no-set-up", type });
  }

  /** Sends a node its next request from a new client, unless it has answered all. */
  #ask(progress: Progress): void {
    const { node } = progress;
    progress.cancelRetry?.();
    const request = unansweredRequest(progress);
    if (request === undefined) return;
    progress.client = `${SET_UP_CLIENT}${this.#clientCount++}`;
    progress.silence = undefined;
    const body = { ...request, msg_id: MSG_ID };
    this.#world.request({ src: progress.client, dest: node, body });
    progress.cancelRetry = this.#world.after(INIT_TIMEOUT_US, () => {
      if (progress.wasSetUp || this.#world.wasPaused(node)) this.#ask(progress);
    });
  }
}
