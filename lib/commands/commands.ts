/**
 * The commands of `gyre` besides its nodes. To add one, list it here, and export a
 * {@linkcode Command} named `main` from `lib/commands/NAME/main.ts`.
 */

/** The description of each command, by name. */
export const COMMANDS = {
  test: "tests nodes in any language with Maelstrom's exercises",
  sim: "finds bugs in many short runs with faults",
  leaks: "finds leaked callbacks in nodes in any language",
  show: "prints the messages and logs of a run, in time order",
  replay: "replays one node's input from a run, for a debugger",
  serve: "lists the stored runs in your browser",
  new: "creates a project with a node, its tests and types",
  playground: "shows a simulated cluster in your browser",
  up: "runs a cluster over NATS, on one or several machines",
  ask: "sends a request to a node of gyre up",
  status: "shows the nodes of gyre up",
} as const;

/** The running program: the binary, the npm package's command, or `main.ts`. */
export interface Self {
  /** The words that the user types to start it, such as "npx" and "gyre". */
  typed: readonly string[];
  version: string;
  /** The executable to spawn for another instance of Gyre. */
  file: string;
  /**
   * The arguments that `file` needs before the name of a command or workload.
   */
  args: readonly string[];
}

/** The exit code after Ctrl-C, as shells report it. */
export const EXIT_INTERRUPTED = 130;

/** Runs a command with the arguments after its name, and returns the exit code. */
export type Command = (args: readonly string[], self: Self) => Promise<number>;
