/**
 * Finds endless retries in the trace of a running simulation: a node that keeps
 * repeating a request to a key-value store while a client waits for it.
 */
import { parseJson } from "../../../util/json.ts";
import { isClient, isStore } from "../../../testing/causes/messages/message.ts";
import type { RetryLoop } from "../../../testing/causes/messages/retry_loop.ts";
import type { Message } from "../../../core/rpc/message.ts";
import { beganDuring, RetryLoops } from "../../runner/retry_loops.ts";
import type { TraceEvent } from "../../../testing/trace/event.ts";

/**
 * Matches losses, faults, and the messages of clients and stores. Parsing every
 * line would slow a search down.
 */
const RELEVANT = /"e":"(?:lost|fault)"|"(?:src|dest)":"(?:c\d+|\w+-kv)"/;

/** A message, and the time at which it was sent. */
interface TimedMessage extends Message {
  sentMs: number;
}

/** Reads a trace line by line, until a fault could explain the retries. */
export class TracedRetries {
  /** The first loop of retries that has kept a client waiting. */
  endless: RetryLoop | undefined;
  /** The unanswered requests from clients and to stores, by sender and `msg_id`. */
  readonly #unanswered = new Map<string, TimedMessage>();
  /** It only counts tries, because the replies in a trace have already been sent. */
  readonly #loops = new RetryLoops(
    (loop) => this.#recordIfBlocking(loop),
    { holdUs: 0 },
  );
  /** Whether a fault may explain a long wait. */
  #isDisrupted = false;

  /** Processes a line of the trace, which is an event as JSON. */
  add(line: string): void {
    if (this.#isDisrupted || !RELEVANT.test(line)) return;
    const event: TraceEvent = parseJson(line);
    this.#isDisrupted = isDisruption(event);
    const { e, t: sentMs, src, dest, body } = event;
    if (e !== "send" || src === undefined || dest === undefined || !body) {
      return;
    }
    const message = { sentMs, src, dest, body };
    if (isClient(src) || isStore(dest)) this.#addRequest(message);
    else this.#addReply(message);
  }

  #addRequest(request: TimedMessage): void {
    const { src, dest, body } = request;
    if (isClient(src)) this.#loops.countRequest(dest);
    this.#unanswered.set(`${src} ${body.msg_id}`, request);
  }

  #addReply({ sentMs, src, dest, body }: TimedMessage): void {
    const key = `${dest} ${body.in_reply_to}`;
    const request = this.#unanswered.get(key);
    this.#unanswered.delete(key);
    if (!request || !isStore(src)) return;
    this.#loops.delayReply(request, body, 1000 * sentMs);
  }

  #recordIfBlocking(loop: RetryLoop): void {
    const blocksClient = [...this.#unanswered.values()].some((request) =>
      beganDuring(loop, { node: request.dest, invokedAt: request.sentMs })
    );
    if (blocksClient) this.endless ??= loop;
  }
}

/** Whether an event is a loss or a fault. A partition counts only by the messages that it loses. */
function isDisruption({ e, kind }: TraceEvent): boolean {
  return e === "lost" || (e === "fault" && kind !== "partition");
}
