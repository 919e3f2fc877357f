/** The messages of a test, as far as they fit into memory. */
import { isInternal } from "../explain/traffic.ts";
import type { SentMessage } from "./network.ts";

/** The number of messages that are kept, and of their characters. Later ones are only counted. */
const MAX_KEPT = 500_000;
const MAX_CHARACTERS = 100_000_000;
/** Services that may return old values. */
const STALE_SERVICES: readonly string[] = ["seq-kv", "lww-kv"];

/** Keeps and counts messages. */
export class MessageLog {
  /** The first messages. */
  readonly kept: SentMessage[] = [];
  /** The number of all messages. */
  count = 0;
  /** The number of messages between nodes, and with services. */
  betweenNodes = 0;
  /** When the last message between nodes, or with a service, was sent, in µs. */
  lastBetweenNodesUs = -Infinity;
  /** Whether a node has used a service that may return old values. */
  hasStaleReads = false;
  #characters = 0;

  /**
   * Adds a message.
   *
   * @param message The message.
   */
  add(message: SentMessage): void {
    this.count++;
    this.#characters += message.line.length;
    if (this.kept.length < MAX_KEPT && this.#characters < MAX_CHARACTERS) {
      this.kept.push(message);
    }
    if (!isInternal(message)) return;
    this.betweenNodes++;
    this.lastBetweenNodesUs = message.sentUs;
    this.hasStaleReads ||= STALE_SERVICES.includes(message.dest);
  }

  /** Forgets all messages so far. */
  clear(): void {
    this.kept.length = 0;
    this.count = 0;
    this.#characters = 0;
    this.betweenNodes = 0;
  }
}
