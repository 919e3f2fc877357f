/**
 * The nemesis, Maelstrom's name for the part of a test that causes faults. It
 * partitions the network, and kills or pauses nodes, while clients send
 * requests.
 */
import type { Scheduler } from "../../testing/util/scheduler.ts";
import type { Random } from "../../util/random.ts";
import { partitionDrops } from "../../testing/sim/cluster/partition_drops.ts";
import type { Fault } from "../../testing/trace/fault.ts";
import type { NemesisFault, TestOptions } from "./options.ts";

/** The options that decide on a test's faults. */
export type NemesisOptions = Pick<
  TestOptions,
  "nemesis" | "nemesisIntervalMs" | "timeLimitMs" | "nodeIds"
>;

/** A fault that a test caused. */
export interface CausedFault {
  /** The kind of fault. */
  kind: NemesisFault | Fault["kind"];
  /** The time at which the fault began, in µs. */
  fromUs: number;
  /** The time at which the fault ended, in µs; `Infinity` while it lasts. */
  untilUs: number;
  /** The nodes that were killed or paused, or whose clocks were wrong. */
  nodes: readonly string[];
  /** For a partition, the senders whose messages got lost, by receiver. */
  drops: Readonly<Record<string, readonly string[]>>;
  /** The entry in the script, if a script caused the fault. */
  scripted?: Fault;
}

/** The actions that the nemesis can take on the cluster. */
export interface NemesisTarget {
  /** Replaces the partition; an empty object ends it. */
  partition(drops: CausedFault["drops"]): void;
  /** Kills a node's process. */
  kill(node: string): void;
  /** Starts a killed node again; resolves when it has answered `init`. */
  restart(node: string): Promise<void>;
  /** Stops a node's process for a while. */
  pause(node: string): void;
  /** Lets a paused process continue. */
  resume(node: string): void;
}

/**
 * The longest pause of a node, in ms. Clients time out after 5 s. After a longer
 * pause, a correct node would answer too late, and its further output would be
 * ignored.
 */
export const MAX_PAUSE_MS = 4000;

/**
 * Returns one of Maelstrom's partitions of the nodes, among those that cut
 * something. If a majority is an even number of nodes, as in a cluster of 3, 6
 * or 7, the ring cuts some links in only one direction.
 */
export function drawPartition(
  nodes: readonly string[],
  random: Random,
): Record<string, string[]> {
  const partitions = [
    partitionDrops("single", nodes),
    partitionDrops("halves", nodes),
    partitionDrops("majorities-ring", nodes),
    minorityThirdDrops(nodes),
  ];
  return random.pick(partitions.filter(cutsAnyLink));
}

/** Returns the partition that cuts off just under a third of the nodes. */
function minorityThirdDrops(
  nodes: readonly string[],
): Record<string, string[]> {
  const third = nodes.slice(0, Math.floor((nodes.length - 1) / 3));
  const others = nodes.slice(third.length);
  return Object.fromEntries(
    nodes.map((node) => [node, third.includes(node) ? others : third]),
  );
}

function cutsAnyLink(drops: CausedFault["drops"]): boolean {
  return Object.values(drops).some((senders) => senders.length > 0);
}

/**
 * Causes faults at random times, with at most one fault of each kind at a time.
 */
export class Nemesis {
  /** All faults so far. */
  readonly faults: CausedFault[] = [];
  readonly #time: Scheduler;
  readonly #random: Random;
  readonly #options: NemesisOptions;
  readonly #target: NemesisTarget;
  readonly #active: Set<CausedFault> = new Set();
  /** The restarts in progress, by node. */
  readonly #restarts = new Map<string, Promise<void>>();
  /** The time at which the clients stop sending requests. */
  #endUs = 0;
  #isOver = false;

  constructor(
    options: NemesisOptions,
    time: Scheduler,
    random: Random,
    target: NemesisTarget,
  ) {
    this.#options = options;
    this.#time = time;
    this.#random = random;
    this.#target = target;
  }

