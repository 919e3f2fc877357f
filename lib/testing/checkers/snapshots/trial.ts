/**
 * Tests a state machine's `save` and `restore` with the commands and queries of a
 * run, which is usually too short to reach a snapshot.
 *
 * Spare machines get the same calls, except that some skip commands and restore a
 * snapshot instead. The snapshot is then the only possible cause of a difference.
 * As on a real node, it is never older than the state that it replaces.
 *
 * Only the results of `apply` and `read` prove a flaw. A snapshot may have parts that
 * are no state, such as a label, so what `save` returns only raises a doubt.
 */
import { type Difference, Experiment, type Preparation } from "./experiment.ts";
import { type Call, type MachineRecord, pickEvenly } from "./machine_record.ts";
import type { OrderJudge } from "./order_judge.ts";
import { MethodFailure, type SpareMachine, stateIn } from "./spare_machine.ts";

/** The number of snapshots, which are spread evenly over the commands. */
const SNAPSHOT_COUNT = 4;
/** The number of the run's calls that a machine gets after a snapshot. */
const MAX_LATER_CALLS = 100;

const SAVE: Call = { method: "save" };

/** A snapshot, and the machine that restores it. */
export interface Restoration {
  /** The number of commands that the snapshot includes. */
  commandCount: number;
  /** The number of commands that the machine has applied before it restores. */
  appliedCount: number;
  state: unknown;
}

/** A proven fault of `save` or `restore`. */
export type Flaw =
  | { kind: "save-fails"; commandCount: number; error: string }
  | { kind: "save-changes"; commandCount: number; difference: Difference }
  | { kind: "restore-fails"; restoration: Restoration; error: string }
  /** The outcome of `restore` depends on the state that it should replace. */
  | { kind: "restore-keeps"; restoration: Restoration; difference: Difference }
  /** Either method may be at fault. */
  | { kind: "round-trip"; restoration: Restoration; difference: Difference };

/** A difference that a snapshot has caused. */
export interface Doubt {
  restoration: Restoration;
  difference: Difference;
}

/** The experiments on the calls of one run. */
export class SnapshotTrial {
  /** The first snapshot that has changed only what `save` returns. `findFlaw` sets it. */
  doubt: Doubt | undefined;
  readonly #calls: readonly Call[];
  readonly #commands: readonly Call[];
  /** Different queries of the run. */
  readonly #probes: readonly Call[];
  readonly #createMachine: Preparation;
  readonly #orderJudge: OrderJudge;

  constructor(
    record: MachineRecord,
    createMachine: Preparation,
    orderJudge: OrderJudge,
  ) {
    this.#calls = record.calls;
    this.#commands = record.calls.filter(({ method }) => method === "apply");
    this.#probes = record.listProbes();
    this.#createMachine = createMachine;
    this.#orderJudge = orderJudge;
  }

  /** Returns the flaw that shows after the fewest commands. */
  findFlaw(): Flaw | undefined {
    const allCounts = this.#commands.map((_, index) => index + 1);
    let previousCount = 0;
    for (const count of pickEvenly(allCounts, SNAPSHOT_COUNT)) {
      const flaw = this.#testSnapshot(count, previousCount);
      if (flaw !== undefined) return flaw;
      previousCount = count;
    }
    return undefined;
  }

  /**
   * Saves a snapshot, and restores it on a new machine, as after a restart, and on
   * one that lags behind, as a follower does.
   */
  #testSnapshot(commandCount: number, laggingCount: number): Flaw | undefined {
    let restoration: Restoration | undefined;
    try {
      const state = stateIn(this.#afterCommands(commandCount).save());
      const laterCalls = this.#listLaterCalls(commandCount);
      const difference = this.#findChangeBySave(commandCount, laterCalls);
      if (difference) return { kind: "save-changes", commandCount, difference };

      const experimentWith = (calls: readonly Call[]) =>
        new Experiment(
          calls,
          () => this.#afterCommands(commandCount),
          this.#orderJudge,
        );
      const onResults = experimentWith(laterCalls);
      const onStates = experimentWith([SAVE, ...laterCalls, SAVE]);
      for (const appliedCount of new Set([0, laggingCount])) {
        restoration = { commandCount, appliedCount, state };
        const proof = this.#testRestore(onResults, restoration);
        if (proof !== undefined) {
          const keeps = this.#dependsOnOldState(restoration, laterCalls);
          return { kind: keeps ? "restore-keeps" : "round-trip", ...proof };
        }
        this.doubt ??= this.#testRestore(onStates, restoration);
      }
      return undefined;
    } catch (failure) {
      if (!(failure instanceof MethodFailure)) throw failure;
      const { method, message: error } = failure;
      return method === "restore" && restoration
        ? { kind: "restore-fails", restoration, error }
        : { kind: "save-fails", commandCount, error };
    }
  }

  #findChangeBySave(
    commandCount: number,
    laterCalls: readonly Call[],
  ): Difference | undefined {
    const control = () => this.#afterCommands(commandCount);
    const experiment = new Experiment(laterCalls, control, this.#orderJudge);
    return experiment.findDifference(() => {
      const machine = control();
      machine.save();
      return machine;
    });
  }

  #testRestore(
    experiment: Experiment,
    restoration: Restoration,
  ): Doubt | undefined {
    const { commandCount, appliedCount } = restoration;
    // If the queries of a lagging machine change its later results, the fault is
    // in `read` or `apply`, and shows without a snapshot, too.
    const catchUpWithLog = () => {
      const machine = this.#lagging(appliedCount);
      machine.perform(this.#commands.slice(appliedCount, commandCount));
      return machine;
    };
    const difference = experiment.findDifference(
      () => this.#restored(commandCount, appliedCount),
      catchUpWithLog,
    );
    return difference ? { restoration, difference } : undefined;
  }

  /**
   * Whether one snapshot leads to different states on different machines. Saved
   * states alone may differ by a label, and results alone by what `save` omits.
   */
  #dependsOnOldState(
    { commandCount, appliedCount }: Restoration,
    laterCalls: readonly Call[],
  ): boolean {
    const restoredAfter = (count: number) => () =>
      this.#restored(commandCount, count);
    const control = restoredAfter(appliedCount);
    const differ = (calls: readonly Call[], count: number) =>
      new Experiment(calls, control, this.#orderJudge)
        .findDifference(restoredAfter(count)) !== undefined;
    return [0, commandCount].some((count) =>
      differ([SAVE], count) && differ(laterCalls, count)
    );
  }

  /** Returns the calls that reveal a machine's state after some commands. */
  #listLaterCalls(commandCount: number): Call[] {
    const lastCommand = this.#commands[commandCount - 1];
    const start = this.#calls.findIndex((call) => call === lastCommand) + 1;
    const next = this.#calls.slice(start, start + MAX_LATER_CALLS);
    return [...this.#probes, ...next, ...this.#probes];
  }

  #afterCommands(count: number): SpareMachine {
    const machine = this.#createMachine();
    machine.perform(this.#commands.slice(0, count));
    return machine;
  }

  /** Returns a new machine, or one that has also answered queries, and may have cached them. */
  #lagging(appliedCount: number): SpareMachine {
    const machine = this.#afterCommands(appliedCount);
    if (appliedCount > 0) machine.perform(this.#probes);
    return machine;
  }

  #restored(commandCount: number, appliedCount: number): SpareMachine {
    const snapshot = this.#afterCommands(commandCount).save();
    const machine = this.#lagging(appliedCount);
    machine.restore(snapshot);
    return machine;
  }
}
