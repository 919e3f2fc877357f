/** The messages and faults of a recording, by time. */
import { parseJson } from "../../lib/util/json.ts";
import { looksLikeReply } from "../../lib/testing/diagram/message_colours.ts";
import type { TraceEvent } from "../../lib/testing/trace/event.ts";
import type { Blamed, Cut, Flying, NodeState } from "../frame.ts";
import { classifyError } from "../worker/error_of.ts";
import { termOf } from "../worker/flying.ts";

/**
 * The shortest time for which a message is shown in flight, in ms. A message
 * without latency would otherwise be invisible.
 */
export const MIN_FLIGHT_MS = 40;

/** A message in the picture. */
interface ShownMessage extends Flying {
  /**
   * The time at which the message disappears, in ms. A lost message disappears
   * halfway.
   */
  untilMs: number;
}

/** A fault, with the time at which it ended. */
interface TimedFault extends TraceEvent {
  untilMs: number;
}

/** Indexes a trace, to answer what the network looked like at any time. */
export class Timeline {
  /** The time of each event, in ms. */
  readonly times: number[] = [];
  /** The messages by number, which is also the order in which they were sent. */
  readonly messages: ShownMessage[] = [];
  readonly #faults: TimedFault[] = [];
  /** The messages that have neither arrived nor been lost. */
  readonly #inFlight = new Set<ShownMessage>();
  /** Bounds how far back `flyingAt` must look. */
  #longestFlightMs = MIN_FLIGHT_MS;

  constructor(trace: readonly string[]) {
    for (const line of trace) this.#add(parseJson(line));
    for (const message of this.#inFlight) this.#holdUntilEnd(message);
  }

  #add(event: TraceEvent): void {
    this.times.push(event.t);
    switch (event.e) {
      case "send":
        return this.#recordSend(event);
      case "recv":
        return this.#recordArrival(event);
      case "lost":
        return this.#recordLoss(event);
      case "fault":
        return this.#recordFault(event);
      case "heal":
        return this.#recordHealing(event);
    }
  }

  #recordSend({ t, m, src, dest, body }: TraceEvent): void {
    if (m === undefined || !src || !dest || !body) return;
    const message: ShownMessage = {
      m,
      src,
      dest,
      type: body.type,
      sentMs: t,
      arrivesMs: t + MIN_FLIGHT_MS,
      untilMs: t + MIN_FLIGHT_MS,
      isReply: looksLikeReply(body),
      error: classifyError(body),
      term: termOf(body),
    };
    this.messages[m] = message;
    this.#inFlight.add(message);
  }

  #recordArrival(event: TraceEvent): void {
    const message = this.#findMessage(event);
    if (message === undefined) return;
    this.#inFlight.delete(message);
    message.arrivesMs = Math.max(event.t, message.arrivesMs);
    message.untilMs = message.arrivesMs;
    const flightMs = message.arrivesMs - message.sentMs;
    this.#longestFlightMs = Math.max(this.#longestFlightMs, flightMs);
  }

  #recordLoss(event: TraceEvent): void {
    const message = this.#findMessage(event);
    if (message === undefined) return;
    this.#inFlight.delete(message);
    // Double the flight time but keep `untilMs`, so that the message vanishes
    // halfway.
    message.arrivesMs += MIN_FLIGHT_MS;
  }

  /** Lets a message that never arrives get only halfway by the end. */
  #holdUntilEnd(message: ShownMessage): void {
    const endMs = (this.times.at(-1) ?? 0) + MIN_FLIGHT_MS;
    message.arrivesMs = endMs + (endMs - message.sentMs);
    message.untilMs = Infinity;
    this.#longestFlightMs = Infinity;
  }

  #recordFault(event: TraceEvent): void {
    this.#faults.push({ ...event, untilMs: Infinity });
  }

  #recordHealing(event: TraceEvent): void {
    const healed = this.#faults.find(({ fault }) => fault === event.fault);
    if (healed) healed.untilMs = event.t;
  }

  #findMessage({ m }: TraceEvent): ShownMessage | undefined {
    return m === undefined ? undefined : this.messages[m];
  }

  /** Returns the messages that have labels, in the order of their sending. */
  listBlamed(labels: ReadonlyMap<number, string>): Blamed[] {
    return this.messages.flatMap((message) => {
      const { m, src, dest, type, sentMs } = message;
      const label = labels.get(m);
      if (label === undefined) return [];
      return {
        m,
        src,
        dest,
        type,
        sentMs,
        label,
        seenMs: this.#seenMs(message),
      };
    });
  }

  /**
   * Returns a time at which the picture shows a message on its way, together
   * with the faults under which it was sent.
   */
  #seenMs({ sentMs, untilMs }: ShownMessage): number {
    const changes = this.#faults.flatMap((fault) => [fault.t, fault.untilMs])
      .filter((ms) => ms > sentMs);
    const goneMs = untilMs === Infinity ? sentMs + MIN_FLIGHT_MS : untilMs;
    return (sentMs + Math.min(goneMs, ...changes)) / 2;
  }

  /** Counts the events up to a time, by binary search. */
  countUntil(nowMs: number): number {
    let [low, high] = [0, this.times.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.times[middle] ?? Infinity) <= nowMs) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the messages that are on their way, newest first. */
  flyingAt(nowMs: number): Flying[] {
    const flying: Flying[] = [];
    const newest = this.messages.findLastIndex(({ sentMs }) => sentMs <= nowMs);
    for (let m = newest; m >= 0; m--) {
      const message = this.messages[m];
      if (!message || message.sentMs < nowMs - this.#longestFlightMs) break;
      if (nowMs < message.untilMs) flying.push(message);
    }
    return flying;
  }

  /** Returns a node's state at a time. A crash outweighs a pause. */
  stateAt(node: string, nowMs: number): NodeState {
    const kinds = this.#faultsAt(nowMs).filter((fault) => fault.node === node)
      .map(({ kind }) => kind);
    if (kinds.includes("crash")) return "down";
    return kinds.includes("pause") ? "paused" : "up";
  }

  /** Returns the directed links that partitions cut at a time. */
  cutsAt(nowMs: number): Cut[] {
    return this.#faultsAt(nowMs)
      .flatMap(({ drops = {} }) => Object.entries(drops))
      .flatMap(([dest, senders]) => senders.map((src) => ({ src, dest })));
  }

  #faultsAt(nowMs: number): TimedFault[] {
    return this.#faults.filter(({ t, untilMs }) =>
      t <= nowMs && nowMs < untilMs
    );
  }
}
