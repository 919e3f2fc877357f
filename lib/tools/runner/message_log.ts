/** The messages of a test, as far as they fit into memory. */
import { isInternal } from "../../testing/causes/messages/message.ts";
import type { SentMessage } from "./network.ts";

/**
 * The limits on the kept messages: their number, and their total length. Later
 * messages are only counted.
 */
const MAX_KEPT = 500_000;
const MAX_CHARACTERS = 100_000_000;
/**
 * Messages within this many characters also keep their parsed bodies, which
 * need more memory.
 */
const MAX_PARSED_CHARACTERS = 10_000_000;

/** Keeps and counts messages. */
export class MessageLog {
  /** The first messages. */
  readonly kept: SentMessage[] = [];
  /** The messages before the first request. */
  setUp: SentMessage[] = [];
  /** The number of all messages. */
  count = 0;
  /** The number of messages between nodes, and with services. */
  betweenNodes = 0;
  #characters = 0;

  /**
   * Counts a message, and keeps it if there is room. Returns whether it is
   * kept. In a large log, this also removes the message's parsed `body`.
   */
  add(message: SentMessage): boolean {
    this.count++;
    this.#characters += message.line.length;
    if (isInternal(message)) this.betweenNodes++;
    const fits = this.kept.length < MAX_KEPT &&
      this.#characters < MAX_CHARACTERS;
    if (this.#characters > MAX_PARSED_CHARACTERS) message.body = undefined;
    if (fits) this.kept.push(message);
    return fits;
  }

  /**
   * Moves all messages so far to `setUp`, and restarts the counts. As in
   * Maelstrom, `betweenNodes` still includes the set-up.
   */
  endSetUp(): void {
    this.setUp = this.kept.splice(0);
    this.count = 0;
    this.#characters = 0;
  }
}
