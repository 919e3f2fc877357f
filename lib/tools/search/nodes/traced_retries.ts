/**
 * Finds endless retries in the trace of a running simulation: a node that keeps
 * repeating a request to a key-value store while a client waits for it.
 */
import {
  isClient,
  isStore,
} from "../../../testing/explain/messages/message.ts";
import type { RetryLoop } from "../../../testing/explain/messages/retry_loop.ts";
import type { Message } from "../../../core/rpc/message.ts";
import { beganDuring, RetryLoops } from "../../runner/retry_loops.ts";
import type { TraceEvent } from "../../../testing/trace/event.ts";

/**
 * Matches losses, faults, and the messages of clients and stores. Parsing every
 * line would slow a search down.
 */
const RELEVANT = /"e":"(?:lost|fault)"|"(?:src|dest)":"(?:c\d+|\w+-kv)"/;

/** Reads a trace line by line, until a fault could explain the retries. */
export class TracedRetries {
  /** The first loop of retries that has kept a client waiting. */
  endless: RetryLoop | undefined;
  /**
   * The unanswered requests from clients and to stores, by sender and `msg_id`.
   * `t` is the time of sending, in ms.
   */
  readonly #unanswered = new Map<string, Message & { t: number }>();
  readonly #loops = new RetryLoops((loop) => this.#recordIfBlocking(loop));
  /** Whether a fault may explain a long wait. */
  #isDisrupted = false;

  /** Processes a line of the trace, which is an event as JSON. */
  add(line: string): void {
    if (this.#isDisrupted || !RELEVANT.test(line)) return;
    const event: TraceEvent = JSON.parse(line);
    const { e, t, kind, src = "", dest = "", body } = event;
    // A partition counts only once it has cut a message.
    this.#isDisrupted = e === "lost" || (e === "fault" && kind !== "partition");
    if (e !== "send" || !body) return;
    if (isClient(src)) this.#loops.countRequest(dest);
    if (isClient(src) || isStore(dest)) {
      this.#unanswered.set(`${src} ${body.msg_id}`, { t, src, dest, body });
      return;
    }
    const id = `${dest} ${body.in_reply_to}`;
    const request = this.#unanswered.get(id);
    this.#unanswered.delete(id);
    if (request && isStore(src)) {
      this.#loops.delayReply(request, body, 1000 * t);
    }
  }

  #recordIfBlocking(loop: RetryLoop): void {
    const blocksClient = [...this.#unanswered.values()].some(({ dest, t }) =>
      beganDuring(loop, { node: dest, invokedAt: t })
    );
    if (blocksClient) this.endless ??= loop;
  }
}
