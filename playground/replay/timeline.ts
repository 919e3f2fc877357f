/** The messages and faults of a recording, by time. */
import { looksLikeReply } from "../../lib/testing/diagram/message_colours.ts";
import type { TraceEvent } from "../../lib/testing/trace/event.ts";
import type { Cut, Flying, NodeState } from "../frame.ts";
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
  /** Bounds how far back `flyingAt` must look. */
  #longestFlightMs = MIN_FLIGHT_MS;

  constructor(trace: readonly string[]) {
    for (const line of trace) this.#add(JSON.parse(line));
  }

  #add(event: TraceEvent): void {
    const { t, e: kind, m, src, dest, body } = event;
    this.times.push(t);
    const message = m === undefined ? undefined : this.messages[m];
    if (kind === "send" && m !== undefined && src && dest && body) {
      this.messages[m] = {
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
    } else if (kind === "recv" && message) {
      this.#recordArrival(message, t);
    } else if (kind === "lost" && message) {
      // Double the flight time but keep `untilMs`, so that the message vanishes
      // halfway.
      message.arrivesMs += MIN_FLIGHT_MS;
    } else if (kind === "fault") {
      this.#faults.push({ ...event, untilMs: Infinity });
    } else if (kind === "heal") {
      const healed = this.#faults.find(({ fault }) => fault === event.fault);
      if (healed) healed.untilMs = t;
    }
  }

  #recordArrival(message: ShownMessage, atMs: number): void {
    message.arrivesMs = Math.max(atMs, message.arrivesMs);
    message.untilMs = message.arrivesMs;
    const flightMs = message.arrivesMs - message.sentMs;
    this.#longestFlightMs = Math.max(this.#longestFlightMs, flightMs);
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
