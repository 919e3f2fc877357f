/**
 * The interface behind which Gyre hides how operating systems differ in
 * starting and ending processes.
 */
import type {
  ChildProcess,
  SpawnOptions,
  StdioOptions,
} from "node:child_process";
import type { Readable, Writable } from "node:stream";

/** The process operations of one operating system. */
export interface System {
  /**
   * Wraps a command so that the program starts only after its input has ended.
   * A fast program would otherwise handle its lines before Gyre has closed
   * stdin.
   */
  piped(command: SystemCommand): SystemCommand;
  /** Whether a process can be paused, asked to end, or asked for its stacks. */
  hasSignals: boolean;
  /** The extensions that the system adds to the name of a program, the preferred one first. */
  extensions: readonly string[];
  /** Returns the arguments of `spawn` or `spawnSync` for a program. */
  commandOf(file: string, args: readonly string[]): SystemCommand;
  /**
   * Starts a program. If that fails, the returned `child` has no `pid`, and
   * emits an "error" event.
   */
  spawn(file: string, args: readonly string[], options: SpawnOptions): Spawned;
  /**
   * Starts tracking a process that has just been spawned, together with all its
   * future descendants.
   */
  treeOf(child: ChildProcess): ProcessTree;
  /** Returns the number of files that this process may have open. */
  maxOpenFiles(): number;
}

/** A program and its arguments, in the form that `spawn` takes. */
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

/** A child process and its standard streams. */
export interface Spawned {
  child: ChildProcess;
  streams: Streams;
}

/** A process and its descendants. */
export interface ProcessTree {
  /**
   * Sends a signal to all processes of the tree. A system without signals obeys
   * only SIGKILL.
   */
  signal(name: NodeJS.Signals): void;
  /**
   * Lists the running processes of the tree. Some systems give only the name of
   * a program in place of its path.
   */
  programs(): [pid: number, path: string][];
  /** Frees the tree's resources. Call it after all processes have ended. */
  release(): void | Promise<void>;
}
