/** Spreads the operations of a workload over time, clients and nodes. */
import { Random } from "../../../util/random.ts";
import { usesClient, type Workload } from "../../maelstrom/workload.ts";
import type { Client, OperationSource } from "../cluster/client.ts";
import type { SharedParts } from "./parts.ts";

/**
 * Operations are scheduled in batches of about this size, because a short event
 * queue is faster.
 */
const BATCH_SIZE = 1000;
/** The operations of a burst start within this time. */
const BURST_US = 1000;

/** A node, and the clients that may send it operations. */
export interface Target {
  node: string;
  clients: Client[];
}

/** The parts of a simulation that an {@linkcode OperationPlanner} needs. */
export interface PlannerParts extends SharedParts {
  readonly workload: Workload;
  readonly targets: readonly Target[];
  /** Draws the operations and their times, clients and nodes. */
  readonly random: Random;
}

/**
 * Divides a simulation's duration into equal slots, and starts one operation at a
 * random time in each. With the option `burst`, that many operations start
 * within `BURST_US` of the beginning of their first slot.
 */
export class OperationPlanner {
  readonly #parts: PlannerParts;
  readonly #slotUs: number;
  /** The indexes in `onlyOperations`, if that option is set. */
  readonly #selected: ReadonlySet<number> | undefined;

  constructor(parts: PlannerParts) {
    const { durationMs, operations, onlyOperations } = parts.options;
    this.#parts = parts;
    this.#slotUs = durationMs * 1000 / Math.max(1, operations);
    this.#selected = onlyOperations && new Set(onlyOperations);
  }

  /**
   * Schedules a batch of operations, starting at the index `firstIndex`. The next
   * batch is scheduled when its first slot begins.
   */
  scheduleFrom(firstIndex: number): void {
    const { scheduler, options: { operations, burst } } = this.#parts;
    // A batch holds whole bursts. The rest of a split burst could be scheduled
    // after its start time.
    const burstsPerBatch = Math.ceil(BATCH_SIZE / burst);
    const endIndex = Math.min(firstIndex + burstsPerBatch * burst, operations);
    for (let index = firstIndex; index < endIndex; index++) {
      this.#schedule(index);
    }
    if (endIndex < operations) {
      scheduler.at(
        this.#slotStartUs(endIndex),
        () => this.scheduleFrom(endIndex),
      );
    }
  }

  #schedule(index: number): void {
    const { scheduler, random, targets } = this.#parts;
    // Draw random numbers even if `onlyOperations` excludes this operation, so
    // that the remaining operations don't change.
    const operation = this.#generate(index);
    const { node, clients } = random.pick(targets);
    const client = random.pick(clients);
    const atUs = this.#drawStartUs(index);
    if (this.#selected && !this.#selected.has(index)) return;
    scheduler.at(
      atUs,
      () => client.enqueue({ index, operation, node, final: false }),
    );
  }

  #generate(index: number): OperationSource {
    const { workload, random, nodeIds, options: { seed } } = this.#parts;
    if (!usesClient(workload)) return workload.generate(random, index, nodeIds);
    // The operation depends on the client's earlier results, so generate it
    // lazily. It gets its own generator, so that its timing doesn't affect the
    // draws of other operations.
    return (client) => {
      const ownRandom = new Random(seed, `operation ${index}`);
      return workload.generate(ownRandom, index, nodeIds, client);
    };
  }

  #drawStartUs(index: number): number {
    const { random, options: { burst } } = this.#parts;
    const firstOfBurst = index - index % burst;
    const spreadUs = burst === 1 ? Math.ceil(this.#slotUs) : BURST_US;
    return this.#slotStartUs(firstOfBurst) + random.int(spreadUs);
  }

  #slotStartUs(index: number): number {
    return Math.floor(index * this.#slotUs);
  }
}
