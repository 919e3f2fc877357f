/**
 * Causes the faults of a script, which fixes each fault and its time in
 * advance. It replaces the nemesis, the part of a test that causes faults at
 * random.
 */
import type { ClockFault } from "../process/machine.ts";
import { Network } from "../../testing/sim/cluster/network.ts";
import type { Fault } from "../../testing/trace/fault.ts";
import type { Random } from "../../util/random.ts";
import type { Scheduler } from "../../testing/util/scheduler.ts";
import type { CausedFault, NemesisTarget } from "./nemesis.ts";
import type { Latency } from "../../testing/maelstrom/latency.ts";
import type { Script } from "./script.ts";

/**
 * Slow links and reordering multiply the mean latency, which therefore counts
 * as at least this many ms.
 */
const MIN_LATENCY_MS = 5;
/** The highest latency of a slow link, in µs. */
const MAX_SLOW_US = 1_000_000;

/** The cluster, with the parts that only scripts disturb. */
export interface ScriptTarget extends NemesisTarget {
  setClock(node: string, fault: ClockFault): void;
}

/** Begins and ends each fault at its time. */
export class ScriptedNemesis {
  /** All faults so far. */
  readonly faults: CausedFault[] = [];
  readonly #script: readonly Fault[];
  readonly #time: Scheduler;
  readonly #target: ScriptTarget;
  /** The simulator's network, which only draws losses, copies and delays. */
  readonly #network: Network;
  readonly #latencyUs: number;
  readonly #active = new Map<Fault, CausedFault>();
  /** The nodes that have crashed, and have not answered `init` since. */
  readonly #down = new Set<string>();
  /** The latest restart of each node. */
  readonly #restarts = new Map<string, Promise<void>>();
  #startUs = 0;
  #isOver = false;

  constructor(
    { script, latency }: { script: Script; latency: Latency },
    time: Scheduler,
    random: Random,
    target: ScriptTarget,
  ) {
    const meanMs = Math.max(MIN_LATENCY_MS, Math.round(latency.meanMs));
    this.#script = script.faults;
    this.#time = time;
    this.#target = target;
    this.#latencyUs = meanMs * 1000;
    this.#network = new Network(random, {
      latency: { distribution: "constant", meanMs },
    });
  }

  /** Causes faults until {@linkcode ScriptedNemesis.stop} is called. */
  start(): void {
    this.#startUs = this.#time.nowUs();
    const schedule = (ms: number, action: () => void) =>
      this.#time.schedule(this.#startUs + Math.round(ms * 1000), action);
    for (const fault of this.#script) {
      schedule(fault.at, () => this.#begin(fault));
      schedule(fault.until, () => this.#end(fault));
    }
  }

  /** The time at which the script's last fault ends, in ms on the machine's clock. */
  get endMs(): number {
    const ends = this.#script.map(({ until }) => until);
    return this.#startUs / 1000 + Math.max(0, ...ends);
  }

  /** Kills a node unless it is down, and starts it again. Resolves when it runs. */
  async restart(node: string): Promise<void> {
    const at = (this.#time.nowUs() - this.#startUs) / 1000;
    const crash: Fault = { kind: "crash", at, until: at, node };
    this.#begin(crash);
    this.#end(crash);
    await this.#restarts.get(node);
  }

  /** Ends all faults, and resolves when all nodes run. */
  async stop(): Promise<void> {
    this.#isOver = true;
    this.heal();
    await Promise.all(this.#restarts.values());
  }

  /** Ends the active faults. Unlike `stop`, it lets later ones begin. */
  heal(): void {
    for (const fault of this.#active.keys()) this.#end(fault);
  }

  /**
   * Returns the extra delay of each copy of a message, in µs. A lost message
   * has no copies, and a duplicated message has two.
   */
  delaysUs(src: string, dest: string): number[] {
    const network = this.#network;
    if (network.shouldInject("loss")) return [];
    const copies = network.shouldInject("duplication") ? 2 : 1;
    return Array.from({ length: copies }, () => {
      // The caller adds the usual latency itself.
      const totalUs = network.drawLatencyUs(src, dest, "cluster", MAX_SLOW_US);
      return totalUs - this.#latencyUs;
    });
  }

  #begin(fault: Fault): void {
    const nodes = "node" in fault ? [fault.node] : [];
    if (this.#isOver) return;
    // A node that is killed or paused while it starts would fail its `init`.
    if (nodes.some((node) => this.#down.has(node))) return;
    const caused: CausedFault = {
      kind: fault.kind === "crash" ? "kill" : fault.kind,
      fromUs: this.#time.nowUs(),
      untilUs: Infinity,
      nodes,
      drops: dropsOf(fault),
      scripted: fault,
    };
    this.faults.push(caused);
    this.#active.set(fault, caused);
    switch (fault.kind) {
      case "partition":
        return this.#target.partition(caused.drops);
      case "pause":
        return this.#target.pause(fault.node);
      case "crash":
        this.#down.add(fault.node);
        return this.#target.kill(fault.node);
      default:
        // The other faults affect either a node's clock or the network.
        if ("node" in fault) this.#setClock(fault.node);
        else this.#network.begin(fault);
    }
  }

  #end(fault: Fault): void {
    const caused = this.#active.get(fault);
    if (caused === undefined) return;
    this.#active.delete(fault);
    caused.untilUs = this.#time.nowUs();
    switch (fault.kind) {
      case "partition":
        // The partitions of a script never overlap, so all links heal.
        return this.#target.partition({});
      case "pause":
        if (!this.#isPaused(fault.node)) this.#target.resume(fault.node);
        return;
      case "crash":
        this.#restarts.set(fault.node, this.#startAgain(fault.node));
        return;
      default:
        if ("node" in fault) this.#setClock(fault.node);
        else this.#network.end(fault);
    }
  }

  /** Whether any pause of a node is active. Its pauses may overlap. */
  #isPaused(node: string): boolean {
    return [...this.#active.keys()].some((fault) =>
      fault.kind === "pause" && fault.node === node
    );
  }

  async #startAgain(node: string): Promise<void> {
    await this.#target.restart(node);
    this.#down.delete(node);
    this.#setClock(node);
  }

  /** Sets a node's clocks according to the active faults. */
  #setClock(node: string): void {
    const clock: ClockFault = { rate: 1, offsetMs: 0 };
    for (const fault of this.#active.keys()) {
      if (!("node" in fault) || fault.node !== node) continue;
      if (fault.kind === "drift") clock.rate = fault.rate;
      if (fault.kind === "wall-clock") clock.offsetMs += fault.byMs;
    }
    this.#target.setClock(node, clock);
  }
}

/** Returns the links that a fault cuts; none unless it is a partition. */
export function dropsOf(fault: Fault): CausedFault["drops"] {
  if (fault.kind !== "partition") return {};
  return fault.drops ?? {};
}
