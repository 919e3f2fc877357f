/** The simulated network: message latencies and injected faults. */
import type { Fault, MessageFault } from "../../trace/fault.ts";
import { drawLatencyUs, type Latency } from "../../maelstrom/latency.ts";
import type { Random } from "../../../util/random.ts";

/** Options of a simulated network. */
export interface NetworkOptions {
  /**
   * The latency of messages between nodes, and between nodes and services.
   *
   * @default an exponential distribution with a mean of 5 ms
   */
  latency?: Latency;
  /**
   * The latency of messages to and from clients. The default is zero, as in
   * Maelstrom, because client latency would hide problems between the nodes.
   *
   * @default a constant 0 ms
   */
  clientLatency?: Latency;
}

/**
 * The route is "client" for a message to or from a client, and "cluster" for a
 * message between nodes or services.
 */
export type Route = "client" | "cluster";

/** The default latency between nodes, and between nodes and services. */
export const DEFAULT_LATENCY: Latency = {
  distribution: "exponential",
  meanMs: 5,
};
const DEFAULT_CLIENT_LATENCY: Latency = { distribution: "constant", meanMs: 0 };
/**
 * Reordering holds a message back for up to this many times the mean latency.
 */
const REORDERING_FACTOR = 20;
/**
 * Reordering assumes at least this mean latency, so that it also affects an
 * instant network.
 */
const MIN_REORDERING_MEAN_US = 1000;

/** The ways to corrupt a line. */
const CORRUPTIONS = ["junk prefix", "numeric type", "truncation"] as const;
/** Matches the start of a body whose first field is its type. */
const BODY_WITH_TYPE = /"body":\{"type":"[^"]*"/;

/**
 * Decides each message's latency, and which messages are lost, duplicated or
 * corrupted.
 */
export class Network {
  readonly #random: Random;
  readonly #latency: Latency;
  readonly #clientLatency: Latency;
  readonly #activeFaults: Set<Fault> = new Set();

  /** Creates a network without faults. */
  constructor(random: Random, options: NetworkOptions = {}) {
    this.#random = random;
    this.#latency = options.latency ?? DEFAULT_LATENCY;
    this.#clientLatency = options.clientLatency ?? DEFAULT_CLIENT_LATENCY;
  }

  /**
   * Activates a fault. Faults that don't concern the network have no effect.
   */
  begin(fault: Fault): void {
    this.#activeFaults.add(fault);
  }

  /** Ends a fault. */
  end(fault: Fault): void {
    this.#activeFaults.delete(fault);
  }

  /**
   * Decides at random whether a kind of fault affects a message. Each active
   * fault of that kind is tried with its own probability.
   */
  shouldInject(kind: MessageFault["kind"]): boolean {
    for (const fault of this.#activeFaults) {
      if (fault.kind === kind && this.#random.chance(fault.probability)) {
        return true;
      }
    }
    return false;
  }

  /** Whether an active partition blocks messages from `src` to `dest`. */
  separates(src: string, dest: string): boolean {
    for (const fault of this.#activeFaults) {
      if (fault.kind !== "partition") continue;
      const blockedSenders = fault.drops?.[dest];
      // A node may write to any id, even an inherited key such as "constructor".
      if (Array.isArray(blockedSenders) && blockedSenders.includes(src)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Draws a message's latency in µs, including delays from slow links and
   * reordering. Reordering affects only the "cluster" route.
   *
   * @param maxSlowUs The highest latency that slow links may cause, in µs.
   */
  drawLatencyUs(
    src: string,
    dest: string,
    route: Route,
    maxSlowUs: number,
  ): number {
    const latency = route === "client" ? this.#clientLatency : this.#latency;
    let latencyUs = drawLatencyUs(latency, this.#random);
    if (this.#activeFaults.size === 0) return latencyUs;
    // The limit must not make a slow link faster than a normal one.
    const maxUs = Math.max(latencyUs, maxSlowUs);
    for (const fault of this.#activeFaults) {
      if (fault.kind === "slow" && fault.src === src && fault.dest === dest) {
        latencyUs = Math.min(latencyUs * fault.factor, maxUs);
      }
    }
    if (route === "cluster" && this.shouldInject("reordering")) {
      const meanUs = Math.max(
        MIN_REORDERING_MEAN_US,
        this.#latency.meanMs * 1000,
      );
      latencyUs += this.#random.int(Math.round(meanUs) * REORDERING_FACTOR);
    }
    return latencyUs;
  }

  /**
   * Makes a line invalid by truncating it, prepending junk, or replacing the
   * message's type with a number.
   *
   * @param line A message's JSON.
   */
  garble(line: string): string {
    const corruption = this.#random.pick(CORRUPTIONS);
    if (corruption === "junk prefix") return "\u0000\ufffd" + line;
    if (corruption === "numeric type" && BODY_WITH_TYPE.test(line)) {
      const garbled = line.replace(BODY_WITH_TYPE, '"body":{"type":7');
      // With its sender, a reply would still end its RPC, and so not be lost.
      const isReply = line.includes('"in_reply_to":');
      return isReply ? garbled.replace('"src"', '"Src"') : garbled;
    }
    // Truncation is also the fallback if the body doesn't start with its type.
    return line.slice(0, this.#random.int(line.length));
  }
}
