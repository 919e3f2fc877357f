/** Causes faults while clients send requests. */
import type { RealTime } from "../process/real_time.ts";
import type { Random } from "../util/random.ts";
import { partitionDrops } from "../sim/cluster/fault_plan.ts";
import type { PartitionShape } from "../sim/trace/fault.ts";
import type { NemesisFault, TestOptions } from "./options.ts";

/** A fault that a test caused. */
export interface CausedFault {
  /** Its kind. */
  kind: NemesisFault;
  /** When it began, in µs. */
  fromUs: number;
  /** When it ended, in µs; `Infinity` before that. */
  untilUs: number;
  /** The nodes that were killed or paused. */
  nodes: readonly string[];
  /** Of a partition, by receiving node: the nodes whose messages got lost. */
  drops: Readonly<Record<string, readonly string[]>>;
}

/** What the nemesis does to the cluster. */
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
 * The longest pause of a node, in ms. After 5 s, clients are gone. A correct
 * node would then answer too late, and its further output would be ignored.
 */
const MAX_PAUSE_MS = 4000;

/** Maelstrom's partitions: they separate nodes in both directions. */
const SHAPES: readonly PartitionShape[] = [
  "single",
  "halves",
  "majorities-ring",
];

/** Causes faults of some kinds. Of each kind there is at most one at a time. */
export class Nemesis {
  /** All faults so far. */
  readonly faults: CausedFault[] = [];
  readonly #time: RealTime;
  readonly #random: Random;
  readonly #options: TestOptions;
  readonly #target: NemesisTarget;
  readonly #active: Set<CausedFault> = new Set();
  readonly #restarts: Promise<void>[] = [];
  #endUs = 0;
  #isOver = false;

  /**
   * Causes nothing yet.
   *
   * @param options The test's options.
   * @param time Real time.
   * @param random Chooses faults and times.
   * @param target The cluster.
   */
  constructor(
    options: TestOptions,
    time: RealTime,
    random: Random,
    target: NemesisTarget,
  ) {
    this.#options = options;
    this.#time = time;
    this.#random = random;
    this.#target = target;
  }

  /** Causes faults until {@linkcode Nemesis.stop} is called: at least one of each kind. */
  start(): void {
    const { nemesis, nemesisIntervalMs, timeLimitMs } = this.#options;
    this.#endUs = this.#time.nowUs() + timeLimitMs * 1000;
    for (const kind of nemesis) {
      const latestMs = Math.min(nemesisIntervalMs, timeLimitMs / 2);
      this.#after(latestMs * this.#random.fraction(), () => this.#begin(kind));
    }
  }

  /** Ends all faults, and resolves when all nodes run. */
  async stop(): Promise<void> {
    this.#isOver = true;
    for (const fault of this.#active) this.#end(fault);
    await Promise.all(this.#restarts);
  }

  #after(ms: number, fn: () => void): void {
    this.#time.schedule(this.#time.nowUs() + Math.round(ms * 1000), () => {
      if (!this.#isOver) fn();
    });
  }

  /** From half of the mean interval to one and a half. */
  #intervalMs(): number {
    return this.#options.nemesisIntervalMs * (0.5 + this.#random.fraction());
  }

  #begin(kind: NemesisFault): void {
    const nodes = this.#random.shuffle(this.#options.nodeIds);
    const isPartition = kind === "partition";
    const minority = Math.max(1, Math.floor((nodes.length - 1) / 2));
    const fault: CausedFault = {
      kind,
      fromUs: this.#time.nowUs(),
      untilUs: Infinity,
      nodes: isPartition ? [] : nodes.slice(0, 1 + this.#random.int(minority)),
      drops: isPartition
        ? partitionDrops(this.#random.pick(SHAPES), nodes)
        : {},
    };
    this.faults.push(fault);
    this.#active.add(fault);
    if (isPartition) this.#target.partition(fault.drops);
    for (const node of fault.nodes) {
      if (kind === "kill") this.#target.kill(node);
      else this.#target.pause(node);
    }
    const leftMs = (this.#endUs - fault.fromUs) / 1000;
    // Clients need time to find out what a killed or paused node has forgotten.
    const longestMs = isPartition
      ? Infinity
      : Math.min(leftMs / 2, kind === "pause" ? MAX_PAUSE_MS : Infinity);
    this.#after(Math.min(this.#intervalMs(), longestMs), () => {
      this.#end(fault);
      this.#after(this.#intervalMs(), () => this.#begin(kind));
    });
  }

  #end(fault: CausedFault): void {
    this.#active.delete(fault);
    fault.untilUs = this.#time.nowUs();
    if (fault.kind === "partition") this.#target.partition({});
    for (const node of fault.nodes) {
      if (fault.kind === "pause") this.#target.resume(node);
      else this.#restarts.push(this.#target.restart(node));
    }
  }
}
