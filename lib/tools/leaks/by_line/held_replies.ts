/** Keeps replies, in order to deliver them late or a second time. */
import type { Message } from "../../../core/rpc/message.ts";
import type { TestTime } from "../../process/machine.ts";

/**
 * Replies arrive in small batches, because one burst would enlarge a node's
 * queues.
 */
const BATCH = { replies: 16, ms: 2 };
/**
 * `release("some")` delivers one reply in this many. Nodes often take turns, so
 * the number is coprime to the usual cluster sizes.
 */
const SOME_ONE_IN = 7;
/**
 * The first id of made-up replies. No node reaches this id in a run, and it
 * still fits into 32 bits.
 */
const FIRST_UNUSED_ID = 1e9;

/** A store of replies that the network has held back or copied. */
export class HeldReplies {
  /** The number of held replies that have been delivered. */
  released = 0;
  readonly #time: TestTime;
  readonly #delayMs: number;
  readonly #deliver: (reply: Message) => void;
  #held: { reply: Message; dueUs: number }[] = [];
  #lastReleased: Message | undefined;
  #unusedId: number = FIRST_UNUSED_ID;

  constructor(
    time: TestTime,
    delayMs: number,
    deliver: (reply: Message) => void,
  ) {
    this.#time = time;
    this.#delayMs = delayMs;
    this.#deliver = deliver;
  }

  get size(): number {
    return this.#held.length;
  }

  /** Holds a reply for at least the delay. */
  add(reply: Message): void {
    const dueUs = this.#time.nowUs() + this.#delayMs * 1000;
    this.#held.push({ reply, dueUs });
  }

  /**
   * Delivers all or some of the replies that have been held for long enough.
   */
  async release(share: "all" | "some"): Promise<void> {
    const nowUs = this.#time.nowUs();
    const isDue = ({ dueUs }: { dueUs: number }, i: number) =>
      dueUs <= nowUs && (share === "all" || i % SOME_ONE_IN === 0);
    const due = this.#held.filter(isDue);
    this.#held = this.#held.filter((held, i) => !isDue(held, i));
    this.#lastReleased = due.at(-1)?.reply ?? this.#lastReleased;
    this.released += due.length;
    await this.#deliverInBatches(due.map(({ reply }) => reply));
  }

  /**
   * Delivers copies of the last released reply, each with an id that no RPC has
   * had.
   */
  async deliverImitations(count: number): Promise<void> {
    const model = this.#lastReleased;
    if (model === undefined) return;
    const copies = Array.from({ length: count }, () => (
      { ...model, body: { ...model.body, in_reply_to: this.#unusedId++ } }
    ));
    await this.#deliverInBatches(copies);
  }

  async #deliverInBatches(replies: readonly Message[]): Promise<void> {
    for (const [index, reply] of replies.entries()) {
      if (index % BATCH.replies === 0) await this.#time.sleep(BATCH.ms);
      this.#deliver(reply);
    }
  }
}
