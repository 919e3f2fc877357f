/** The description of a program that runs a node, and of its workloads. */
import type { CommandHelp } from "../../util/help.ts";
import type { AnyNode } from "../node/node.ts";

/**
 * Sets up a node: registers its handlers and periodic work. The node doesn't wait for
 * an async function, and logs a warning. Do async work in the handler of `init`.
 */
export type SetUp = (node: AnyNode) => void;

/** A command-line option of one workload: a choice, a duration or free text. */
export type SubcommandOption =
  & {
    /** The option's help text, in lines of at most 56 characters. */
    help: readonly string[];
  }
  & ({
    /** The accepted values. The first one is the default. */
    values: readonly string[];
  } | {
    /** The default of an option that accepts a duration in ms (1 ms to 24 days). */
    ms: number;
  } | {
    /**
     * The value's name in the help, such as "DIR". The option accepts any text
     * and has no default.
     */
    text: string;
  });

/** One of a program's workloads, selected by the first command-line argument. */
export interface Subcommand {
  /** The workload's description in the help, such as "echoes requests". */
  does: string;
  /** The workload's own options, by name. */
  options?: Readonly<Record<string, SubcommandOption>>;
  /**
   * The request types that the workload handles. If a node receives a request
   * meant for another workload, it logs a warning that names that workload.
   *
   * @default none: no warning is logged
   */
  requests?: readonly string[];
  /**
   * The default of `--first-msg-id`. If `init` shows that the node has restarted, its
   * RPCs get random ids all the same.
   *
   * @default random, so that a restarted node accepts no replies to its previous process
   */
  firstMsgId?: number;
  /**
   * Loads the workload when it is selected.
   *
   * @param values The values of the workload's options, by name. Options with
   * neither a value nor a default are omitted.
   * @returns The function that sets up a node.
   */
  load(values: Readonly<Record<string, string>>): SetUp | Promise<SetUp>;
}

/** The name, description and version of a program. */
export interface ProgramOptions {
  /**
   * The program's name, in the help and in each log line.
   *
   * @default {"maelstrom-node"}
   */
  name?: string;
  /**
   * The program's description in the help.
   *
   * @default none
   */
  does?: string;
  /**
   * The program's version, printed by `--version`.
   *
   * @default none, and no option `--version`
   */
  version?: string;
  /**
   * Descriptions of other commands, by name, for the help. The program must run
   * them itself.
   *
   * @default none
   */
  commands?: Readonly<Record<string, string>>;
}

/** A program's workloads by name. The first one is the default. */
export type Workloads = Readonly<Record<string, Subcommand>>;

/** A program and its selected workload. */
export interface Program extends ProgramOptions, Pick<CommandHelp, "examples"> {
  name: string;
  /** All workloads; `undefined` if the program is a single set-up function. */
  workloads: Workloads | undefined;
  /** The workload name given on the command line, if any. */
  workloadArgument: string | undefined;
  /** The selected workload. */
  workload: Subcommand;
}
