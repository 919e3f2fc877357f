/**
 * The tasks that a search sends to the simulator's workers, and their results.
 */
import type { Hint } from "../../../testing/checkers/history.ts";
import type { ShortRun } from "../short_run.ts";
import type { LogLevel } from "../../../testing/sim/mod.ts";
import type { Cut } from "../engine.ts";
import type { Choices } from "./plan.ts";
import type { SeedResult } from "./tables.ts";

/** A task for a worker. */
export type Task =
  /** Loads the node's module, and plans the seed's run. */
  | { task: "load"; choices: Choices }
  /**
   * Runs a seed. With `inFull`, a run that passes keeps its messages and logs,
   * too.
   */
  | {
    task: "run";
    choices: Choices;
    inFull: boolean;
    logLevel?: LogLevel | undefined;
  }
  /** Runs a seed, and describes each step before it starts. */
  | { task: "follow"; choices: Choices }
  /** Runs a seed, and records the user's calls behind each message. */
  | { task: "observe"; choices: Choices }
  /** Looks for a smaller failing run. */
  | {
    task: "shrink";
    choices: Choices;
    maxMs: number;
    cause: string | undefined;
  };

/** The result of the task "run". */
export interface RunResult extends Required<Omit<ShortRun, "options">> {
  seed: number;
  nodes: number;
  /** Set in the runs of a challenge, whose clients each stay with one node. */
  clientsPerNode: number | undefined;
  /** Says why a replica's `restore` never ran, if the nodes have a replica. */
  restoreGap: string | undefined;
  /** The hints of the simulator's checks. */
  hints: readonly Hint[];
  /** The figures for the tables of statistics. */
  counted: SeedResult;
  /** The lines of the trace, with `inFull`. */
  trace: string[];
}

/** The result of the task "shrink". */
export interface ShrinkResult {
  /**
   * The smaller run; `undefined` if the seed could not be shrunk, as when it
   * did not fail again.
   */
  cut: Cut | undefined;
  isCutShort: boolean;
}
