/** The messages in flight. */
import { type Envelope, messageOf } from "./envelope.ts";
import type { Scheduler } from "../../../util/scheduler.ts";
import type { Message } from "../../../core/rpc/message.ts";

/** A message in flight, as shown in a {@linkcode Snapshot}. */
export interface MessageInFlight {
  /** Its number in the trace. */
  message: number;
  /** The number of its copy, from 0. */
  copy: number;
  /** The sender. */
  src: string;
  /** The receiver. */
  dest: string;
  /** The message's body. */
  body: Message["body"];
  /** The time at which it was sent, in ms of simulated time. */
  sentAtMs: number;
  /** The time at which it will arrive. It may still be lost then. */
  arrivesAtMs: number;
  /** Whether it initializes a node, or replies to such a request. It always arrives, and interventions can't change it. */
  setsUp: boolean;
}

/** The environment of {@linkcode InFlightMessages}. */
export interface InFlightWorld extends Scheduler {
  /** Called when a message arrives. */
  arrive(envelope: Envelope, mayGarble: boolean): void;
  /** Called when a message that initializes a node arrives, or the reply to one. */
  arriveSetUp(envelope: Envelope): void;
}

/** A message in flight. */
export interface InFlightMessage {
  readonly envelope: Envelope;
  /** The number of the message's copy. */
  readonly copy: number;
  readonly sentAtUs: number;
  arrivesAtUs: number;
  /** Whether the network may corrupt it when it arrives. */
  mayGarble: boolean;
  /** Whether it initializes a node, or replies to such a request. */
  readonly setsUp: boolean;
  /** The event of its arrival. */
  event: () => void;
  cancel: () => void;
  /** Another copy of the message. */
  other: InFlightMessage | undefined;
}

/** The messages in flight. They are only recorded for interventions and snapshots, because it takes time. */
export class InFlightMessages {
  readonly #world: InFlightWorld;
  /** By number: the copy that was sent last. */
  readonly #messages: Map<number, InFlightMessage> = new Map();

  constructor(world: InFlightWorld) {
    this.#world = world;
  }

  /**
   * Adds a message.
   *
   * @param us Its latency, in µs.
   * @param mayGarble Whether the network may corrupt it when it arrives.
   * @param setsUp Whether it initializes a node, or replies to such a request.
   */
  depart(
    envelope: Envelope,
    us: number,
    mayGarble: boolean,
    setsUp = false,
  ): void {
    const sentAtUs = this.#world.nowUs();
    const other = this.#messages.get(envelope.number);
    const inFlight: InFlightMessage = {
      envelope,
      copy: other === undefined ? 0 : other.copy + 1,
      sentAtUs,
      arrivesAtUs: sentAtUs + us,
      mayGarble,
      setsUp,
      event: () => {
        this.#remove(inFlight);
        if (setsUp) this.#world.arriveSetUp(envelope);
        else this.#world.arrive(envelope, inFlight.mayGarble);
      },
      cancel: () => {},
      other,
    };
    this.#messages.set(envelope.number, inFlight);
    inFlight.cancel = this.#world.schedule(
      inFlight.arrivesAtUs,
      inFlight.event,
    );
  }

  /** Returns the message that arrives at an event, if there is one. */
  arrivingBy(event: () => void): InFlightMessage | undefined {
    return this.#all().find((inFlight) => inFlight.event === event);
  }

  /**
   * Returns a message; `undefined` if it has arrived or was lost.
   *
   * @param copy The number of its copy. By default, the one that arrives next.
   */
  find(number: number, copy: number | undefined): InFlightMessage | undefined {
    return copiesOf(this.#messages.get(number))
      .filter((inFlight) => copy === undefined || inFlight.copy === copy)
      .sort((a, b) => a.arrivesAtUs - b.arrivesAtUs || a.copy - b.copy)[0];
  }

  /** Removes a message. */
  stop(inFlight: InFlightMessage): void {
    inFlight.cancel();
    this.#remove(inFlight);
  }

  /**
   * Changes the time at which a message arrives.
   *
   * @param us The new time, in µs.
   */
  reschedule(inFlight: InFlightMessage, us: number): void {
    inFlight.cancel();
    inFlight.arrivesAtUs = us;
    inFlight.cancel = this.#world.schedule(us, inFlight.event);
  }

  /**
   * Duplicates a message. The network no longer corrupts its copies.
   *
   * @param laterUs The delay between the message and its copy, in µs.
   */
  duplicate(inFlight: InFlightMessage, laterUs: number): void {
    const { envelope, arrivesAtUs } = inFlight;
    for (const one of copiesOf(this.#messages.get(envelope.number))) {
      one.mayGarble = false;
    }
    const us = arrivesAtUs + laterUs - this.#world.nowUs();
    this.depart(envelope, us, false);
  }

  /** Returns the messages as plain data, ordered by number. */
  list(): MessageInFlight[] {
    return this.#all()
      .map(({ envelope, copy, sentAtUs, arrivesAtUs, setsUp }) => ({
        message: envelope.number,
        copy,
        src: envelope.src,
        dest: envelope.dest,
        body: messageOf({ ...envelope }).body, // without caching the parsed message in the envelope
        sentAtMs: sentAtUs / 1000,
        arrivesAtMs: arrivesAtUs / 1000,
        setsUp,
      }))
      .sort((a, b) => a.message - b.message || a.copy - b.copy);
  }

  #all(): InFlightMessage[] {
    return [...this.#messages.values()].flatMap(copiesOf);
  }

  #remove(inFlight: InFlightMessage): void {
    const { number } = inFlight.envelope;
    const first = this.#messages.get(number)!;
    if (first !== inFlight) {
      const before = copiesOf(first).find(({ other }) => other === inFlight)!;
      before.other = inFlight.other;
    } else if (inFlight.other) this.#messages.set(number, inFlight.other);
    else this.#messages.delete(number);
  }
}

function copiesOf(inFlight: InFlightMessage | undefined): InFlightMessage[] {
  const copies: InFlightMessage[] = [];
  for (let one = inFlight; one !== undefined; one = one.other) copies.push(one);
  return copies;
}
