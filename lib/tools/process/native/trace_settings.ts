/** The settings of the tracer. */
import type { Pace } from "../machine.ts";
import type { CheckpointStore } from "./checkpoint_store.ts";
import type { Forks } from "./forks.ts";
import type { OutsideFiles } from "./outside_files.ts";
import type { OutputPipes } from "./pipes.ts";
import type { Command } from "./spawn.ts";
import type { Thread } from "./tasks.ts";

/** The options of a traced test. `MachineOptions` explains them. */
export interface TracerOptions {
  core?: number | undefined;
  folder?: string | undefined;
  usesCheckpoints?: boolean | undefined;
}

/** The settings that all programs of a test share. */
export interface TraceSettings extends Pick<Command, "env" | "cwd"> {
  pace: Pace;
  outputs: OutputPipes;
  forks: Forks;
  outsideFiles: OutsideFiles;
  /** Whether the file at a path may differ between runs. */
  isOfRun(path: string): boolean;
  /** The checkpoints that this thread keeps for later runs, if it expects any. */
  checkpoints?: CheckpointStore | undefined;
  /** The folder for the reports of observers, if the program is observed. */
  reports?: string | undefined;
  favoursMain?: boolean | undefined;
  /** The real time at which the test began, in ms since 1970. */
  realStartMs: number;
  /**
   * Called when a process stands before the first instruction of a new program.
   */
  onExec: ((thread: Thread) => void) | undefined;
  /** Whether this machine stops a thread at a hardware breakpoint. */
  hasBreakpoints(): boolean;
}
