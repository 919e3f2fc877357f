/** Initializes the nodes before the clients start. */
import { ErrorCode } from "../../../util/errors.ts";
import type { Facts } from "../../checkers/facts.ts";
import type { Message } from "../../../core/rpc/message.ts";
import type { LaunchInfo } from "../../../core/node/init.ts";
import type { SendBody } from "../../../core/node/node.ts";
import { SET_UP_CLIENT } from "../../maelstrom/clients.ts";
import { type HandledRequest, silenceOf } from "./observed_node.ts";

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
  /** The number of requests it has answered. */
  answered: number;
  /** The client that waits for a reply. */
  client: string;
  /** Whether it has ever answered everything. */
  isSetUp: boolean;
  /** The reason why it may never reply, if known. */
  silence: string | undefined;
  /** Cancels the next attempt to initialize it. */
  cancelRetry: (() => void) | undefined;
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
  readonly #requests: readonly ((node: string) => SendBody)[];
  readonly #progress: Map<string, Progress>;
  #clients = 0;
  #initialized = false;
  #ready = false;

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
    this.#requests = [
      (node_id) => ({ type: "init", node_id, node_ids: nodeIds, ...launch }),
      ...prepare === undefined ? [] : [() => prepare],
    ];
    this.#progress = new Map(
      nodeIds.map((node) => [
        node,
        {
          answered: 0,
          client: "",
          isSetUp: false,
          silence: undefined,
          cancelRetry: undefined,
        },
      ]),
    );
  }

  /** Whether a node has answered everything since it last started. */
  isReady(node: string): boolean {
    return this.#ready &&
      this.#progress.get(node)!.answered === this.#requests.length;
  }

  /** Describes the request that a node has not answered; `undefined` if it is ready. */
  missing(node: string): string | undefined {
    const type = this.#asked(node);
    const { silence } = this.#progress.get(node)!;
    return type &&
      `has not replied to "${type}"${silence ? `: ${silence}` : ""}`;
  }

  /**
   * Called when a node's handler has returned nothing, or the node has replied by other means.
   *
   * @param replies Whether the node has replied.
   */
  handled(node: string, request: HandledRequest, replies: boolean): void {
    const progress = this.#progress.get(node)!;
    if (request.src !== progress.client) return;
    progress.silence = replies ? undefined : silenceOf(request);
  }

  /** The type of the request that a node has yet to answer; `undefined` if it is ready. */
  #asked(node: string): string | undefined {
    return this.#requests[this.#progress.get(node)!.answered]?.(node).type;
  }

  /** Called when a node's process has started. */
  started(node: string): void {
    this.#progress.get(node)!.answered = 0;
    this.#ask(node);
  }

  /**
   * Receives a message.
   *
   * @param message The reply to a request. Other messages are ignored.
   */
  receive({ src, dest, body }: Message): void {
    const progress = this.#progress.get(src);
    if (progress?.client !== dest || body.in_reply_to !== MSG_ID) return;
    const type = this.#asked(src);
    if (type === undefined) return;
    if (body.type === "error") {
      const isUnsupported = body["code"] === ErrorCode.notSupported;
      const hint = isUnsupported
        ? `. This workload's nodes must reply to it, even if they don't need it: node.on(${
          JSON.stringify(type)
        }, () => ({}))`
        : "";
      return this.#world.failed(
        `${src} replied to ${JSON.stringify(type)} with error ${
          body["code"] ?? "(no code)"
        }: ${body["text"] ?? "(no text)"}${hint}`,
        src,
        { kind: isUnsupported ? "unsupported" : "no-set-up", type },
      );
    }
    if (body.type !== `${type}_ok`) {
      const text = `${src} replied to "${type}" with "${body.type}"`;
      return this.#world.failed(`${text} instead of "${type}_ok"`, src, {
        kind: "no-set-up",
        type,
      });
    }
    progress.answered = progress.isSetUp
      ? this.#requests.length
      : progress.answered + 1;
    progress.isSetUp = progress.answered === this.#requests.length;
    if (this.#initialized) this.#ask(src);
    else if (this.#all((answered) => answered > 0)) {
      this.#initialized = true;
      for (const node of this.#progress.keys()) this.#ask(node);
    }
    if (
      !this.#ready &&
      this.#all((answered) => answered === this.#requests.length)
    ) {
      this.#ready = true;
      this.#world.ready();
    }
  }

  #all(has: (answered: number) => boolean): boolean {
    return [...this.#progress.values()].every(({ answered }) => has(answered));
  }

  #ask(node: string): void {
    const progress = this.#progress.get(node)!;
    progress.cancelRetry?.();
    progress.cancelRetry = undefined;
    const request = this.#requests[progress.answered]?.(node);
    if (request === undefined) return;
    progress.client = `${SET_UP_CLIENT}${this.#clients++}`;
    progress.silence = undefined;
    const body = { ...request, msg_id: MSG_ID };
    this.#world.request({ src: progress.client, dest: node, body });
    progress.cancelRetry = this.#world.after(INIT_TIMEOUT_US, () => {
      if (progress.isSetUp || this.#world.wasPaused(node)) this.#ask(node);
    });
  }
}
