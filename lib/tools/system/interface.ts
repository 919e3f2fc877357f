/** All that differs between operating systems when Gyre starts and ends real processes. */
import type {
  ChildProcess,
  SpawnOptions,
  StdioOptions,
} from "node:child_process";
import type { Readable, Writable } from "node:stream";

export interface System {
  /**
   * Returns a command that starts a program only after its input has ended. A
   * fast program would otherwise handle its lines before Gyre has closed stdin.
   */
  piped(command: SystemCommand): SystemCommand;
  /** Whether a process can be paused, asked to end, or asked for its stacks. */
  hasSignals: boolean;
  /** The extensions that the system adds to the name of a program, the preferred one first. */
  extensions: readonly string[];
  /** Returns the arguments of `spawn` or `spawnSync` for a program. */
  commandOf(file: string, args: readonly string[]): SystemCommand;
  /** Starts a program. Its `child` has no id if that fails, and then emits an error. */
  spawn(file: string, args: readonly string[], options: SpawnOptions): Spawned;
  /** Takes charge of a process that has just started, and of all that it will start. */
  treeOf(child: ChildProcess): ProcessTree;
  /** Returns the number of files that this process may have open. */
  maxOpenFiles(): number;
}

export interface SystemCommand {
  file: string;
  args: readonly string[];
  windowsVerbatimArguments?: boolean;
}

/** This process's ends of a child's standard streams. */
export interface Streams {
  stdin: Writable;
  stdout: Readable;
  stderr: Readable;
}

/** Starts a child with the given standard streams. */
export type Spawn = (stdio: StdioOptions) => ChildProcess;

export interface Spawned {
  child: ChildProcess;
  streams: Streams;
}

/** A process and its descendants. */
export interface ProcessTree {
  /** Sends a signal to all of them. A system without signals obeys only SIGKILL. */
  signal(name: NodeJS.Signals): void;
  /** Lists those that run. Some systems give only the name of a program in place of its path. */
  programs(): [pid: number, path: string][];
  /** Frees its resources, after all of them have ended. */
  release(): void | Promise<void>;
}
