/** Tracks messages that have been sent but have not arrived yet. */
import { type Envelope, messageOf } from "./envelope.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type { Scheduler } from "../../util/scheduler.ts";
import type { Message } from "../../../core/rpc/message.ts";

/** A message in flight, as shown in a {@linkcode Snapshot}. */
export interface MessageInFlight {
  /** The message's number in the trace. */
  message: number;
  /** Distinguishes duplicates of the message. The original is 0. */
  copy: number;
  /** The sender. */
  src: string;
  /** The receiver. */
  dest: string;
  /** The message's body. */
  body: Message["body"];
  /** The time at which the message was sent, in ms of simulated time. */
  sentAtMs: number;
  /**
   * The scheduled arrival time. A fault may still drop the message on arrival.
   */
  arrivesAtMs: number;
  /**
   * Whether this is a set-up request, such as `init`, or the reply to one.
   * Set-up messages always arrive, and interventions can't change them.
   */
  setsUp: boolean;
}

/**
 * Determines which faults can affect a message:
 *
 * - "corruptible": faults may drop or corrupt the message.
 * - "intact": faults may drop the message, but not corrupt it.
 * - "set-up": the message is part of a node's initialization, and always
 *   arrives.
 */
export type DeliveryMode = "corruptible" | "intact" | "set-up";

/** The environment of {@linkcode InFlightMessages}. */
export interface InFlightWorld extends Scheduler {
  /** Called when a message arrives. */
  arrive(envelope: Envelope, deliveryMode: DeliveryMode): void;
}

/** One copy of a message in flight. Only a duplicated message has several. */
export interface MessageCopy {
  readonly envelope: Envelope;
  /**
   * Distinguishes the copies that are in flight together. The original is 0. A
   * new copy may reuse the index of one that has arrived or was dropped.
   */
  readonly index: number;
  readonly sentAtUs: number;
  arrivesAtUs: number;
  deliveryMode: DeliveryMode;
  /** The scheduled function that delivers this copy. */
  readonly arrive: () => void;
  /** Cancels the scheduled call of `arrive`. */
  cancelArrival: () => void;
}

/**
 * Keeps track of the messages in flight, so that snapshots can list them and
 * interventions can change them. Runs that need neither skip this tracking for
 * speed.
 */
export class InFlightMessages {
  readonly #world: InFlightWorld;
  /** The copies in flight, oldest first, by the number of their message. */
  readonly #copies: Map<number, MessageCopy[]> = new Map();

  constructor(world: InFlightWorld) {
    this.#world = world;
  }

  /** Adds a copy of a message, and schedules its arrival. */
  depart(
    envelope: Envelope,
    latencyUs: number,
    deliveryMode: DeliveryMode,
  ): void {
    const sentAtUs = this.#world.nowUs();
    const copies = getOrInsert(this.#copies, envelope.number, () => []);
    const lastCopy = copies.at(-1);
    const arrivesAtUs = sentAtUs + latencyUs;
    const arrive = () => {
      this.#remove(copy);
      this.#world.arrive(envelope, copy.deliveryMode);
    };
    const copy: MessageCopy = {
      envelope,
      index: lastCopy === undefined ? 0 : lastCopy.index + 1,
      sentAtUs,
      arrivesAtUs,
      deliveryMode,
      arrive,
      cancelArrival: this.#world.schedule(arrivesAtUs, arrive),
    };
    copies.push(copy);
  }

  /**
   * Returns the copy that a scheduled function delivers, if it delivers one.
   */
  findByEvent(event: () => void): MessageCopy | undefined {
    return this.#allCopies().find(({ arrive }) => arrive === event);
  }

  /**
   * Returns a copy of a message; `undefined` if it is not in flight.
   *
   * @param index Selects the copy. Defaults to the copy that arrives next.
   */
  find(messageNumber: number, index?: number): MessageCopy | undefined {
    const copies = this.#copiesOf(messageNumber);
    if (index !== undefined) return copies.find((copy) => copy.index === index);
    return copies.toSorted((a, b) => a.arrivesAtUs - b.arrivesAtUs)[0];
  }

  /** Removes a copy that is in flight, so that it never arrives. */
  drop(copy: MessageCopy): void {
    copy.cancelArrival();
    this.#remove(copy);
  }

  /** Sets the time at which a copy arrives. */
  reschedule(copy: MessageCopy, atUs: number): void {
    copy.cancelArrival();
    copy.arrivesAtUs = atUs;
    copy.cancelArrival = this.#world.schedule(atUs, copy.arrive);
  }

  /**
   * Adds a copy that arrives `delayUs` after the given one. All copies become
   * exempt from corruption, because a node could otherwise reject one copy and
   * execute another.
   */
  duplicate({ envelope, arrivesAtUs }: MessageCopy, delayUs: number): void {
    for (const copy of this.#copiesOf(envelope.number)) {
      copy.deliveryMode = "intact";
    }
    const latencyUs = arrivesAtUs + delayUs - this.#world.nowUs();
    this.depart(envelope, latencyUs, "intact");
  }

  /**
   * Returns all copies as plain data, in the order in which the messages were
   * sent.
   */
  list(): MessageInFlight[] {
    return this.#allCopies()
      .sort((a, b) => a.envelope.number - b.envelope.number)
      .map(toMessageInFlight);
  }

  #copiesOf(messageNumber: number): MessageCopy[] {
    return this.#copies.get(messageNumber) ?? [];
  }

  #allCopies(): MessageCopy[] {
    return [...this.#copies.values()].flat();
  }

  /** Forgets a copy, which must be in flight. */
  #remove(copy: MessageCopy): void {
    const { number } = copy.envelope;
    const copies = this.#copiesOf(number);
    if (copies.length === 1) this.#copies.delete(number);
    else copies.splice(copies.indexOf(copy), 1);
  }
}

function toMessageInFlight(copy: MessageCopy): MessageInFlight {
  const { envelope } = copy;
  // `messageOf` caches its result in the envelope, which a snapshot must not change.
  const { body } = messageOf({ ...envelope });
  return {
    message: envelope.number,
    copy: copy.index,
    src: envelope.src,
    dest: envelope.dest,
    body,
    sentAtMs: copy.sentAtUs / 1000,
    arrivesAtMs: copy.arrivesAtUs / 1000,
    setsUp: copy.deliveryMode === "set-up",
  };
}