  /**
   * Causes faults until {@linkcode Nemesis.stop} is called. The first partition
   * begins at once, as in Maelstrom.
   */
  start(): void {
    const { nemesis, nemesisIntervalMs, timeLimitMs, nodeIds } = this.#options;
    this.#endUs = this.#time.nowUs() + timeLimitMs * 1000;
    for (const kind of new Set(nemesis)) {
      if (kind === "partition") {
        if (nodeIds.length > 1) this.#begin(kind);
        continue;
      }
      // Begin in the first half, so that even a short test gets this fault.
      const latestMs = Math.min(nemesisIntervalMs, timeLimitMs / 2);
      this.#after(latestMs * this.#random.fraction(), () => this.#begin(kind));
    }
  }

  /**
   * Ends kills and pauses, and resolves when all nodes run. A partition stays
   * until {@linkcode Nemesis.heal}.
   */
  async stop(): Promise<void> {
    this.#isOver = true;
    for (const fault of this.#active) {
      if (fault.kind !== "partition") this.#end(fault);
    }
    await Promise.all(this.#restarts.values());
  }

  /** Ends all faults. Call {@linkcode Nemesis.stop} first. */
  heal(): void {
    for (const fault of this.#active) this.#end(fault);
  }

  /** Schedules an action, which is dropped if the nemesis has stopped by then. */
  #after(ms: number, action: () => void): void {
    this.#time.schedule(this.#time.nowUs() + Math.round(ms * 1000), () => {
      if (!this.#isOver) action();
    });
  }

  /** Returns a time from 0 to twice the mean interval, as in Maelstrom. */
  #drawIntervalMs(): number {
    return this.#options.nemesisIntervalMs * 2 * this.#random.fraction();
  }

  /** Causes a fault, and schedules its end and the next fault of its kind. */
  #begin(kind: NemesisFault): void {
    const nodes = this.#random.shuffle(this.#options.nodeIds);
    const isPartition = kind === "partition";
    const fault: CausedFault = {
      kind,
      fromUs: this.#time.nowUs(),
      untilUs: Infinity,
      nodes: isPartition ? [] : this.#drawVictims(nodes),
      drops: isPartition ? drawPartition(nodes, this.#random) : {},
    };
    this.faults.push(fault);
    this.#active.add(fault);
    if (isPartition) this.#target.partition(fault.drops);
    for (const node of fault.nodes) {
      if (kind === "kill") this.#target.kill(node);
      else this.#target.pause(node);
    }
    const durationMs = Math.min(this.#drawIntervalMs(), this.#longestMs(fault));
    this.#after(durationMs, () => {
      this.#end(fault);
      this.#after(this.#drawIntervalMs(), () => this.#begin(kind));
    });
  }

  /**
   * Returns a minority of the shuffled nodes, but at least one. Returns none if
   * all are restarting.
   */
  #drawVictims(shuffled: readonly string[]): string[] {
    // A node that is killed or paused while it starts would fail its `init`.
    const running = shuffled.filter((node) => !this.#restarts.has(node));
    const minority = Math.max(1, Math.floor((shuffled.length - 1) / 2));
    return running.slice(0, 1 + this.#random.int(minority));
  }

  #longestMs({ kind, fromUs }: CausedFault): number {
    if (kind === "partition") return Infinity;
    // Clients need time to find out what a killed or paused node has forgotten.
    const halfOfRestMs = (this.#endUs - fromUs) / 1000 / 2;
    return kind === "pause"
      ? Math.min(halfOfRestMs, MAX_PAUSE_MS)
      : halfOfRestMs;
  }

  #end(fault: CausedFault): void {
    this.#active.delete(fault);
    fault.untilUs = this.#time.nowUs();
    if (fault.kind === "partition") this.#target.partition({});
    for (const node of fault.nodes) {
      if (fault.kind === "pause") this.#target.resume(node);
      else this.#restart(node);
    }
  }

  #restart(node: string): void {
    const restart = this.#target.restart(node).then(() => {
      this.#restarts.delete(node);
    });
    this.#restarts.set(node, restart);
  }
}
