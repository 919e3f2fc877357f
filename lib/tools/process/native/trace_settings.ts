/** The settings of the tracer. */
import type { Pace } from "../machine.ts";
import type { Checkpoints } from "./checkpoint.ts";
import type { Forks } from "./forks.ts";
import type { OutputPipes } from "./pipes.ts";
import type { Command } from "./spawn.ts";
import type { Thread } from "./tasks.ts";

/** The settings that all programs of a test share. */
export interface TraceSettings extends Pick<Command, "env" | "cwd"> {
  pace: Pace;
  outputs: OutputPipes;
  forks: Forks;
  /** Whether the file at a path may differ between runs. */
  isOfRun(path: string): boolean;
  /** The checkpoints that this thread keeps for later runs, if it expects any. */
  checkpoints?: Checkpoints | undefined;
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
