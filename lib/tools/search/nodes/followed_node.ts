/**
 * Subclasses of `Node` with which a simulation's worker shows that it is alive.
 * Beating nodes send a cheap heartbeat. Followed nodes describe every step,
 * which locates the hang when a stalled seed is run again.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { fileAndLine } from "../../diagnosis/words/place_words.ts";
import { idOf } from "../../../core/node/hooks.ts";
import { type AnyNode, Node } from "../../../core/node/node.ts";
import type {
  HandlerOptions,
  NodeOptions,
} from "../../../core/node/options.ts";
import type { Handler, SendBody } from "../../../core/node/handler.ts";
import type { Body } from "../../../core/rpc/message.ts";
import { ownCalls } from "../../modules/own_frames.ts";

/** The number of messages and timers between two heartbeats. */
const STEPS_PER_BEAT = 1000;
/** Captures the `msg_id` that a line of JSON replies to. */
const IN_REPLY_TO = /"in_reply_to":(\d+)/;

/**
 * A node that logs nothing by default, for runs whose logs nobody reads, such
 * as those of shrinking.
 */
class QuietNode extends Node {
  constructor(options: NodeOptions = {}) {
    super({ log() {}, ...options });
  }
}

/**
 * Creates a class of nodes that call `alive` regularly while they make
 * progress.
 */
export function createBeatingClass(
  alive: () => void,
): new (options?: NodeOptions) => AnyNode {
  let steps = 0;
  const countStep = () => {
    steps++;
    if (steps % STEPS_PER_BEAT === 0) alive();
  };
  return class BeatingNode extends QuietNode {
    override receive(line: string, readableAt?: number): void {
      countStep();
      super.receive(line, readableAt);
    }

    override after(ms: number, fn: () => unknown): () => void {
      return super.after(ms, () => {
        countStep();
        return fn();
      });
    }
  };
}

/**
 * Creates a class of nodes that describe each step before they start it, with
 * the request that caused it.
 *
 * @param onStep Called with each description.
 */
export function createFollowedClass(
  onStep: (description: string) => void,
): new (options?: NodeOptions) => AnyNode {
  /** The message that caused the current step. */
  const origin = new AsyncLocalStorage<string>();
  return class FollowedNode extends QuietNode {
    /** The causes of the messages that the node has sent, by `msg_id`. */
    readonly #origins: Map<number, string | undefined> = new Map();
    /** The description of the node's latest input. */
    #step = "";

    #announce(step: string, cause?: string): void {
      const node = idOf(this) ?? "a node";
      const request = cause === undefined ? "" : `, for the request ${cause}`;
      onStep(`at ${this.now()} ms, ${node} was ${step}${request}`);
    }

    override receive(line: string, readableAt?: number): void {
      const id = IN_REPLY_TO.exec(line)?.[1];
      const cause = id === undefined
        ? undefined
        : this.#origins.get(Number(id));
      this.#step = `handling ${line}`;
      this.#announce(this.#step, cause);
      origin.run(cause ?? line, () => super.receive(line, readableAt));
    }

    override on<B = Body>(
      type: string,
      handler: Handler<B>,
      options?: HandlerOptions,
    ): void {
      const place = describeCallSite();
      super.on<B>(type, (request, limits) => {
        this.#announce(`${this.#step}, in the handler${place}`);
        return handler(request, limits);
      }, options);
    }

    override send(dest: string, body: SendBody): number {
      const id = super.send(dest, body);
      this.#origins.set(id, origin.getStore());
      return id;
    }

    override every(ms: number, fn: () => unknown): () => void {
      const place = describeCallSite();
      return super.every(ms, () => {
        this.#announce(`running a task of every ${ms} ms${place}`);
        return fn();
      });
    }

    override after(ms: number, fn: () => unknown): () => void {
      const cause = origin.getStore();
      const place = describeCallSite();
      return super.after(ms, () => {
        this.#announce(
          `running a task scheduled ${ms} ms before${place}`,
          cause,
        );
        return fn();
      });
    }
  };
}

/**
 * Returns " at file:line" for the user's calling code, or "" without such code.
 */
function describeCallSite(): string {
  const [place] = ownCalls();
  return place ? ` at ${fileAndLine(place)}` : "";
}
