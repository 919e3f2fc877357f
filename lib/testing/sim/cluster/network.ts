/** The simulated network: latencies, and faults of messages. */
import type { Fault, MessageFault } from "../../trace/fault.ts";
import { drawLatencyUs, type Latency } from "../../maelstrom/latency.ts";
import type { Random } from "../../../util/random.ts";

/** Options of a simulated network. */
export interface NetworkOptions {
  /**
   * The latency of messages between nodes, and between nodes and services.
   *
   * @default {exponential, 5 ms}
   */
  latency?: Latency;
  /**
   * The latency of messages to and from clients. The default is Maelstrom's: a
   * latency here would hide problems between the nodes.
   *
   * @default {constant, 0 ms}
   */
  clientLatency?: Latency;
}

/** A message goes to or from a "client", or stays in the "cluster" of nodes and services. */
export type Route = "client" | "cluster";

/** The default latency between nodes, and between nodes and services. */
export const DEFAULT_LATENCY: Latency = {
  distribution: "exponential",
  meanMs: 5,
};
/** Reordering holds a message back for up to this many times the mean latency. */
const REORDERING_FACTOR = 20;
/** Reordering assumes at least this mean latency, so that it also affects an instant network. */
const MIN_REORDERING_MEAN_US = 1000;

/** The ways to corrupt a line. */
const CORRUPTIONS = ["junk prefix", "numeric type", "truncation"] as const;
/** Matches the start of a body whose first field is its type. */
const BODY_WITH_TYPE = /"body":\{"type":"[^"]*"/;

/** Decides on the latency of messages, and which are lost, duplicated or corrupted. */
export class Network {
  readonly #random: Random;
  readonly #latency: Latency;
  readonly #clientLatency: Latency;
  /** The active faults. */
  readonly #faults: Set<Fault> = new Set();

  /** Creates a network without faults. */
  constructor(random: Random, options: NetworkOptions = {}) {
    this.#random = random;
    this.#latency = options.latency ?? DEFAULT_LATENCY;
    this.#clientLatency = options.clientLatency ??
      { distribution: "constant", meanMs: 0 };
  }

  /**
   * Starts a fault.
   *
   * @param fault The fault. Only faults of messages have an effect here.
   */
  begin(fault: Fault): void {
    this.#faults.add(fault);
  }

  /** Ends a fault. */
  end(fault: Fault): void {
    this.#faults.delete(fault);
  }

  /**
   * Decides whether a kind of fault affects a message. Each active fault of
   * that kind is tried with its own probability.
   */
  happens(kind: MessageFault["kind"]): boolean {
    for (const fault of this.#faults) {
      if (fault.kind === kind && this.#random.chance(fault.probability)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a partition separates two ids now. */
  separates(src: string, dest: string): boolean {
    for (const fault of this.#faults) {
      if (fault.kind === "partition" && fault.drops?.[dest]?.includes(src)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns a random latency of a message, in µs.
   *
   * @param maxSlowUs The highest latency that slow links may cause, in µs.
   */
  latencyUs(
    src: string,
    dest: string,
    route: Route,
    maxSlowUs: number,
  ): number {
    const latency = route === "client" ? this.#clientLatency : this.#latency;
    let us = drawLatencyUs(latency, this.#random);
    if (this.#faults.size === 0) return us;
    const maxUs = Math.max(us, maxSlowUs);
    for (const fault of this.#faults) {
      if (fault.kind === "slow" && fault.src === src && fault.dest === dest) {
        us = Math.min(us * fault.factor, maxUs);
      }
    }
    if (route === "cluster" && this.happens("reordering")) {
      const meanUs = Math.max(
        MIN_REORDERING_MEAN_US,
        this.#latency.meanMs * 1000,
      );
      us += this.#random.int(Math.round(meanUs) * REORDERING_FACTOR);
    }
    return us;
  }

  /**
   * Corrupts a line so that it is not a message: cuts it off, adds characters, or
   * replaces the type by a number.
   *
   * @param line A message's JSON.
   */
  garble(line: string): string {
    const corruption = this.#random.pick(CORRUPTIONS);
    if (corruption === "junk prefix") return "\u0000\ufffd" + line;
    if (corruption === "numeric type" && BODY_WITH_TYPE.test(line)) {
      return line.replace(BODY_WITH_TYPE, '"body":{"type":7');
    }
    return line.slice(0, this.#random.int(line.length));
  }
}
